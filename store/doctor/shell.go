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

var shellParts = []shellPart{
	{name: "failed", text: "failed=\n"},
	{name: "work", text: `work=$(mktemp -d) # only you can read it
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT PIPE TERM
`},
	{name: "configs", needs: []string{"work"}, text: "configs=$work/configs\n"},
	{name: "answer", needs: []string{"work"}, text: "answer=$work/answer\n"},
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
  awk '{ gsub(/[\047,]/, "") }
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
	{name: "look", needs: []string{"work", "rows"}, text: `look() { # FUNCTION: reads the lists that it makes
  kill -0 $$ 2> /dev/null || exit 1 # the shell that started this one was ended
  seen=
  rm -f "$work/here" "$work/there"
  "$1" || { grep -hs -e Error -e Exception "$work/here" "$work/there" >&2; return 1; }
  rows "$work/here" > "$work/rows" || return
  if [ -f "$work/there" ]; then
    echo there >> "$work/rows"
    rows "$work/there" >> "$work/rows" || return
  fi
  seen=1
}
states() { # writes the state of each of $names: its status or NONE, then /STATUS if the other cluster mirrors it
  [ -n "$seen" ] || return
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
`},
	{name: "choose", needs: []string{"look"}, text: `choose() { # 'DUE...' 'DONE...': puts those of $names into $left that are due; fails if one is not done either
  left= unexpected=
  states || return
  while read -r name state; do
    if is "$state" "$1"; then
      left=${left:+$left }$name
    elif is "$state" "$2"; then
      if is "$state" 'NONE*'; then state="no mirror topic of the link"; fi
      echo "skipped: $name is $state" >&2
    else
      echo "$name is $state, but the plan expects $1. List it again, and make a new plan." >&2
      unexpected=1
    fi
  done < "$work/states"
  [ -z "$unexpected" ]
}
`},
	{name: "still_broken", needs: []string{"answer", "rows"}, text: `still_broken() { # LINK COMMAND...: empties $left and fails, unless the command still lists the outage
  [ -n "$left" ] || return 0
  link=$1
  shift
  if "$@" > "$answer" && rows "$answer" > "$work/links"; then
    grep -qxF -e "$link ACTIVE" "$work/links" || return 0
    echo "link $link works again, so a promote would lose no records. List it again, and make a new plan." >&2
  fi
  left=
  return 1
}
`},
	{name: "accepted", needs: []string{"answer", "objects"}, text: `accepted() { # fails if $answer rejects a topic, which the exit code of the command does not show
  awk "$objects"'
    member("error_message") != "" && !/has already stopped its mirror/ { gsub(/[][{ \n]+/, " "); print "rejected:" $0 > "/dev/stderr"; bad = 1 }
    END { exit bad || !NR }' "$answer"
}
`, platform: `accepted() { # prints $answer, and fails if it has an error
  awk '{ print > "/dev/stderr" } /^(Error|Cannot|Exception)/ { bad = 1 } END { exit bad || !NR }' "$answer"
}
`},
	{name: "loses_at_most", needs: []string{"answer", "objects"}, text: `loses_at_most() { # 'NUMBER...', one for each of $names: fails if the dry run in $answer counts more for one of $left
  awk -v names="$names" -v limits="$1" -v left="$left" "$objects"'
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
	{name: "wait_for", needs: []string{"look"}, text: `wait_for() { # 'STATE...' FUNCTION: waits up to five minutes until each of $names has one of the states
  tries=0
  while :; do
    look "$2" || return
    states || return
    waiting=
    while read -r name state; do
      is "$state" "$1" || { waiting="$name is $state"; break; }
    done < "$work/states"
    [ -n "$waiting" ] || break
    tries=$((tries + 1))
    if [ "$tries" -ge 60 ]; then
      echo "$waiting, not $1. To find out why, list it again for linkctl doctor." >&2
      return 1
    fi
    sleep 5 || return
  done
  sed -n 's/ NONE.*/ is no mirror topic of the link any more/p' "$work/states" >&2
}
`},
}
