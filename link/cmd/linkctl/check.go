package main

import (
	"flag"
	"slices"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
)

const checkHelp = `FILE is a path, a directory or - for standard input, which is read as YAML if lines begin with
apiVersion: and kind:, and otherwise as JSON. In a directory, linkctl reads all files that have the extension of a
format and are about links. It skips hidden files except those of pipelines, such as .github, then node_modules, vendor,
what .gitignore or --exclude names, and config files of commands in the scripts that it reads; -v lists the skipped
files.

The two halves of a link in one script, Terraform module or directory of resources are compared; linkctl help pair says
when.

The operations of scripts, plans and modules on existing links and mirror topics are checked in the order in which they
run: a verb in a state that does not allow it, a mirror topic with another prefix than its link's, a failover without a
check of the lag.

Cluster mirrors are planned for Apache Kafka 4.5 as early access. Their properties are recognized by a setting that only
mirrors have, such as topics.include, or by --edition kafka:4.5, and their commands, kafka-cluster-mirrors.sh, in every
script.

An error is something that the service rejects. A warning is something that it accepts, but that will probably cause
trouble. An info is a remark. The exit code is 0 if all definitions are valid, 1 if one is not, and 2 if a file can't be
read.

Known problems: save the output of --format json, and pass that file as --baseline from then on. A problem is known if
its file, definition, code and key (or position) are in the baseline; its line may change. The output omits known
problems, so run without --baseline to make a new one. Comments suppress problems too, in formats that have comments. Both
kinds are counted and leave the definition valid. A comment with an unknown code is reported on stderr.

  # linkctl:ignore CODE,CODE       at the end of a line, or alone before it
  # linkctl:ignore-file CODE,CODE  anywhere

` + configHelp + inputReference + severityReference + limitsReference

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
