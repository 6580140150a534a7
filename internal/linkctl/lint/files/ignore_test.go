package files

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// git itself says what .gitignore means.
func TestGitIgnore(t *testing.T) {
	git, err := exec.LookPath("git")
	if err != nil {
		t.Log("git is not there, so there is nothing to compare with")
		return
	}
	names := []string{
		"a", "b.json", "a.json", "dir/a.json", "dir/sub/a.json", "dir/sub/b.txt", "other/dir/a.json", "foo", "foo/bar", "x/foo/bar",
		"a b", "#x", "!y", "q1", "q2", "qa", "deep/a/b/c.json", "deep/c.json", "star*", "[z]", "tail ", "logs/x/debug.log", "debug.log",
	}
	dir := t.TempDir()
	if out, err := exec.Command(git, "init", "-q", dir).CombinedOutput(); err != nil {
		t.Fatalf("git init: %v: %s", err, out)
	}
	for _, rules := range []string{
		"*.json\n", "/a.json\n", "dir/\n", "dir/*.json\n", "**/sub\n", "dir/**\n", "dir/**/a.json\n", "*.json\n!a.json\n", "foo\n", "/foo\n", "foo/\n", "foo/bar\n",
		"a b\n", "\\#x\n", "\\!y\n", "#x\n", "q?\n", "q[0-9]\n", "q[!0-9]\n", "q[^0-9]\n", "deep/**/c.json\n", "**/c.json\n", "star\\*\n", "\\[z\\]\n", "tail\n", "tail\\ \n",
		"**/logs/**\n!**/debug.log\n", "x/\n!x/foo\n", "[\n", "*\n!*/\n!*.json\n", "dir\n!dir/a.json\n", "*.j[s]on  \n", "**\n", "a/**/b\n", "\\\n",
		"*.log\n!logs/**\n", "*\n!#x\n", "!\n/\n", "q[1:]\n", "q[:1]\n", "q[:1\n", "q[\\\n", "q[1\\\n", "dir[!x]a.json\n", "dir[[:punct:]]a.json\n", "[[:alpha:]].json\n", "q[]1]\n", "q[!]1]\n", "q[\\]1]\n", "q[[:nothing:]]\n",
		"[^/]*.json\n", "dir/[^/]*.json\n", "q[1/]\n", "dir[/]a.json\n", "dir\\/a.json\n", "\\/foo\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, ".gitignore"), []byte(rules), 0o600); err != nil {
			t.Fatal(err)
		}
		check := exec.Command(git, "-C", dir, "check-ignore", "--no-index", "-z", "--stdin")
		check.Stdin = strings.NewReader(strings.Join(names, "\x00"))
		out, _ := check.Output() // it fails where none is ignored
		ignored := strings.Split(string(out), "\x00")
		list := ignoresAbove(dir).with(dir)
		for _, name := range names {
			if got, want := below(list, dir, name), slices.Contains(ignored, name); got != want {
				t.Errorf("%q: %q is ignored: %v, git says %v", rules, name, got, want)
			}
		}
	}
}

// below reports whether a path is left out, by itself or with a directory that it
// is in.
func below(list gitIgnores, dir, name string) bool {
	parts := strings.Split(name, "/")
	for i := 1; i < len(parts); i++ {
		if list.ignored(filepath.Join(dir, filepath.Join(parts[:i]...)), true) {
			return true
		}
	}
	return list.ignored(filepath.Join(dir, filepath.FromSlash(name)), false)
}
