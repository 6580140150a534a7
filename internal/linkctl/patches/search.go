package patches

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"unicode/utf8"

	"github.com/clusterlink-go/clusterlink/internal/lib/plain"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/document"
)

// Limits of the search. Beyond them, it is incomplete.
const (
	maxFiles     = 200_000
	maxFileBytes = 64 << 20
)

// search is the state of [Find].
type search struct {
	*Index
	repository fs.FS
	// patchFiles and components have the results of [search.readPatch] and [search.patchedByComponent], by path.
	patchFiles map[string]patch
	components map[string]names
	// templates has the path of each file by its [renderedName].
	templates map[string]string
	// deployments has the parsed ones by name, and all of them under wildcard. Edits has the patches of deployments.
	deployments map[string]*deploymentGroup
	edits       []edit
	// gaps has an error for each file or folder that was not searched.
	gaps []error
}

// Find reads the YAML and JSON files of a repository, except in folders with one of the skipped names. If the search is
// incomplete, Find returns an error together with the index of what it has found.
func Find(repository fs.FS, skipped []string) (*Index, error) {
	s := &search{
		Index:      &Index{includers: map[string][]*includer{}, patched: names{}, symlinks: symlinks{}, patchersOfAll: map[string]string{}},
		repository: repository, patchFiles: map[string]patch{}, components: map[string]names{},
		templates: map[string]string{}, deployments: map[string]*deploymentGroup{},
	}
	files, err := s.list(skipped)
	if err != nil {
		s.gaps = slices.Insert(s.gaps, 0, err)
	}

	for _, name := range slices.Sorted(maps.Keys(s.symlinks)) { // for a deployment of the folder that has the link
		s.add(&includer{result: name}, name, path.Join(name, wildcard))
	}
	for _, file := range files {
		s.addFile(file)
	}
	for _, e := range s.edits {
		s.addEdit(e)
	}

	if len(s.gaps) > 1 {
		return s.Index, fmt.Errorf("%w (and %d more)", s.gaps[0], len(s.gaps)-1)
	}
	return s.Index, cmp.Or(s.gaps...)
}

// list returns the files that may have patches, and records the symbolic links and templates.
func (s *search) list(skipped []string) (files []string, err error) {
	count := 0
	err = fs.WalkDir(s.repository, ".", func(name string, entry fs.DirEntry, err error) error {
		count++
		switch {
		case err != nil:
			s.gaps = append(s.gaps, err)
			return nil
		case count > maxFiles:
			return fmt.Errorf("the folder has more than %d files", maxFiles)
		case entry.IsDir() && slices.Contains(skipped, entry.Name()):
			return fs.SkipDir
		case entry.Type() == fs.ModeSymlink:
			s.addSymlink(name)
		}

		if documentName.MatchString(entry.Name()) || hasKustomizationName(name) {
			files = append(files, name)
			s.templates[renderedName(name)] = name
		}
		return nil
	})
	return files, err
}

func (s *search) addSymlink(name string) {
	target, err := fs.ReadLink(s.repository, name)
	if err != nil {
		s.gaps = append(s.gaps, err)
		return
	}
	s.symlinks[name] = join(path.Dir(name), target)
}

// addFile adds the includers in a file.
func (s *search) addFile(file string) {
	text, err := readText(s.repository, file)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return
	case err != nil:
		s.gaps = append(s.gaps, err)
		if hasKustomizationName(file) {
			s.addUnread(file, path.Join(path.Dir(file), wildcard))
		}
		return
	}

	if MayOverlayLinks(text) { // only the arguments of ytt show for which files
		s.addUnread(file, path.Join(path.Dir(file), wildcard))
		if contains(text, linkKind) {
			s.addUnread(file, wildcard)
		}
	}
	if !hasKustomizationName(file) && !contains(text, "kustomize") && !contains(text, argoWord) && !mayTargetLinks(text) {
		return
	}

	aliased, isForKustomize := 0, isKustomization(text, hasKustomizationName(file))
	for _, part := range document.SplitYAML(text) {
		switch {
		case isKustomization(part.Text, isForKustomize):
			s.addKustomization(parseTemplate(file, part.Text, &aliased))
		case mayBeDeployment(part.Text) || mayTargetLinks(part.Text):
			s.addDeployments(parseTemplate(file, part.Text, &aliased))
		}
	}
}

// addUnread records that a file may change every link in the paths.
func (s *search) addUnread(file string, paths ...string) {
	s.add(&includer{file: file, patched: names{wildcard: true}}, paths...)
}

// readText returns the text of a file in UTF-8. Anything but a regular file counts as missing, because reading it
// could block.
func readText(folder fs.FS, file string) ([]byte, error) {
	switch info, err := fs.Stat(folder, file); {
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular():
		return nil, fs.ErrNotExist
	case info.Size() > maxFileBytes:
		return nil, fmt.Errorf("%s has more than %d MiB", file, maxFileBytes>>20)
	}

	data, err := fs.ReadFile(folder, file)
	if err != nil {
		return nil, err
	}
	text := bytes.TrimPrefix(plain.UTF8(data), []byte(plain.Mark))
	if !utf8.Valid(text) {
		text = plain.Latin1(text)
	}
	return text, nil
}

func (s *search) exists(name string) bool {
	_, err := fs.Stat(s.repository, name)
	return err == nil
}

func contains(text []byte, word string) bool { return bytes.Contains(text, []byte(word)) }
