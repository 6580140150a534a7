# Fails unless a list of configs has the ACL sync on.
member("config_name") == "acl.sync.enable" { on = tolower(member("config_value")) == "true" }
END { exit !on }
