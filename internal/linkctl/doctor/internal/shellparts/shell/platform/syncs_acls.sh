syncs_acls() { # COMMAND...: succeeds if the command lists the ACL sync as on
  "$@" > "$answer" && grep -qi '^ *acl\.sync\.enable=true ' "$answer"
}
