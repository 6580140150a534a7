package cli

import (
	"flag"
	"fmt"
	"io"
	"strings"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

const completionHelp = `bash: source <(linkctl completion bash), or write it to a file below
/etc/bash_completion.d. zsh: source <(linkctl completion zsh). fish: linkctl
completion fish > ~/.config/fish/completions/linkctl.fish.
`

func runCompletion(e *env, _ *flag.FlagSet) action {
	return func(shells []string) int {
		switch strings.Join(shells, " ") {
		case "bash":
			bashCompletion(e.out)
		case "zsh":
			fmt.Fprint(e.out, "autoload -U +X compinit && compinit\nautoload -U +X bashcompinit && bashcompinit\n")
			bashCompletion(e.out)
		case "fish":
			fishCompletion(e.out)
		default:
			return e.misuse("name a shell: bash, zsh or fish")
		}
		return exitOK
	}
}

// argumentWords lists the possible arguments of a command, if they are known.
func argumentWords(command string) (words []string) {
	switch command {
	case "states":
		return []string{"link", "mirror", "task"}
	case "completion":
		return []string{"bash", "zsh", "fish"}
	case "explain":
		for _, r := range validate.Rules() {
			words = append(words, string(r.Code))
		}
	case "keys":
		for _, k := range link.Keys() {
			words = append(words, k.Name)
		}
	}
	return words
}

// flagWords lists the possible values of a flag, if they are known.
func flagWords(f *flag.Flag) []string {
	value, _ := flag.UnquoteUsage(f)
	switch words := strings.Split(value, "|"); {
	case f.Name == "ignore":
		return argumentWords("explain")
	case len(words) > 1 && !strings.ContainsAny(value, "[ "):
		return words
	}
	return nil
}

func bashCompletion(w io.Writer) {
	var names []string
	var values, others strings.Builder
	for _, c := range commands() {
		names = append(names, c.name)
		var flags []string
		for _, f := range c.flagList() {
			flags = append(flags, "--"+f.Name)
			if words := flagWords(f); words != nil {
				fmt.Fprintf(&values, "\t%q) words=%q ;;\n", c.name+" --"+f.Name, strings.Join(words, " "))
			}
		}
		fmt.Fprintf(&others, "\t\"%s -\"*) words=%q ;;\n", c.name, strings.Join(flags, " "))
		if words := argumentWords(c.name); words != nil {
			fmt.Fprintf(&others, "\t\"%s \"*) words=%q ;;\n", c.name, strings.Join(words, " "))
		}
	}
	fmt.Fprintf(w, `_linkctl() {
	local cur=${COMP_WORDS[COMP_CWORD]} prev=${COMP_WORDS[COMP_CWORD-1]} words=
	if [ "$COMP_CWORD" -eq 1 ]; then
		COMPREPLY=($(compgen -W "%s help" -- "$cur"))
		return
	fi
	case "${COMP_WORDS[1]} $prev" in
%s	esac
	if [ -z "$words" ]; then case "${COMP_WORDS[1]} $cur" in
%s	esac; fi
	if [ -n "$words" ]; then
		COMPREPLY=($(compgen -W "$words" -- "$cur"))
	else
		COMPREPLY=($(compgen -f -- "$cur"))
	fi
}
complete -o filenames -F _linkctl linkctl
`, strings.Join(names, " "), &values, &others)
}

func fishCompletion(w io.Writer) {
	quote := func(s string) string { return "'" + strings.NewReplacer(`\`, `\\`, "'", `\'`).Replace(s) + "'" }
	for _, c := range commands() {
		fmt.Fprintf(w, "complete -c linkctl -n __fish_use_subcommand -f -a %s -d %s\n", c.name, quote(c.brief))
		after := "complete -c linkctl -n '__fish_seen_subcommand_from " + c.name + "'"
		for _, f := range c.flagList() {
			value, usage := flag.UnquoteUsage(f)
			line := fmt.Sprintf("%s -l %s -d %s", after, f.Name, quote(usage))
			if value != "" {
				line += " -r"
			}
			if words := flagWords(f); words != nil {
				line += " -f -a " + quote(strings.Join(words, " "))
			}
			fmt.Fprintln(w, line)
		}
		if words := argumentWords(c.name); words != nil {
			fmt.Fprintf(w, "%s -f -a %s\n", after, quote(strings.Join(words, " ")))
		}
	}
}
