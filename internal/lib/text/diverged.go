package text

// Diverged is part of each message about a restore whose logs differ below the cut. The API has no code for that, so
// linkctl and its printed scripts look for these words: they never change.
const Diverged = "the logs have diverged"
