package cli

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/plain"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/lint/files"
	"github.com/clusterlink-go/clusterlink/internal/linkctl/listing"
	"github.com/clusterlink-go/clusterlink/link"
)

// smallestListingLimit is the limit for YAML. A larger file that is skipped may be a listing, so a message names it.
const smallestListingLimit = 4 << 20

// listings reads files that describe one cluster. In a directory, it skips files that are no listings.
func (e *env) listings(names []string) (*listing.Listing, error) {
	all, halves := &listing.Listing{}, map[string]listedHalf{}
	var fileOf []string // of each config
	for _, name := range names {
		found := []files.File{{Name: name}}
		if name != lint.StdinName {
			found = files.Find(name, nil)
		}
		read := 0
		for _, f := range found {
			if f.Dir != "" && (f.Passed != "" || filepath.Dir(f.Name) != filepath.Clean(name)) {
				continue // a directory below may be about another cluster
			}
			data, err := e.readOne(f.Name)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", f.Name, err)
			}
			if err := addListing(all, halves, f.Name, data); err == nil {
				read++
				for len(fileOf) < len(all.Configs) {
					fileOf = append(fileOf, f.Name)
				}
			} else if f.Dir == "" || errors.Is(err, errOtherCluster) || errors.Is(err, listing.ErrEncoding) && mentionsLinks(data) {
				return nil, fmt.Errorf("%s: %w", f.Name, err)
			} else if len(data) > smallestListingLimit {
				fmt.Fprintf(e.errs, "linkctl: %q is skipped: %v\n", f.Name, err)
			}
		}
		if read == 0 {
			return nil, fmt.Errorf("%s: no file in the directory lists links or mirror topics", name)
		}
	}
	for i := range all.Configs { // the confluent command does not name the link of its configs, but their file may
		name := strings.TrimSuffix(filepath.Base(fileOf[i]), filepath.Ext(fileOf[i]))
		if _, listed := halves[name]; listed && all.Configs[i].LinkName == "" {
			all.Configs[i].LinkName = name
		}
	}
	return all, nil
}

// mentionsLinks reports whether a file may be a listing, in UTF-8 or UTF-16.
func mentionsLinks(data []byte) bool {
	words := bytes.ToLower(bytes.ReplaceAll(data, []byte{0}, nil))
	return bytes.Contains(words, []byte("link")) || bytes.Contains(words, []byte("mirror"))
}

var errOtherCluster = errors.New("the listings are of two clusters; name only the files of one")

// listedHalf has the ids that the listings so far have for the name of a link. Each may be empty.
type listedHalf struct{ id, otherCluster string }

// addListing adds a file to a listing. It rejects a file that has the name of a link with other ids than in halves: that
// is the other half of the link, or a link of another cluster.
func addListing(all *listing.Listing, halves map[string]listedHalf, file string, data []byte) error {
	before := *all
	if err := all.Add(data); err != nil {
		var one listing.Listing
		switch {
		case one.Add(data) == nil && one.LocalCluster != before.LocalCluster:
			return fmt.Errorf("%w: it is of cluster %s, and another of %s", errOtherCluster, one.LocalCluster, before.LocalCluster)
		case errors.Is(err, listing.ErrEncoding):
			return err
		case definesLink(file, data):
			return errors.New("these are link definitions, not a listing of existing links; pass them with --wanted (doctor) or --to (plan)")
		}
		return errors.New(plain.Message(err))
	}
	for i := len(before.Links); i < len(all.Links); i++ {
		d := &all.Links[i]
		known, other, id := halves[d.LinkName], cmp.Or(d.RemoteClusterID, d.SourceClusterID, d.DestinationClusterID), linkIDOf(d)
		differs := func(a, b string) bool { return d.LinkName != "" && a != "" && b != "" && a != b }
		switch {
		case differs(other, known.otherCluster):
			return fmt.Errorf("%w: here link %s leads to %s, and in another to %s", errOtherCluster, d.LinkName, other, known.otherCluster)
		case differs(id, known.id):
			return fmt.Errorf("%w: link %s is listed with the ids %s and %s; if it was created again, remove the older listing", errOtherCluster, d.LinkName, known.id, id)
		}
		halves[d.LinkName] = listedHalf{cmp.Or(id, known.id), cmp.Or(other, known.otherCluster)}
	}
	return nil
}

// linkIDOf returns the id of a listed link as Kafka spells it, or "" if it has none. Older tools print a UUID instead.
func linkIDOf(d *link.LinkData) string {
	spelled := cmp.Or(d.ClusterLinkID, d.LinkID)
	if uuid, err := hex.DecodeString(strings.ReplaceAll(spelled, "-", "")); err == nil && len(uuid) == len(link.ID{}) {
		spelled = link.ID(uuid).String()
	}
	if _, err := link.ParseID(spelled); err != nil {
		return ""
	}
	return spelled
}
