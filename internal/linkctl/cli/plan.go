package cli

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/doctor"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

const planHelp = `A LISTING is a file with the links and mirror topics of a cluster, as for doctor. --goal leads every
listed mirror topic to GOAL, and --to makes the cluster match the definitions in FILE. FROM GOAL shows the steps for one
topic with the status FROM. A plan for a listing truncates a topic only with --accept-loss. It fails a topic over
only with --unreachable, for a definition with the status FAILED_OVER, or if the topic is FAILED.

--format commands prints a shell script. This one makes the topics writable in an outage:

  confluent kafka link list --cluster lkc-west -o json > now.json
  confluent kafka mirror list --link dr --cluster lkc-west -o json >> now.json
  linkctl plan --goal writable --unreachable=dr --cluster lkc-west --format commands now.json \
    > failover.sh

GOAL is writable (producers may write to the local topic), mirror (the local topic is an
ACTIVE mirror), source (the local topic is writable, and the peer is an ACTIVE mirror of
it), gone, or a status for the local topic, such as STOPPED.

The exit code is 0 if the plan has no error. It is 1 if no steps lead to the goal, a count or your consent is missing, a
definition is invalid or was only partly read, or an ACL sync must stay off. It is 2 for a usage error or a file that can't
be read. A script exits with 0 only if all that was selected has reached the goal, or was counted.

Failbacks, the forms of FROM, and every check that a script makes:
  ` + homepage + `/blob/main/link/cmd/linkctl/PLAN.md
`

func runPlan(e *env, fs *flag.FlagSet) action {
	format := oneOf(fs, "format", "print as", formatText, formatJSON, formatCommands)
	to := wantedFlag(fs, "to")
	all := goalFlag(fs)
	o, other, cluster := &doctor.Options{}, "", ""
	conditions := conditionFlags(fs, &o.Unreachable)
	fs.StringVar(&cluster, "cluster", "", "`ID` of the cluster in the listings, for the printed commands; it also decides which definitions apply")
	fs.StringVar(&o.Environment, "environment", "", "`ID` of the cluster's environment, for the printed commands")
	fs.Func("link", "plan only for mirror topics of the link `NAME`, which may be a pattern; may be repeated", appendTo(&o.Links))
	fs.Func("topic", "plan only for the mirror topic `NAME`, which may be a pattern; may be repeated", appendTo(&o.Topics))
	fs.StringVar(&other, "other", "", "read listings of the other cluster from `FILE`")
	fs.BoolVar(&o.AcceptLoss, "accept-loss", false, "truncate topics of the other cluster, by at most the records that a dry run counted")
	fs.BoolVar(&o.Count, "count", false, "only count the records that the way to the goal deletes on the other cluster")
	fs.Func("max-lag", fmt.Sprint("reverse a topic only if no partition lags by more than `N` records, or at once if N is any; default: ", doctor.DefaultMaxLag), func(s string) error {
		n, err := strconv.ParseInt(s, 10, 64)
		o.AnyLag = s == "any"
		if !o.AnyLag && (err != nil || n < 0) {
			return errors.New("want a number of records, 0 or more, or the word any")
		}
		o.MaxLag = &n
		return nil
	})
	o.ClusterIDs = resolveFlag(fs)
	return func(args []string) int {
		listed := len(*to) > 0 || *all != ""
		switch {
		case o.Count && *all != fsm.GoalMirror && *all != fsm.GoalSource:
			return e.misuse("--count needs --goal mirror or --goal source")
		case listed && len(args) == 0:
			return e.misuse("name a file with a listing of the cluster, or - for standard input")
		case listed:
			o.Conditions, o.ForScript = conditions(), *format == formatCommands
			if other != "" {
				there, err := e.listings([]string{other})
				if err != nil {
					return e.fail(err)
				}
				o.Other = there
			}
			w, err := e.way(args, *to, *all, cluster, o)
			if err != nil {
				return e.fail(err)
			}
			w.findings = append(doctor.Gaps(w.from, o.Other), w.findings...)
			return e.reportWay(*format, w, *all, o)
		case len(args) != 2:
			return e.misuse("name a status and a goal, such as: linkctl plan STOPPED mirror")
		case *format == formatCommands:
			return e.misuse("--format commands needs --to or --goal")
		}
		goal := fsm.Goal(args[1])
		if known := fsm.Goals(); !slices.Contains(known, goal) {
			return e.misuse("there is no goal %q: want %s", goal, join(known))
		}
		from, err := readPair(args[0])
		if err != nil {
			return e.misuse("%v", err)
		}
		steps, err := fsm.Plan(from, goal, conditions())
		return e.reportPlan(*format, &jsonPlan{From: jsonPlanPair{from.Local.Status, from.Peer.Status}, Goal: goal}, steps, err)
	}
}

// appendTo returns a function for a flag that may be repeated.
func appendTo(list *[]string) func(string) error {
	return func(s string) error {
		*list = append(*list, s)
		return nil
	}
}

// conditionFlags declares the flags for the conditions of a plan. Call the result after
// they were parsed. Links whose other cluster can't be reached are added to unreachable.
func conditionFlags(fs *flag.FlagSet, unreachable *[]string) func() fsm.Conditions {
	oneWay := fs.Bool("one-way", false, "the link is not bidirectional")
	prefixed := fs.Bool("prefixed", false, "the link has a prefix for mirror topics")
	noFailover := fs.Bool("no-failover", false, "never fail over: wait until the link works, and promote")
	noDeletion := fs.Bool("no-deletion", false, "never delete a topic")
	cut := false
	fs.BoolFunc("unreachable", "the other cluster can't be reached, so fail over; --unreachable=LINK names a single link", func(s string) (err error) {
		if cut, err = strconv.ParseBool(s); err != nil {
			*unreachable = append(*unreachable, s)
		}
		return nil
	})
	policy := policyFlags(fs)
	return func() fsm.Conditions {
		c := fsm.Conditions{Policy: policy(), AcceptLoss: true, NoFailover: *noFailover, NoDeletion: *noDeletion}
		if *oneWay {
			c.Never |= fsm.Bidirectional
		}
		if cut {
			c.Never |= fsm.PeerReachable
		}
		if *prefixed {
			c.Always |= fsm.Prefixed
		}
		return c
	}
}

// policyFlags declares the flags of a policy. Call the result after they were parsed.
func policyFlags(fs *flag.FlagSet) func() fsm.Policy {
	strict := fs.Bool("strict", false, "allow a verb only where Terraform's provider does: on ACTIVE and PAUSED topics")
	words := []string{fsm.MidReverseReject: "rejected", fsm.MidReverseChecked: "checked", fsm.MidReverseUnchecked: "unchecked"}
	failover := oneOf(fs, "mid-reverse", "what happens to a failover during a reverse:", words...)
	return func() fsm.Policy {
		return fsm.Policy{Strict: *strict, MidReverseFailover: fsm.MidReverse(slices.Index(words, *failover))}
	}
}

// jsonPlan is a plan in the JSON output. Scripts rely on its members, so they never change.
type jsonPlan struct {
	From    jsonPlanPair `json:"from"`
	Goal    fsm.Goal     `json:"goal"`
	Steps   []jsonStep   `json:"steps"`
	Reasons []string     `json:"reasons,omitempty"`
	Error   string       `json:"error,omitempty"`
}

type jsonPlanPair struct {
	Local link.MirrorStatus `json:"local"`
	Peer  link.MirrorStatus `json:"peer"`
}

type jsonStep struct {
	fsm.PlanStep
	Needs []string `json:"needs,omitempty"`
}

// reportPlan prints a plan, or the reason why there is none.
func (e *env) reportPlan(format string, plan *jsonPlan, steps []fsm.PlanStep, err error) int {
	code := invalidIf(err != nil)
	if none, ok := errors.AsType[*fsm.PlanError](err); ok {
		plan.Reasons = none.Reasons
	}
	if format == formatJSON {
		plan.Steps = []jsonStep{}
		for _, s := range steps {
			plan.Steps = append(plan.Steps, jsonStep{s, s.Requirements()})
		}
		if err != nil {
			plan.Error = err.Error()
		}
		e.printJSON(plan)
		return code
	}
	if err != nil {
		e.tell("no plan leads from %s:%s to %q: %s", plan.From.Local, plan.From.Peer, string(plan.Goal), strings.Join(plan.Reasons, "; "))
		return code
	}
	text := ""
	for i, s := range steps {
		text += fmt.Sprintf("%d. %s\n", i+1, s)
	}
	return e.print(cmp.Or(text, "nothing to do"))
}

// reportWay prints the steps from listings to the wanted definitions and to a goal, in words or as a script.
func (e *env) reportWay(format string, w *way, goal fsm.Goal, o *doctor.Options) int {
	told := doctor.ScriptWarnings(w.steps)
	if format != formatJSON {
		told = append(combine(w.findings), told...)
	}
	for _, f := range told {
		e.tell("%s", about(f.Link, f.Topic)+f.Text+" ["+string(f.Code)+"]")
		if f.Cure != "" {
			fmt.Fprintf(e.errs, "  hint: %s\n", clean(f.Cure))
		}
	}
	if format == formatJSON {
		e.printWay(w)
		return w.exitCode()
	}

	var text string
	if format == formatCommands {
		w.steps = nil // the script has its own, and both may be many
		text = doctor.PlanScript(w.from, w.wanted, goal, o)
	} else {
		text = cleanLines(strings.Join(append(doctor.Effects(w.steps), doctor.Outline(w.steps)), "\n"))
		if text != "" {
			defer e.tell("for the commands, add --format commands")
		}
	}
	code := w.exitCode()
	switch {
	case text != "":
		e.print(text)
	case code != exitOK: // the reason is on stderr
	case o.Count && format == formatCommands:
		e.print("# nothing to count: no topic needs a truncation\necho '[]'")
	case o.Count:
		e.print("nothing to count: no topic needs a truncation")
	case len(w.findings) > 0 && format == formatCommands:
		e.print("# nothing to do, as far as the listings show")
		for _, f := range combine(w.findings) {
			if f.Code == "wanted-not-applied" {
				e.print("# WARNING: " + clean(about(f.Link, f.Topic)+f.Text))
			}
		}
	case len(w.findings) > 0:
		e.print("nothing to do, as far as the listings show")
	case format == formatCommands:
		e.print("# nothing to do")
	default:
		e.print("nothing to do")
	}
	return code
}

const formatCommands = "commands"

// asksForScript reports whether the arguments of plan ask for a script, even if they can't be parsed.
func asksForScript(args []string) bool {
	return scriptFormat.MatchString(strings.Join(args, " "))
}

var scriptFormat = regexp.MustCompile(`(?:^| )--?format[ =]` + formatCommands + `(?: |$)`)

// printFailingScript prints the script of a plan that could not be made. An empty file would succeed when it is run.
func (e *env) printFailingScript() {
	e.print(doctor.ScriptWithFindings(nil, []doctor.Finding{{
		Severity: validate.SeverityError, Text: "everything, because linkctl plan failed", Cure: "Run it again, and read its message.",
	}}))
}

func readPair(text string) (fsm.TopicPair, error) {
	given := strings.SplitN(text, ":", 2)
	for _, status := range given {
		if known := fsm.Mirror().States(); !slices.Contains(known, fsm.State(status)) && !link.MirrorStatus(status).Overlay() {
			return fsm.TopicPair{}, fmt.Errorf("there is no status %q: want %s, LINK_PAUSED, LINK_FAILED or SOURCE_UNAVAILABLE", status, join(known))
		}
	}
	return fsm.LikelyPair(link.MirrorStatus(given[0]), link.MirrorStatus(strings.Join(given[1:], ""))), nil
}
