package document

import "regexp"

// logMember matches the member that each message has in the log of Terraform or OpenTofu.
var logMember = regexp.MustCompile(`"@module"\s*:\s*"(?:terraform|tofu)\.ui"`)

// IsTerraformLog reports whether a text has a message of the log that commands such as terraform plan print with -json.
func IsTerraformLog(text []byte) bool { return logMember.Match(text) }
