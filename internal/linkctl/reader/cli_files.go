package reader

import (
	"bytes"
	"cmp"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
	"github.com/clusterlink-go/clusterlink/link"
)

// disk reads files that the commands of a script use.
type disk struct {
	// files is the folder of the script, all the same folder or one around it, dir the path from there to files, and up
	// the path back.
	files, all fs.FS
	dir, up    string
	// name is that of the script.
	name string
	// text is the script, which may mount files in containers; mounts are the paths there with those outside.
	text   []byte
	mounts [][2]string
	// asked counts the searches for files, bytes the bytes that were read.
	asked, bytes int
	// neighbours are shared by all files of the directory. They are nil if there are no files.
	*neighbours
}

// unlimited returns a copy whose limits are not used up, for a search whose result other files share.
func (d *disk) unlimited() *disk {
	fresh := *d
	fresh.asked, fresh.bytes = 0, 0
	return &fresh
}

// Limits for the files that a script uses.
const (
	maxAsked = 1000
	maxDisk  = 4 * link.MaxBytes
	// maxNamed is the greatest number of files in a folder for a search by name.
	maxNamed = 5000
	// maxMounts is how many mounts of a file are compared with a path.
	maxMounts = 100
	// maxSame is the greatest number of files with the same name that are compared.
	maxSame = 10
)

// read returns the text of a regular file, nil if there is none. Other files could block the reader.
func (d *disk) read(name string) *document.Fragment {
	if d.all == nil || d.asked == maxAsked || d.bytes > maxDisk || path.IsAbs(name) || strings.Contains(name, "$") {
		return nil
	}
	d.asked++
	full := path.Join(d.dir, name)
	if info, err := fs.Stat(d.all, full); err != nil || !info.Mode().IsRegular() || info.Size() > link.MaxBytes {
		return nil
	}
	data, err := fs.ReadFile(d.all, full)
	d.bytes += len(data)
	if _, bad := unreadable(data); err != nil || bad && len(data) > 0 {
		return nil
	}
	return &document.Fragment{Text: undecodedText(data), File: name}
}

// find returns the paths of the files with a name in the folder of the script, none if that has too many files.
func (d *disk) find(name string) []string {
	if d.files == nil {
		return nil
	}

	if d.named == nil {
		d.named = map[string][]string{}
		n := 0
		_ = fs.WalkDir(d.files, ".", func(file string, entry fs.DirEntry, err error) error {
			if n++; n > maxNamed {
				d.named = map[string][]string{}
				return fs.SkipAll
			}
			if err != nil || entry.IsDir() && (entry.Name() == "node_modules" || len(file) > 1 && entry.Name()[0] == '.') {
				return fs.SkipDir
			}
			if !entry.IsDir() {
				d.named[entry.Name()] = append(d.named[entry.Name()], file)
			}
			return nil
		})
	}
	return d.named[name]
}

// volume matches what Docker mounts in a container: HOST:CONTAINER, or both after their names.
var volume = regexp.MustCompile(workingDir + `([^\s"'=:,]+)["']?:(/[^\s"':,]+)|` +
	`(?:source|src)(?:=|: *)["']?` + workingDir + `([^\s"',]+)["']?,?\s*(?:target|dst|destination)(?:=|: *)["']?([^\s"',]+)`)

const workingDir = `(?:\$(?:\{?PWD\}?|\(pwd\))["']?/)?`

// outside returns the path of a file that a container has under another path. Without exactly one, it returns the path itself.
func (d *disk) outside(name string) string {
	if d.mounts == nil {
		d.mounts = [][2]string{{}}
		add := func(text []byte, folder string) {
			for _, m := range volume.FindAllSubmatch(text, maxMounts) {
				d.mounts = append(d.mounts, [2]string{string(m[2]) + string(m[4]), path.Join(folder, string(m[1])+string(m[3]))})
			}
		}
		add(d.text, "")
		for _, compose := range []string{"docker-compose.yml", "docker-compose.yaml", "compose.yml", "compose.yaml"} {
			files := slices.Clone(d.find(compose))
			for up := d.up; up != ""; up = up[len("../"):] {
				files = append(files, up+compose)
			}
			for _, file := range files {
				if text := d.read(file); text != nil {
					add(text.Text, path.Dir(file))
				}
			}
		}
	}
	found := name
	for _, m := range d.mounts[1:] {
		if rest, under := strings.CutPrefix(name, m[0]); under && (rest == "" || rest[0] == '/') {
			if found != name && found != m[1]+rest {
				return name
			}
			found = m[1] + rest
		}
	}
	return found
}

// ownFolder matches expressions for the script's own folder; commands of Terraform run in the folder of the module.
var ownFolder = regexp.MustCompile(`^(?:\$\(.*\bdirname\b.*\)|\$\{(?:0|BASH_SOURCE(?:\[0\])?)%/\*\}|\$\{path\.(?:module|root|cwd)\}|\$PSScriptRoot)(?:/|$)`)

// maxPath is the greatest length of the path of a file, with the values of variables.
const maxPath = 1 << 10

// path returns the path of a file after replacing variables, and whether it is relative to the script's own folder.
// Unknown variables stay in the path.
func (s *script) path(name string) (full string, own bool) {
	name = strings.ReplaceAll(name, `\`, "/")
	for range maxShells {
		name = variables.ReplaceAllStringFunc(name[:min(len(name), maxPath)], func(v string) string {
			value := s.vars[strings.Trim(v, "${}")].String()
			if value == "" || strings.Contains(value, "$(") && !ownFolder.MatchString(value) { // each $(mktemp) is another file
				return "$" + strings.Trim(v, "${}")
			}
			return value
		})
	}
	folder := ownFolder.FindString(name)
	if name = name[len(folder):]; !strings.Contains(name, "..") {
		name = path.Clean(name)
	}
	return name, folder != ""
}

// file returns the path and the content of the file that a word names. The content is nil if it is unknown.
func (s *script) file(w *document.Fragment) (string, *document.Fragment) {
	name, own := s.path(w.String())
	text, known := s.files[name]
	visit := s.visitOf(name, own)
	isUncertain := known && s.writes[name].visit != visit // it is known from another folder
	if isUncertain {
		if s.guessed = true; s.elsewhere(name) != name {
			return "", nil
		}
	}
	if !known && visit == 0 {
		text = s.disk.read(name)
	}
	if !known && text == nil {
		given := name
		name, s.guessed = s.elsewhere(name), s.guessed || visit != 0
		isUncertain = visit != 0 || name != given && name != s.disk.up+given && name != s.disk.outside(given)
		if text, known = s.files[name]; !known {
			text = s.disk.read(name)
		}
	}
	s.files[name] = text
	if copies := s.copies[name]; len(copies) > 1 {
		text = s.copyHere(copies)
	}
	if text != nil && s.dependsOnTargets(w, name) {
		s.hiddenBy[slot{name, true}], text = otherTarget, nil
	}
	s.guessed = s.guessed || s.writes[name].guessed || s.shuffledAt > s.writtenAt[name]
	if s.targetSteps > maxTargetSteps {
		text = nil
	}
	s.guessedFile = cmp.Or(s.guessedFile, s.writes[name].guessedFile)
	if text != nil && s.guessedFile == "" && (isUncertain || s.isInCopiedFolder(name)) {
		s.guessedFile = sourceOf(&document.Fragment{Text: []byte(name)})
	}
	if text != nil && !text.From.IsValid() {
		text = &document.Fragment{Text: text.Text, From: w.From, File: text.File}
	}
	return name, text
}

// elsewhere finds a file that the script uses under another path, for example because it is mounted in a container.
// That is the only file with this name, or the one whose path has most folders in common.
func (s *script) elsewhere(name string) (found string) {
	if strings.ContainsAny(name, "=, \n") || strings.Contains(name, "..") && !s.moved() {
		return name // settings, or a file that is outside
	}
	d := &s.disk
	if outside := d.outside(name); outside != name {
		if name = outside; d.read(name) != nil {
			return name
		}
	}
	if around := d.up + name; d.up != "" && !path.IsAbs(name) && d.read(around) != nil { // a pipeline runs there
		return around
	}
	base, most := path.Base(name), 0
	found = name
	for _, other := range slices.Concat(s.written[base], d.find(base)) {
		a, b := strings.Split(name, "/"), strings.Split(other, "/")
		n := 0
		for n < min(len(a), len(b)) && a[len(a)-1-n] == b[len(b)-1-n] {
			n++
		}
		switch {
		case n > most:
			found, most = other, n
		case n == most && other != found:
			found = ""
		}
	}
	return found
}

// content returns the text of the file that an argument names, nil if it is unknown. The argument can also stand for the
// input, or be a command that prints the text.
func (s *script) content(w *document.Fragment) *document.Fragment {
	switch name := w.String(); {
	case s.budget.spent():
		return nil
	case name == "-" || name == "/dev/stdin":
		used := s.budget.used
		text := s.inputText(s.cmd)
		if s.budget.used == used { // a file or variable is counted already, a here-document is not
			return s.budget.take(text)
		}
		return text
	case strings.HasPrefix(name, "<("):
		return s.expand(w)
	}

	name, text := s.file(w)
	s.used[name] = true
	if s.open[name] {
		return nil
	}
	s.use(slot{name, true})
	if text != nil {
		s.recordRead(name, text)
	}
	return s.budget.take(text)
}

// settingsFile is like content for a file of settings, which is then no definition of its own.
func (s *script) settingsFile(w *document.Fragment) *document.Fragment {
	text := s.content(w)
	if text != nil {
		name, _ := s.file(w)
		s.settings[cmp.Or(text.File, name)] = true
	}
	return text
}

// writeFiles records the files that a command writes.
func (s *script) writeFiles(cmd *shellCommand) {
	if cmd.output != nil {
		s.writeTo(cmd.output, s.outputText(cmd), cmd.appends, "")
	}
	for i, w := range cmd.words {
		rest := cmd.words[i+1:]
		has := func(flag string) bool {
			return slices.ContainsFunc(rest, func(w *document.Fragment) bool { return strings.HasPrefix(w.String(), flag) })
		}
		switch name := w.String(); {
		case len(rest) == 0:
		case name == "tee":
			input := s.inputText(cmd)
			for _, w := range rest {
				if !bytes.HasPrefix(w.Text, []byte("-")) {
					s.writeTo(w, input, has("-a") || has("--append"), runnerOf(cmd.words[:i]))
				}
			}
			return
		case cmd.name() == "curl" && outputFlag.MatchString(name):
			s.writeTo(rest[0], nil, false, "")
		case slices.Contains(copiers, name):
			s.copy(cmd.words[:i], w, rest)
			return
		case name == "sed" && slices.ContainsFunc(rest, isInPlaceFlag), (name == "perl" || name == "yq") && has("-i"):
			for _, w := range rest {
				s.writeTo(w, nil, false, runnerOf(cmd.words[:i])) // if it is a file, its content is now unknown
			}
			if patterns := listedPatterns(cmd, i); patterns != nil {
				s.changeMatches(patterns, w, false, runnerOf(cmd.words[:i]))
			}
			return
		case name == "rm" && cmd.isConditional:
			for _, w := range rest {
				s.write(w, nil, false, runnerOf(cmd.words[:i]))
			}
			return
		}
	}
}

// outputFlag matches the flag of curl before the file that it writes.
var outputFlag = regexp.MustCompile(`^(?:-[fksLS]*o|--output)$`)

// inPlaceFlag matches the flags with which sed edits its files: -i, also after other letters, BSD's -I, and --in-place.
var inPlaceFlag = regexp.MustCompile(`^(?:-[Enrsuz]*[iI]|--in)`)

func isInPlaceFlag(w *document.Fragment) bool { return inPlaceFlag.Match(w.Text) }

// copiers are the commands that copy a file, in a shell or a Dockerfile.
var copiers = strings.Fields("cp mv scp rsync ln COPY ADD")

// copy records a copy of a file, which may be in a container or on another computer, as in NAME:PATH.
func (s *script) copy(before []*document.Fragment, command *document.Fragment, args []*document.Fragment) {
	remote := func(w *document.Fragment) bool { return bytes.IndexByte(w.Text, ':') > 0 }
	to := len(args) - 1
	if i := slices.IndexFunc(args, remote); i > 0 { // flags may follow
		to = i
	}
	var text *document.Fragment
	original, isOpen := "", false
	if to > 0 && !remote(args[to-1]) {
		original, text, isOpen = s.linesOf(args[to-1])
	}
	file, runner := args[to].String(), runnerOf(before)
	if host, inside, found := strings.Cut(file, ":"); found {
		if runner != "" { // its flags may stand anywhere
			runner = runnerOf(slices.Concat(before, args[:max(to-1, 0)], args[to+1:]))
		}
		runner += " " + host
		if name, _ := s.path(inside); text == nil && s.copies[name] != nil {
			s.write(&document.Fragment{Text: []byte(inside), From: args[to].From}, nil, false, runner)
		}
		if file = inside; text == nil {
			return // it may be found by its name
		}
	} else {
		if to > 0 && !strings.HasSuffix(file, "/") && s.isFolder(file) {
			file += "/"
		}
		several := to > 1 && strings.HasSuffix(file, "/") && !bytes.HasPrefix(args[to-2].Text, []byte("-"))
		if command.String() == "mv" || text == nil || several { // an unknown source may be a folder or a pattern
			s.shuffledAt = command.From
		}
	}
	folder := file // what the target is if the source is a folder
	if to > 0 && strings.HasSuffix(file, "/") {
		source := args[to-1].String()
		file += path.Base(source)
		if !strings.HasSuffix(source, "/") {
			folder = file
		}
	}
	if text == nil {
		folder, _ = s.path(folder)
		s.copiedAt[folder] = command.From
	}
	target := &document.Fragment{Text: []byte(file), From: args[to].From}
	isOnlyPassed, passedAs := isOpen && s.isOnlyPassed(original), s.onlyPassed[original]
	if isOpen { // the copy is an unknown file, to which the known lines are appended
		s.writeTo(target, nil, false, runner)
	}
	s.writeTo(target, text, isOpen, runner)
	if isOnlyPassed {
		name, _ := s.path(file)
		s.onlyPassed[name] = passedAs
	}
}

// write records the text that is written to a file. If it is appended to an unknown file, the file is open: it may
// have more lines. Runner is where the command writes it, if that is not where the command is run.
func (s *script) write(file, text *document.Fragment, appends bool, runner string) {
	name, own := s.path(file.String())
	defer func() { // what it appends to is looked up as it was before
		s.writtenAt[name], s.writes[name] = file.From, fileWrite{s.visitOf(name, own), s.guessed, s.guessedFile}
		s.recordCopy(name, s.runner+" "+runner)
	}()
	if s.cmd != nil && s.cmd.runsLater {
		s.filesWrittenLater[name] = true
	}
	s.changed = append(s.changed, name)
	s.accesses = append(s.accesses, &fileAccess{name: name, appends: appends, isOptional: s.isUnderCondition()})
	if !appends || text == nil {
		delete(s.onlyPassed, name)
	}

	if appends {
		known := s.linesBeforeAppend(file, name)
		s.changeByAppending(name, text)
		if known != nil && text != nil && !known.Joined {
			known = s.budget.take(known) // both texts are copied, so count them
		}
		text = s.budget.take(text)
		if text == nil && !s.isOutdated[name] {
			text = s.keep(known)
		} else if text != nil && known != nil {
			s.files[name] = document.Join(known, text)
			return
		}
	} else {
		s.change(slot{name, true})
		s.rewrites[name]++
		delete(s.isOutdated, name)
	}
	s.open[name] = appends
	base := path.Base(name)
	if s.files[name] == nil && text != nil && !slices.Contains(s.written[base], name) && len(s.written[base]) < maxSame {
		s.written[base] = append(s.written[base], name)
	}
	s.files[name] = text.Own()
}

// linesBeforeAppend returns the known lines of the file to which a command appends. Name is the path of the file.
func (s *script) linesBeforeAppend(file *document.Fragment, name string) *document.Fragment {
	found, known, isOpen := s.linesOf(file)
	if found != name && known != nil {
		s.open[found] = true // both paths may lead to one file
		delete(s.onlyPassed, found)
	}
	if isOpen {
		s.files[name], s.open[name] = known, true
	}
	return known
}

// mayAddTo records that the known files among some arguments may have more lines from now on. The command may
// also edit them, so no line is known of a file that is open for another reason, too.
func (s *script) mayAddTo(args []*document.Fragment) {
	for _, w := range args {
		if name := s.pathInArgument(w); s.files[name] != nil {
			if s.open[name] && !s.isOutdated[name] {
				s.files[name] = nil
			}
			s.open[name], s.isOutdated[name] = true, true
		}
	}
}

// pathInArgument returns the path of the file that an argument may name, also as in --out=FILE.
func (s *script) pathInArgument(w *document.Fragment) string {
	word := w.String()
	name, _ := s.path(word[strings.IndexByte(word, '=')+1:])
	return name
}

// isPartlyKnown reports whether some lines of a file are known, but it may have more.
func (s *script) isPartlyKnown(file string) bool {
	name, _ := s.path(file)
	if _, known := s.files[name]; !known && len(s.open) > 0 {
		name = s.elsewhere(name)
	}
	return s.open[name] && s.files[name] != nil
}
