syncs_acls() { # COMMAND...: succeeds if the command lists the ACL sync as on
  "$@" > "$answer" && awk "$objects"'
    {{syncs_acls.awk}}' "$answer"
}
