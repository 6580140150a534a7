package boltstore_test

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"log"
	"os"
	"path/filepath"

	"github.com/clusterlink-go/clusterlink/store/boltstore"
)

// format is a command of its own, which an operator runs once.
func format(logDir, linksFile string) error {
	if _, err := os.Stat(linksFile); !errors.Is(err, fs.ErrNotExist) {
		return cmp.Or(err, fs.ErrExist)
	}
	if err := os.Mkdir(logDir, 0o700); err != nil { // fails if it exists
		return err
	}
	links, err := boltstore.Open(linksFile, nil)
	if err != nil {
		return err
	}
	return links.Close()
}

// openFormatted begins every start.
func openFormatted(logDir, linksFile string) (*boltstore.Store, error) {
	for _, path := range []string{logDir, linksFile} {
		if _, err := os.Stat(path); err != nil {
			return nil, fmt.Errorf("mount the volume, or format a new server: %w", err)
		}
	}
	return boltstore.Open(linksFile, nil)
}

// Open creates a missing file, and with an empty store, mirror topics accept producers. So a server tells its first start
// from a missing volume: a separate step creates its log and its store, and a start refuses to run without both.
func Example_firstStart() {
	volume, err := os.MkdirTemp("", "volume-")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(volume)
	logDir, linksFile := filepath.Join(volume, "log"), filepath.Join(volume, "links.db")
	starts := func() bool {
		links, err := openFormatted(logDir, linksFile)
		return err == nil && links.Close() == nil
	}
	formats := func() bool { return format(logDir, linksFile) == nil }

	fmt.Println("empty volume: starts", starts(), "formats", formats())
	fmt.Println("formatted: starts", starts(), "formats", formats())
	for _, path := range []string{logDir, linksFile} {
		if err := os.Rename(path, path+".away"); err != nil {
			log.Fatal(err)
		}
		fmt.Printf("without %s: starts %t formats %t\n", filepath.Base(path), starts(), formats())
		if err := os.Rename(path+".away", path); err != nil {
			log.Fatal(err)
		}
	}
	// Output:
	// empty volume: starts false formats true
	// formatted: starts true formats false
	// without log: starts false formats false
	// without links.db: starts false formats false
}
