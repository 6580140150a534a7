package cli

import (
	"flag"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
)

const checkHelp = `FILE is a path, a directory or - for standard input. check reads JSON requests, properties,
resources of Confluent for Kubernetes, Terraform, scripts, workflows, playbooks and Markdown.

An error is something that the service rejects. A warning is something that it accepts, but that will probably cause
trouble. An info is a remark. The exit code is 0 if all definitions are valid, 1 if one is not, and 2 for a usage error or
a file that can't be read. No rule judges a value that linkctl can't see.

To hide known problems, save the output of --format json, and pass that file as --baseline from then on. Or add a comment:

  # linkctl:ignore CODE,CODE       at the end of a line, or alone before it
  # linkctl:ignore-file CODE,CODE  anywhere

` + configHelp + `
Formats, scripts, templates and limits:
  ` + homepage + `/blob/main/link/cmd/linkctl/CHECK.md
`

func runCheck(e *env, fs *flag.FlagSet) action {
	o := checkOptions(e, fs, false, "", "the `ID` of the cluster that the request goes to; default: the one in the definition")
	verbose := fs.Bool("v", false, "also list the skipped files of directories")
	return func(files []string) int {
		if len(files) == 0 {
			return e.misuse("name a file, a directory or - for standard input")
		}
		o.Edition, o.LocalCluster = o.editions[0], o.local
		o.Fill = true
		list, passed := o.Read(files)
		e.notify(list)
		list = append(list, lint.Unfollowed(passed)...)
		o.Check(list)

		code := o.exitCode(list)
		// The operations of a file are reported if they have problems.
		list = slices.DeleteFunc(list, func(d *lint.Definition) bool {
			return d.Kind == lint.Operations && len(d.Read.Items) > 0 && max(len(d.Problems), len(d.Repeated), d.Baselined, d.Suppressed) == 0
		})
		if *verbose {
			for _, d := range passed {
				e.tell("%s: skipped: %s", d.Name, d.Passed)
			}
		}
		e.report(o, list, func() any { return o.jsonDefinitions(list) }, func(t *text) { t.summary(len(passed)) })
		return code
	}
}

const configHelp = `A file .linkctl.yaml in the directory of the definitions, or above it in the repository,
has settings that apply to every run. Flags override them:

  edition: cloud:basic      # as --edition
  local-cluster: lkc-east1  # as --local-cluster
  rules:                    # error, warning, info or off
    cloud-protocol: error
  files:                    # more for some files, by patterns as in .gitignore
    - match: [examples/]
      rules: {unknown-key: off}
`
