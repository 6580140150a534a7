accepted() { # sets the topics aside that $answer rejects, which the exit code of the command does not show
  awk "$objects"'
    {{accepted.awk}}' "$answer" > "$work/rejected" || return
  while read -r name why; do
    hint='Remove the cause of each rejection, and run this script again. Or list again, and make a new plan.'
    case $why in
    *'{{BeingReversed}}'*)
      hint='If the other cluster stays down, give the reversal up: pause the topic, and then fail it over.'
      hint="$hint The source of a reversal rejects the pause. There, the last resort is to delete the link by the REST API with force=true,"
      hint="$hint which makes all its mirror topics ordinary, writable topics."
      hint="$hint The steps: https://github.com/clusterlink-go/clusterlink/blob/main/internal/docs/RECOVERY.md#a-reversal-waits"
      ;;
    *'{{Diverged}}'* | *'{{NotStoppedLater}}'* | *'{{RestoreWithdrawn}}'*)
      hint='Compare both topics, and decide which to keep. Save the records that only the other one has.'
      hint="$hint Then restore the topic that you do not keep, after a dry run."
      hint="$hint If the dry run is rejected, mirror it anew: delete it, and create it again as a mirror topic."
      ;;
    esac
    set_aside "$name" "rejected: $name: $why" "$hint" || return
  done < "$work/rejected"
}
