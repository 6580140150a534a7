// Package worker tests that fsm/work goes on from the JSON that users of a released version have stored and sent. It
// exports nothing.
//
// Each file in the folder work of a fixture is a story of two clusters. It has a moment for each write and each new
// message, as if both processes had died there, and the answers of that version at each moment.
package worker
