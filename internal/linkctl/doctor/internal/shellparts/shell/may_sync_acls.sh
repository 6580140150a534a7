may_sync_acls() { # fails unless each listed mirror topic, and each of $names, is ACTIVE
  # shellcheck disable=SC2086 # $names is a list of words, and set -f is on
  inactive=$(printf '%s\n' $names | awk '
    {{first_inactive.awk}}' "$work/rows" -) || return
  [ -n "$inactive" ] || return 0
  # shellcheck disable=SC2086 # $inactive is a name and a state
  say "no config of link $link is set: $(tell $inactive), so production may run there, and the ACL sync would replace its ACLs. List it again, and make a new plan."
  return 1
}
