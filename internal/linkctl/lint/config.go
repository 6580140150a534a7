package lint

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint/files"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/plaintext"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// ConfigName is the name of configuration files. A definition uses the nearest one, from its
// own directory up to the root of its repository.
const ConfigName = ".linkctl.yaml"

// Settings are the settings for definitions in a configuration file.
type Settings struct {
	Edition      link.Edition
	LocalCluster string
	// Rules sets the severity of a rule's problems; off suppresses them.
	Rules map[link.Code]validate.Severity
}

const severityOff validate.Severity = "off"

// pathSettings are settings for the files that a pattern matches.
type pathSettings struct {
	Settings
	patterns []*regexp.Regexp
}

// config is a configuration file.
type config struct {
	Settings
	// Files has more settings for some files. Later entries override earlier ones.
	Files []pathSettings
	// dir is its directory, name the path for messages.
	dir, name string
	err       error
}

// add adds more specific settings.
func (s *Settings) add(more *Settings) {
	s.Edition = cmp.Or(more.Edition, s.Edition)
	s.LocalCluster = cmp.Or(more.LocalCluster, s.LocalCluster)
	if len(more.Rules) > 0 {
		rules := map[link.Code]validate.Severity{}
		maps.Copy(rules, s.Rules)
		maps.Copy(rules, more.Rules)
		s.Rules = rules
	}
}

// configs maps directories to their configuration files; nil if a directory has none.
type configs map[string]*config

// of returns the settings for a file; for standard input, those of the working directory.
// If a configuration file can't be read, the first call that needs it also returns a
// definition with the error.
func (c configs) of(file string) (Settings, *Definition) {
	if file == StdinName {
		file = "."
	}
	abs, err := filepath.Abs(file)
	if err != nil {
		return Settings{}, nil // the working directory was deleted
	}
	found := c.above(filepath.Dir(abs))
	if file == "." {
		found = c.above(abs)
	}
	if found == nil {
		return Settings{}, nil
	}
	all := found.Settings
	rel, _ := filepath.Rel(found.dir, abs) // abs is below it
	for i := range found.Files {
		if f := &found.Files[i]; matchesPath(f.patterns, filepath.ToSlash(rel)) {
			all.add(&f.Settings)
		}
	}
	if found.err == nil {
		return all, nil
	}
	bad := NewUnreadable(found.name, found.err)
	found.err = nil
	return all, bad
}

// matchesPath reports whether a pattern matches the path or a directory that it is in.
func matchesPath(patterns []*regexp.Regexp, name string) bool {
	for i := range len(name) + 1 {
		if (i == len(name) || name[i] == '/') && slices.ContainsFunc(patterns, func(p *regexp.Regexp) bool { return p.MatchString(name[:i]) }) {
			return true
		}
	}
	return false
}

// above returns the nearest configuration file in a directory or above it.
func (c configs) above(dir string) *config {
	if found, ok := c[dir]; ok {
		return found
	}
	found := readConfig(dir)
	if found == nil && filepath.Dir(dir) != dir {
		if _, err := os.Stat(filepath.Join(dir, ".git")); err != nil {
			found = c.above(filepath.Dir(dir))
		}
	}
	c[dir] = found
	return found
}

// readConfig returns the configuration file of a directory, nil if there is none.
func readConfig(dir string) *config {
	c := &config{dir: dir, name: filepath.Join(dir, ConfigName)}
	f, err := os.Open(c.name)
	if errors.Is(err, os.ErrNotExist) { // many people write .yml
		c.name = filepath.Join(dir, strings.Replace(ConfigName, "yaml", "yml", 1))
		f, err = os.Open(c.name)
	}
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if wd, err := os.Getwd(); err == nil {
		if rel, err := filepath.Rel(wd, c.name); err == nil && !strings.HasPrefix(rel, "..") {
			c.name = rel
		}
	}
	var data []byte
	if err == nil {
		data, err = io.ReadAll(io.LimitReader(f, link.MaxBytes+1))
		_ = f.Close()
	}
	switch {
	case err != nil:
		c.err = files.Reason(err)
	case len(data) > link.MaxBytes:
		c.err = fmt.Errorf("it has more than %d bytes", link.MaxBytes)
	default:
		r := configReader{text: plaintext.WithLost(plaintext.Decode(data))}
		r.read(c)
		c.err = r.err
	}
	return c
}

// PathPattern reads a pattern for paths, in the syntax of .gitignore. It returns nil if the
// pattern is invalid.
func PathPattern(text string) *regexp.Regexp {
	if text == "" {
		return nil
	}
	return files.Glob(strings.TrimSuffix(text, "/"))
}
