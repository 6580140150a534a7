package shellparts

import (
	"io/fs"
	"path"
	"regexp"
	"strings"
	"testing"
)

func TestEachShellFileExistsAndIsUsed(t *testing.T) {
	inclusion := regexp.MustCompile(`{{(.*?)}}`)
	used := map[string]bool{"all.sh": true}
	for _, platform := range []bool{false, true} {
		files := []string{"config_line.sh"}
		for _, part := range shellParts {
			files = append(files, part.name+".sh")
		}

		for ; len(files) > 0; files = files[1:] {
			name := files[0]
			used[name] = true
			for _, match := range inclusion.FindAllStringSubmatch(readShellFile(name, platform), -1) {
				files = append(files, match[1])
			}

			text := Text(name, platform)
			if text == "" || inclusion.MatchString(text) {
				t.Errorf("%s is missing or incomplete with platform=%v: %q", name, platform, text)
			}
			if path.Ext(name) == ".awk" && strings.Contains(text, "'") {
				t.Errorf(`%s contains a single quote with platform=%v: write \047`, name, platform)
			}
		}
	}

	for name := range allShellFiles(t) {
		if !used[path.Base(name)] {
			t.Errorf("no script uses %s", name)
		}
	}
}

func TestShellcheckSeesEachFile(t *testing.T) {
	files := allShellFiles(t)
	for name := range files {
		if path.Ext(name) == ".sh" && name != "all.sh" && !strings.Contains(files["all.sh"], ". ./"+name) {
			t.Errorf("all.sh lacks %s", name)
		}
	}
}

func TestEachDisabledFindingHasAReason(t *testing.T) {
	withoutReason := regexp.MustCompile(`(?m)# *shellcheck [^#\n]*disable=[^#\n]*$`)
	for name, content := range allShellFiles(t) {
		if directive := withoutReason.FindString(content); directive != "" {
			t.Errorf("%s: add the reason as a comment after %q", name, directive)
		}
	}
}

func TestShellTextIndentsAnIncludedFileAndSkipsComments(t *testing.T) {
	const want = `rows() { # FILE: prints the name and status of each mirror topic or link in a list
  awk "$objects"'
    member("mirror_status") != "" { print member("mirror_topic_name"), member("mirror_status"); read = 1 }
    member("state") != "" {`
	if got := Text("rows.sh", false); !strings.HasPrefix(got, want) {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

// allShellFiles returns the content of each file by its path below the directory shell.
func allShellFiles(t *testing.T) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := fs.WalkDir(shellFiles, "shell", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := shellFiles.ReadFile(name)
		files[strings.TrimPrefix(name, "shell/")] = string(content)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}
