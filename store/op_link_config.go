package store

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store/kv"
	"github.com/clusterlink-go/clusterlink/validate"
)

// LinkResult is the result of a request that creates or changes a link.
type LinkResult struct {
	// Link is the link after the request, or as it would be then.
	Link
	// Problems are all problems of the request. The slice belongs to the caller.
	Problems validate.Problems
}

// AlterLinkConfigs changes configs of a link, all or none. The last of several changes
// of one config counts. Some configs have an effect at once:
//
//   - cluster.link.paused pauses or resumes this half. All its mirror topics show it,
//     and none is written.
//   - Switching a feature off removes its filters, unless the same request sets them.
//   - The tasks of changed features are started or stopped.
//   - cluster.link.prefix names future mirror topics. No other link may have the
//     prefix, and the link must not be in use, as for [Cluster.DeleteLink] (inferred).
//
// Read-only keys such as link.prefix are ignored. The error is a [*validate.Error],
// with the problems also in the result, or matches ErrUnauthorized, ErrLinkNotFound,
// ErrPrefixExists, ErrLinkInUse or [kv.ErrTooLarge].
func (c *Cluster) AlterLinkConfigs(ctx context.Context, linkName string, req *link.AlterConfigsRequest, opts *WriteOptions) (LinkResult, error) {
	if req == nil {
		req = &link.AlterConfigsRequest{}
	}
	o := valueOrZero(opts)
	o.ValidateOnly = o.ValidateOnly || req.ValidateOnly
	return c.alterConfigs(ctx, link.OpAlterConfigs, linkName, &o, req.Changes, func(cur *validate.Current, v *validate.Options) validate.Problems {
		shown := *req
		shown.Changes = slices.Clone(req.Changes)
		for i := range shown.Changes {
			shown.Changes[i].Name = shownName(req.Changes[i].Name)
		}
		return validate.Alter(cur, &shown, v)
	})
}

func (c *Cluster) updateLinkConfig(ctx context.Context, linkName string, change link.ConfigChange) (LinkResult, error) {
	change.Operation = link.OperationSet
	return c.alterConfigs(ctx, link.OpAlterConfig, linkName, nil, []link.ConfigChange{change}, func(cur *validate.Current, v *validate.Options) validate.Problems {
		return validate.Update(cur, change, v)
	})
}

func (c *Cluster) resetLinkConfig(ctx context.Context, linkName, config string) (LinkResult, error) {
	return c.alterConfigs(ctx, link.OpResetConfig, linkName, nil, []link.ConfigChange{link.DeleteConfig(config)}, func(cur *validate.Current, v *validate.Options) validate.Problems {
		return validate.Reset(cur, shownName(config), v)
	})
}

func (c *Cluster) alterConfigs(ctx context.Context, op link.Operation, linkName string, opts *WriteOptions, changes []link.ConfigChange, check func(*validate.Current, *validate.Options) validate.Problems) (result LinkResult, err error) {
	err = c.operation(ctx, op, linkName, "", func(ctx context.Context) (err error) {
		result.Link, err = c.changeLink(ctx, linkName, fsm.EventConfigChange, opts, func(r *linkRecord) error {
			before := *r
			opened, err := c.openConfigs(ctx, r) // the check needs the secrets in plain text
			if err != nil {
				return err
			}
			r.Configs = opened
			options := c.validateOptions()
			result.Problems = check(r.current(), options)
			if err := result.Problems.Err(); err != nil {
				options.Literal = false
				after := Link{Configs: applyChanges(opened, changes)}
				if !literalPrefix(after.Value(prefixKey)) && check(r.current(), options).Valid() {
					return badRequest(textInvalidValue, prefixKey) // as in CreateLink
				}
				return err
			}
			if err := checkOperations(changes); err != nil {
				return err
			}

			r.Configs = applyChanges(opened, changes)
			if err := cmp.Or(checkConfigSize(r.Configs, maxLinkConfigs), c.applyConfigs(&before, r)); err != nil {
				return err
			}
			if slices.EqualFunc(opened, r.Configs, sameConfig) {
				r.Configs = before.Configs // still sealed
			}
			return nil
		})
		return err
	})
	return result, err
}

// checkOperations rejects null, operations other than SET and DELETE, whose effect is
// undocumented, and configs that can't be stored.
func checkOperations(changes []link.ConfigChange) error {
	for i := range changes {
		ch := &changes[i]
		at := link.ChangesPointer.Index(cmp.Or(ch.Place, i+1) - 1)
		is := func(o link.ConfigOperation) bool { return strings.EqualFold(string(ch.Operation), string(o)) }
		if is(link.OperationDelete) {
			continue
		}
		if err := checkRequested(newConfig(ch.Name, ch.Value, ch.Null, i)); err != nil {
			return err
		}
		switch {
		case ch.Operation != "" && !is(link.OperationSet):
			return badMember(at.Append("operation"), "The operation of config '%s' is %q; it must be SET or DELETE.", ch.Name, string(ch.Operation))
		case ch.Null:
			return badMember(at.Append("value"), "Config '%s' is set to null; to bring its default back write operation DELETE.", ch.Name)
		}
	}
	return nil
}

// applyChanges returns the configs after the changes. A config keeps the place of its first entry, unless it was
// deleted meanwhile.
func applyChanges(configs []link.Config, changes []link.ConfigChange) []link.Config {
	entries := slices.Clone(configs)
	places := map[string][]int{} // of the entries of each name, also as it is shown
	for i := range entries {
		name := entries[i].Name
		places[name] = append(places[name], i)
		if shown := shownName(name); shown != name {
			places[shown] = append(places[shown], i)
		}
	}

	dropped, set := map[int]bool{}, map[string]bool{}
	drop := func(name string) {
		for _, i := range places[name] {
			dropped[i] = true
		}
		delete(places, name)
	}
	for _, ch := range changes {
		if isReadOnly(ch.Name) {
			continue
		}
		earlier := places[ch.Name]
		drop(ch.Name)
		set[ch.Name] = !strings.EqualFold(string(ch.Operation), string(link.OperationDelete))
		if !set[ch.Name] {
			continue
		}

		place := len(entries)
		if len(earlier) > 0 {
			place = earlier[0]
		} else {
			entries = append(entries, link.Config{})
		}
		entries[place] = newConfig(ch.Name, ch.Value, ch.Null, 0)
		places[ch.Name] = []int{place}
		delete(dropped, place)
	}

	before := Link{Configs: configs}
	for _, name := range link.TaskNames() {
		f := featureOf(name)
		enabled := places[f.enable]
		staysOn := len(enabled) > 0 && strings.EqualFold(strings.TrimSpace(entries[enabled[len(enabled)-1]].Value.Reveal()), "true")
		if before.isTrue(f.enable) && !staysOn && !set[f.filters] {
			drop(f.filters)
		}
	}

	after := entries[:0]
	for i, config := range entries {
		if !dropped[i] {
			config.Index = len(after)
			after = append(after, config)
		}
	}
	return after
}

// setConfig puts entry in the place of the first entry with its name, and removes the others.
func setConfig(configs []link.Config, entry link.Config) []link.Config {
	same := func(c link.Config) bool { return c.Name == entry.Name || shownName(c.Name) == entry.Name }
	first := slices.IndexFunc(configs, same)
	if first < 0 {
		return append(configs, entry)
	}
	return slices.Insert(slices.DeleteFunc(configs, same), first, entry)
}

// applyConfigs updates the prefix, the tasks and the state of r from its configs.
func (c *Cluster) applyConfigs(before, r *linkRecord) error {
	config := fsm.HalfConfigOf(r.Configs)
	r.Prefix = config.Prefix
	if !literalPrefix(r.Prefix) {
		return badRequest(textInvalidValue, prefixKey)
	}
	r.Tasks = alterTasks(before, r)
	events := []fsm.Event{fsm.EventConfigChange}
	if config.Paused != r.State.Paused {
		events = append(events, pausing(config.Paused))
	}
	for _, name := range events {
		next, verdict := r.next(fsm.LinkEvent{Name: name, At: c.now()}, fsm.LinkObservation{})
		if err := verdict.Err(fsm.Link(), name); err != nil {
			return err
		}
		r.State = next
	}
	return nil
}

func (c *Cluster) movePrefix(ctx context.Context, before, r *linkRecord, t *kv.Txn) error {
	live, err := c.hasLive(ctx, before, t)
	switch {
	case err != nil:
		return err
	case live:
		refusal := refuse(ErrLinkInUse, "The prefix of cluster link '%s' can't be changed while it has mirror topics that are not stopped.", r.Name)
		refusal.Status, refusal.Code = 400, codeInvalid
		return refusal
	}
	if r.Prefix != "" {
		key := c.key(keyPrefix, r.Prefix)
		if err := c.requireAbsent(ctx, t, key, prefixExists); err != nil {
			return err
		}
		t.Ops = append(t.Ops, kv.Op{Key: key, Value: []byte(r.ID.String())})
	}
	if before.Prefix != "" {
		t.Ops = append(t.Ops, kv.Op{Key: c.key(keyPrefix, before.Prefix), Delete: true})
	}
	return nil
}

// allKeys are the keys of package link. They must not be modified.
var allKeys = link.Keys()

func (c *Cluster) configNames(r *linkRecord) []string {
	product := c.opts.Edition.Product
	var names []string
	for i := range allKeys {
		k := &allKeys[i]
		if k.ListedCloud && product != link.Platform || k.ListedPlatform && product != link.Cloud {
			names = append(names, k.Name)
		}
	}
	for i := range r.Configs {
		names = append(names, shownName(r.Configs[i].Name))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (c *Cluster) configData(r *linkRecord, name string) link.LinkConfigData {
	name = shownName(name)
	d := link.LinkConfigData{
		Metadata:  link.Metadata{Self: c.self("links", r.Name, "configs", name)},
		ClusterID: c.id, LinkName: r.Name, Name: name,
		Source: link.SourceDefault, IsDefault: true,
		OldNames: c.opts.Edition.Product == link.Platform,
	}
	k, known := link.LookupKey(name)
	d.IsReadOnly = isReadOnly(name) || known && k.ReadOnlyCloud && c.opts.Edition.Product == link.Cloud
	set := findConfig(r.Configs, name)
	switch {
	case set != nil && !isReadOnly(name):
		d.Source, d.IsDefault = link.SourceDynamicClusterLink, false
		if value := set.Value.Reveal(); !set.Null && !isSealed(value) {
			d.Value = new(value)
		}
	case name == derivedPrefix && r.Prefix != "":
		d.Value = new(r.Prefix)
	case known && k.HasDefault:
		d.Value = new(k.Default)
	}
	if d.IsSensitive = secret(name); d.IsSensitive { // servers also treat unknown keys as sensitive (CPCAP)
		d.Value = nil
	}
	return d
}

// derivedPrefix is a read-only key that shows cluster.link.prefix (KCP link_configs.go:8-11).
const derivedPrefix = "link.prefix"

// isReadOnly reports whether a key is read-only, so that a value for it is ignored.
func isReadOnly(name string) bool {
	k, known := link.LookupKey(name)
	return name == derivedPrefix || known && k.Category == link.CategoryPseudo
}
