package doctor

import (
	"slices"
	"strings"
)

// shellPart is a function or variable that scripts share. Its functions return their failures, and do not rely on
// set -e, which a shell ignores before ||.
type shellPart struct {
	name string
	// needs are earlier parts.
	needs []string
	// text is for the confluent command, and also for Kafka's own tools unless they have their own.
	text, platform string
}

// shellFunctions returns the parts with these names, and those that they need.
func shellFunctions(used map[string]bool, platform bool) string {
	var texts []string
	for _, part := range slices.Backward(shellParts) {
		if !used[part.name] {
			continue
		}
		for _, name := range part.needs {
			used[name] = true
		}
		text := part.text
		if platform && part.platform != "" {
			text = part.platform
		}
		texts = append(texts, text)
	}
	slices.Reverse(texts)
	return strings.Join(texts, "")
}

func lacksID(listLinks string) string {
	return `lacks_id() { # LINK VARIABLE: says what the check of a link lacks, and fails; then it gets no step
  case $wrong in *" $1 "*) return 1 ;; esac
  say "link $1 gets no step: no listing has its ids, and $2 is not set. Another cluster may have the same names."
  say "  Run this for the cluster whose topics you listed: ` + listLinks + `"
  say "  Add the output to the listings, and make a new plan. Or set the ids in it as the top of this script says."
  wrong="${wrong:- }$1 "
  return 1
}
`
}

var shellParts = []shellPart{
	{name: "finish", text: `say() { printf '%s\n' "$*" >&2; }
step() { # NUMBER TEXT
  step="step $1 of $total"
  say "$step: $2"
}
go_on() { failed=${failed:-$step}; } # notes a failure that ends the script later
finish() { # removes the files, and prints the summary
  missing=$(sort -u "$work/missing") || finished=
  rm -rf "$work"
  if [ "${failed:-$step}" != "$step" ]; then
    say "NOT DONE: it failed in $failed, and went on up to $step. It has not waited for the results."
  elif [ -z "$finished" ]; then
    say "NOT DONE: it failed in $step."
  elif [ -n "$missing" ] || [ "$left_out" != 0 ]; then
    say "NOT DONE: no step has failed, but not all that was selected is done. List it again, and make a new plan."
    finished=
  else
    say "Done: $result."
  fi
  [ -z "$missing" ] || say "$missing"
  remarks
  [ -n "$finished" ] || exit 1
}
step='the checks before the steps' failed= finished= wrong=
work=$(mktemp -d) # only you can read it
answer=$work/answer configs=$work/configs
: > "$work/missing"
trap finish EXIT
trap 'exit 1' HUP INT PIPE TERM
`},
	{name: "objects", text: `objects='BEGIN { RS = "}" }
  function member(name, text) {
    if (!match($0, "\"" name "\": *\"?[^\",\n]*")) return ""
    text = substr($0, RSTART, RLENGTH); sub(/^[^:]*: *"?/, "", text); return text
  }'
`, platform: "objects=\n"},
	{name: "rows", needs: []string{"objects"}, text: `rows() { # FILE: prints the name and status of each mirror topic or link in a list
  awk "$objects"'
    member("mirror_status") != "" { print member("mirror_topic_name"), member("mirror_status"); read = 1 }
    member("state") != "" { print member("link_name"), (member("error") == "" ? member("state") : member("error")); read = 1 }
    /^[ \n]*\[[ \n]*\][ \n]*$/ { read = 1 }
    END { if (!read) { print "the output of the command is no list" > "/dev/stderr"; exit 1 } }' "$1"
}
`, platform: `rows() { # FILE: prints the name and status of each mirror topic or link in a list
  awk -v link="$link" '{ gsub(/[\047,]/, "") }
    /^Topic: / { for (i = 3; i < NF; i++) if ($i == "LinkName:" && $(i + 1) != link) next }
    /^(Link name|Topic): / {
      status = $1 == "Topic:" ? "UNKNOWN" : "ACTIVE"
      for (i = 3; i < NF; i++) if (tolower($i) == "state:" && $(i - 2) != "remote") status = toupper($(i + 1))
      gsub(/_/, "", status)
      if (status == "MIRROR") status = "ACTIVE"; else if (status != "PENDINGMIRROR") sub(/MIRROR$/, "", status)
      sub(/^(PENDING|LINK|SOURCE)/, "&_", status); sub(/SETUPFOR/, "SETUP_FOR_", status)
      print ($1 == "Topic:" ? $2 : $3), (/available: false/ ? "UNAVAILABLE" : status)
    }
    /^(Error|Exception)/ { print > "/dev/stderr"; exit 1 }' "$1"
}
`},
	{name: "add_unlisted", needs: []string{"rows"}, text: `add_unlisted() { # COMMAND... --topics: adds those of $names that $work/here lacks; only this shows STOPPED ones
  rows "$work/here" > "$work/rows" || return
  if [ -f "$work/topics" ]; then cp "$work/topics" "$work/exist"; else printf '%s\n' $names > "$work/exist"; fi || return
  printf '%s\n' $names | awk '
    FILENAME == ARGV[1] { listed[$1] = 1; next }
    FILENAME == ARGV[2] { exists[$1] = 1; next }
    $1 in listed || !($1 in exists) { next }
    length(batch $1) > 6000 { print batch; batch = "" }
    { batch = batch (batch == "" ? "" : ",") $1 }
    END { if (batch != "") print batch }' "$work/rows" "$work/exist" - > "$work/batches" || return
  while read -r batch; do
    if "$@=$batch" < /dev/null > "$work/more" && ! grep -q -e '^Error' -e '^Exception' "$work/more"; then
      cat "$work/more" >> "$work/here" || return
    else # they stay unlisted, which must not be taken for deleted
      say "  not described: $batch: $(cat "$work/more")"
      [ ! -f "$work/topics" ] || return
    fi
  done < "$work/batches"
}
`},
	{name: "look", needs: []string{"rows"}, text: `look() { # FUNCTION: reads the lists that it makes
  kill -0 $$ 2> /dev/null || exit 1 # the shell that started this one was ended
  seen= there=
  rm -f "$work/here" "$work/there" "$work/topics"
  "$1" || { grep -hs -e Error -e Exception "$work/here" "$work/there" >&2; return 1; }
  case $wrong in *" $link "*) say "  not run, because link $link has failed its check"; return 1 ;; esac
  rows "$work/here" > "$work/rows" || return
  if [ -f "$work/there" ]; then
    echo there >> "$work/rows"
    rows "$work/there" >> "$work/rows" || return
  fi
  seen=1
}
`},
	{name: "ids", needs: []string{"objects"}, text: `ids() { # LINK: prints its id and its other clusters in the list of links, with a semicolon after each
  awk -v link="$1" "$objects"'member("link_name") == link {
    other = member("remote_cluster")
    print member("link_id") ";" (other != "" ? other : member("source_cluster") " " member("destination_cluster")) ";;"
  }' "$work/here"
}
`, platform: `ids() { # LINK: prints its id, its other cluster and its own in the list of links, with a semicolon after each
  awk -v link="$1" -F "'" '/^Link name: / && $2 == link {
    for (i = 1; i < NF; i += 2) field[tolower($i)] = $(i + 1)
    print field[", link id: "] ";" field[", remote cluster id: "] field[", cluster id: "] ";" field[", local cluster id: "] ";"
  }' "$work/here"
}
`},
	{name: "lacks_id", text: lacksID("confluent kafka link list --cluster ID -o json"), platform: lacksID("kafka-cluster-links --bootstrap-server ADDRESS --list")},
	{name: "same_link", needs: []string{"look", "ids"}, text: `same_link() { # LINK ID OTHER OWN [optional]: fails unless the list of links has it with these ids of link and clusters; then it gets no step
  case $wrong in *" $1 "*) return 1 ;; esac
  equal=${5:-} differs=
  if [ -n "$seen" ] && ids "$1" > "$work/ids" && IFS=';' read -r id other own rest < "$work/ids"; then
    compare "its id" "${id:-none}" "$2"
    compare "its other cluster" "$other" "$3"
    compare "its own cluster" "$own" "$4"
    [ -z "$equal" ] || [ -n "$differs" ] || return 0
  elif [ -n "$seen" ]; then
    differs="; there is no such link"
  fi
  say "link $1 of $here is not shown to be the one that the plan means$differs. Check the variables, or list it again and make a new plan."
  wrong="${wrong:- }$1 "
  return 1
}
compare() { # WHAT 'FOUND...' EXPECTED; an empty one is unknown
  case $3 in '') return 0 ;; esac
  case " $2 " in
  *" $3 "*) equal=1 ;;
  *[!\ ]*) differs="$differs; $1 is $2, not $3" ;;
  esac
}
`},
	{name: "states", needs: []string{"look"}, text: `states() { # writes the state of each of $names: its status or NONE, then /STATUS if the other cluster mirrors it
  [ -n "$seen" ] || return
  set -- $names
  names=$*
  printf '%s\n' $names >> "$work/known" || return
  printf '%s\n' $names | awk '
    FILENAME != ARGV[1] { print $1, ($1 in here ? here[$1] : "NONE") ($1 in there ? "/" there[$1] : ""); next }
    NF == 1 { other = 1; next }
    !other { here[$1] = $2 }
    other && $2 != "STOPPED" { there[$1] = $2 }' "$work/rows" - > "$work/states"
}
is() { # STATE 'PATTERN...'
  for pattern in $2; do
    case $1 in $pattern) return 0 ;; esac
  done
  return 1
}
tell() { # NAME STATE: prints them in words
  case $2 in
  */*) printf '%s\n' "$1 is ${2%/*} on $here, and ${2#*/} on $there" ;;
  *) printf '%s\n' "$1 is $2 on $here${there:+, and not mirrored on $there}" ;;
  esac | sed 's/ is NONE on / is not listed on /'
}
not_listed() { # NAME: notes that a topic can't reach the goal
  printf '%s\n' "  not listed: $1 is no mirror topic of link $link on $here" >> "$work/missing"
}
`},
	{name: "as_listed", needs: []string{"states"}, text: `as_listed() { # LINK VARIABLE 'NAME/STATUS/TIME...': fails unless the topics are as listed; then the link gets no step
  if states; then
    differs=$(awk '$2 == "NONE" { print $1 " is no mirror topic of it"; exit }' "$work/states") || return
    [ -n "$differs" ] || [ -z "$3" ] || differs=$(awk -v stamps="$(echo $3)" "$objects"'
      member("status_time_ms") + 0 > 0 {
        topic = " " member("mirror_topic_name") "/" member("mirror_status") "/"
        if (index(" " stamps " ", topic member("status_time_ms") " ")) same = 1
        else if (index(" " stamps, topic)) other = member("mirror_topic_name")
      }
      END { if (other != "" && !same) print other " has got its status at another time" }' "$work/here") || return
    [ -n "$differs" ] || return 0
    say "link $1 of $here gets no step: $differs, so the listing is old or of another cluster."
    say "  List the links and the topics again, and make a new plan. Or set $2 to the id of the listed link."
  fi
  wrong="${wrong:- }$1 "
  return 1
}
`},
	{name: "choose", needs: []string{"states"}, text: `choose() { # 'DUE...' 'DONE...': puts those of $names into $left that are due; fails if one is in another state
  left= unexpected= skipped=0
  states || return
  while read -r name state; do
    if is "$state" "$1"; then
      left=${left:+$left }$name
    elif is "$state" "$2"; then
      skipped=$((skipped + 1)) example="$name $state"
    elif is "$state" 'NONE*'; then
      not_listed "$name"
    else
      say "$(tell "$name" "$state"), but the plan expects $1. List it again, and make a new plan."
      unexpected=1
    fi
  done < "$work/states"
  [ "$skipped" = 0 ] || say "  skipped $skipped, which this step need not change: $(tell $example)"
  [ -z "$unexpected" ]
}
`},
	{name: "at_goal", needs: []string{"states"}, text: `at_goal() { # STATE 'PATTERN...' 'LISTED STATUS...': notes those of $names, and the listed topics that match a pattern, with another state
  printf '%s\n' $names >> "$work/known" && cp "$work/known" "$work/planned" || return
  while read -r name state && [ -n "$state" ]; do # up to the topics of the other cluster
    if is "$name" "$2"; then printf '%s\n' "$name"; fi
  done < "$work/rows" > "$work/selected" || return
  names="$names $(cat "$work/selected")"
  states || return
  awk 'FILENAME == ARGV[1] { planned[$1] = 1; next } { print $0, ($1 in planned) }' "$work/planned" "$work/states" > "$work/last" || return
  while read -r name state planned; do
    if [ -z "$names" ] || [ "$state" = "$1" ]; then
      continue
    elif [ "$planned" = 1 ] || is "${state%/*}" "$3"; then
      tell "  not at the goal: $name" "$state"
    else
      say "$(tell "  not selected, because the listing has no topic with its status: $name" "$state")"
    fi
  done < "$work/last" >> "$work/missing"
}
`},
	{name: "still_broken", needs: []string{"rows"}, text: `still_broken() { # LINK COMMAND...: empties $left and fails, unless the command still lists the outage
  [ -n "$left" ] || return 0
  link=$1
  shift
  if "$@" > "$answer" && rows "$answer" > "$work/links"; then
    grep -qxF -e "$link ACTIVE" "$work/links" || return 0
    say "link $link works again, so a promote would lose no records. List it again, and make a new plan."
  fi
  left=
  return 1
}
`},
	{name: "accepted", needs: []string{"objects"}, text: `accepted() { # fails if $answer rejects a topic, which the exit code of the command does not show
  awk "$objects"'
    member("error_message") != "" && !/has already stopped its mirror/ { gsub(/[][{ \n]+/, " "); print "rejected:" $0 > "/dev/stderr"; bad = 1 }
    END { exit bad || !NR }' "$answer"
}
`, platform: `accepted() { # prints $answer, and fails if it has an error
  awk '{ print > "/dev/stderr" } /^(Error|Cannot|Exception)/ { bad = 1 } END { exit bad || !NR }' "$answer"
}
`},
	{name: "loses_at_most", needs: []string{"objects"}, text: `loses_at_most() { # 'NUMBER...', one for each of $names: fails if the dry run in $answer counts more for one of $left
  set -- $1
  awk -v names="$names" -v limits="$*" -v left="$left" "$objects"'
    member("messages_truncated") ~ /^[0-9]/ { lost[member("mirror_topic_name")] += member("messages_truncated") }
    END {
      split(limits, limit, " ")
      for (i = split(names, list, " "); i > 0; i--) most[list[i]] = limit[i]
      for (i = split(left, list, " "); i > 0; i--) {
        name = list[i]
        if (name in lost && lost[name] <= most[name] + 0) continue
        printf "%s would lose %s records, but only %s were accepted. Stop its producers, count again, and make a new plan.\n",
          name, (name in lost ? sprintf("%.0f", lost[name]) : "an unknown number of"), most[name] > "/dev/stderr"
        bad = 1
      }
      exit bad
    }' "$answer"
}
`},
	{name: "reason", needs: []string{"objects"}, text: `reason() { # FUNCTION TOPIC CLUSTER: prints the errors that keep a topic pending
  if "$1" "$2" > "$answer"; then
    awk -v at="$3" "$objects"'
      member("error_code") != "" { sub(/^[^{]*[{]/, ""); gsub(/[ \n]+/, " "); print "  reason on " at ":" $0; found = 1 }
      END { if (!found) print "  " at " lists no error for it: it may still be copying records, or wait for consumers" }' "$answer" >&2
  fi
}
`, platform: `reason() { # FUNCTION TOPIC CLUSTER: kafka-mirrors does not show the errors that keep a topic pending
  say "  the usual reasons on $3: records that are not copied yet, or consumers of $2 that are running"
}
`},
	{name: "wait_for", needs: []string{"states", "reason"}, text: `wait_for() { # 'STATE...' FUNCTION [new]: waits up to five minutes until each of $names has one of the states
  tries=0 said=
  while :; do
    look "$2" || return
    states || return
    waiting=0 all=0 first=
    while read -r name state; do
      all=$((all + 1))
      if is "$state" "$1"; then
        continue
      elif [ -z "${3:-}" ] && is "$state" 'NONE*'; then # only a new one may be listed later
        not_listed "$name"
        continue
      fi
      waiting=$((waiting + 1)) first=${first:-$name $state}
    done < "$work/states"
    [ "$waiting" != 0 ] || return 0

    progress="$waiting of $all: $(tell $first)"
    if [ "$tries" -ge 59 ]; then
      give_up "$2" $first
      return 1
    fi
    [ "$progress" = "$said" ] && [ $((tries % 6)) != 0 ] || say "  waiting for $progress (try $((tries + 1)) of 60)"
    said=$progress tries=$((tries + 1))
    sleep 5 || return
  done
}
give_up() { # FUNCTION NAME STATE
  say "gave up after five minutes, waiting for $progress"
  at=$here
  case $3 in PENDING*) reason "$1_errors_here" "$2" "$here" ;; esac
  case $3 in
  */PENDING*) at=$there; reason "$1_errors_there" "$2" "$there" ;;
  */ACTIVE | */PAUSED) ;;
  */*) at=$there ;;
  esac
  say "List $at for linkctl doctor, which says what to do. Then run this script again: it goes on from here."
}
`},
}
