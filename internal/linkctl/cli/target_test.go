package cli

import (
	"strings"
	"testing"
)

func TestFileOfAnotherTargetIsUnknown(t *testing.T) {
	const link = "\n\tCREATE FILE\n"
	for name, text := range map[string]string{
		"Makefile: no prerequisite":     "config:\n\tBASE\n\tACLS\nlink:" + link,
		"Makefile: another one appends": "config:\n\tBASE\nacls: config\n\tACLS\nlink: config" + link,
		"Makefile: alternatives":        "plain:\n\tBASE\nacls:\n\tBASE\n\tACLS\nlink: plain" + link,
		"Makefile: in a comment":        "acls:\n\tBASE\n\tACLS\nlink: # after acls" + link,
		"Makefile: own line":            "acls:\n\tBASE\n\tACLS\nlink:\n\techo acl.sync.ms=9000 >> link.config" + link,
		"Makefile: copy":                "acls:\n\techo acl.sync.enable=true > a\nlink:\n\tcp a link.config" + link,
		"Makefile: prerequisite below":  "config:\n\tBASE\n\tACLS\nlink: config off" + link + "off:\n\tsed -i /acl/d link.config\n",
		"Makefile: file on the disk":    "link: acls\n\tCREATE --config disk.config\nacls:\n\techo acl.sync.enable=true >> disk.config\n",
		"README.md: block":              "```make\nconfig:\n\tBASE\n\tACLS\nlink:" + link + "```\n",
	} {
		t.Run(name, func(t *testing.T) { wantUnknownConfigs(t, fileOf(name), text) })
	}
}

func TestFileOfAPrerequisiteIsChecked(t *testing.T) {
	const config, link = "config:\n\tBASE\n\tWRONG\n", "\n\tCREATE FILE\n"
	for name, text := range map[string]string{
		"direct":           config + "link: config" + link,
		"indirect":         config + "ready: login config\nlink: ready" + link,
		"continued line":   config + "link: login \\\n  config" + link,
		"each adds":        "base:\n\tBASE\nmore: base\n\tWRONG\nlink: more" + link,
		"own recipe":       "other:\n\tACLS\nlink:\n\tBASE\n\tWRONG" + link,
		"clean in between": config + "clean:\n\trm -f link.config\nlink: config" + link,
		"only read below":  config + "link: config show" + link + "show:\n\tcat link.config 2>/dev/null\n",
		"cycle":            "config: link\n\tBASE\n\tWRONG\nlink: config" + link,
		"Windows":          strings.ReplaceAll(config+"link: config"+link, "\n", "\r\n"),
	} {
		t.Run(name, func(t *testing.T) {
			repository(t, map[string]string{"Makefile": parts.Replace(text)})
			code, out, _ := call("check", "Makefile")
			if code != exitInvalid || !strings.Contains(out, "error: acl.sync.ms") || strings.Contains(out, "[defined-elsewhere]") {
				t.Errorf("check exits with %d, want only an error for acl.sync.ms:\n%s", code, out)
			}
		})
	}
}
