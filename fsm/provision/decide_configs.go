package provision

import (
	"maps"
	"slices"

	"github.com/clusterlink-go/clusterlink/fsm/procedure"
	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/validate"
)

// kept returns the undeclared configs of a half that are to stay.
func (p *pass) kept(h *half) []string {
	if p.prunes {
		return nil
	}
	return h.undeclared()
}

// configure requests the changes of a half's configs. It adds a wait for each config that stays as it is.
func (p *pass) configure(h *half) {
	d, kept := h.whole, p.kept(h)
	if len(kept) > 0 {
		d = h.compare(true)
	}
	for _, name := range kept {
		advice := "declare that to keep it. A null value or pruning would reset it"
		if slices.ContainsFunc(h.whole.Fixed, isNamed(name)) {
			advice = "declare that, because it can't be reset"
		}
		p.lasting(h, "", CodeUndeclared, "%s is set to %s, but not declared; %s", name, h.shownValue(name), advice)
	}
	obstacles := slices.Concat(h.differenceWaits(d), h.spellingWaits())
	p.Waits = append(p.Waits, obstacles...)

	if w, staysOff := p.aclSyncWait(h); staysOff {
		p.Waits = append(p.Waits, w)
		isWithheld := func(c link.ConfigChange) bool { return isOfACLSync(c.Name) }
		d.Set, d.Hidden = slices.DeleteFunc(d.Set, isWithheld), slices.DeleteFunc(d.Hidden, isWithheld)
	}

	changes := d.Changes()
	for _, name := range h.unknownKeys() {
		if declared := h.Request.Lookup(name); declared != nil && declared.Null {
			changes = append(changes, link.DeleteConfig(name))
		}
	}
	p.noteDifference(h, changes)
	isFutile := p.notes.unshown[h.Cluster].accepted >= maxAccepted
	if isFutile {
		p.reportUnshown(h, changes)
	}

	isNew := func(c link.ConfigChange) bool {
		sent := p.notes.sent[nameOnCluster{h.Cluster, c.Name}]
		return sent.Operation != link.OperationSet || sent.Value.Reveal() != c.Value.Reveal()
	}
	hasNewHidden := slices.ContainsFunc(d.Hidden, isNew)
	if hasNewHidden {
		changes = slices.DeleteFunc(changes, func(c link.ConfigChange) bool { return slices.ContainsFunc(d.Hidden, isNamed(c.Name)) })
		changes = append(changes, d.Hidden...)
	}
	if hasNewHidden || len(changes) > 0 && !isFutile {
		key := requestKey{half: h, method: "PUT", path: h.api.LinkPath(h.Cluster) + "/configs:alter"}
		p.due = append(p.due, request{key, link.NewAlterConfigsRequest(changes...), changes})
	}

	hasDeclaredConfigs := len(obstacles) == 0 && len(d.WaitsFor) == 0 && len(changes) == 0
	keptAffectsTopics := slices.Contains(kept, prefixKey) || slices.Contains(kept, startKey)
	h.isConfigured = hasDeclaredConfigs && !keptAffectsTopics
}

func isNamed(name string) func(link.ConfigChange) bool {
	return func(c link.ConfigChange) bool { return c.Name == name }
}

// differenceWaits returns a wait for each config that can't get its declared value.
func (h *half) differenceWaits(d *validate.Difference) []procedure.Wait {
	waits := h.invalidWaits("", d.Invalid)
	for _, c := range d.Fixed {
		waits = append(waits, h.lasting("", CodeNeedsNewLink, "%s differs, and can't be changed", c.Name))
	}
	for _, name := range d.Unresolved {
		isPause := name == pausedKey && d.Paused
		isHarmless := isPause || slices.Contains(d.Unlisted, name)
		if !isHarmless && d.WaitsFor[name] == "" {
			waits = append(waits, h.lasting("", procedure.CodeInvalid,
				"%s is left as it is; validate.Create shows the config that is misspelt or ignored", name))
		}
	}
	if len(waits) > 0 {
		return waits
	}

	// A config that depends on another one needs its own wait only if the checks above have found none.
	for _, name := range slices.Sorted(maps.Keys(d.WaitsFor)) {
		if cause := d.WaitsFor[name]; d.WaitsFor[cause] == "" {
			waits = append(waits, h.lasting("", procedure.CodeInvalid,
				"%s is not sent, because it depends on %s, which the declaration seems to misspell", name, cause))
		}
	}
	return waits
}

// waitsOfNewHalf returns the waits that a valid request has for its configs, before or after the creation of its half. The
// latter are for configs that a server ignores, such as link.prefix.
func (h *half) waitsOfNewHalf() []procedure.Wait {
	if waits := h.spellingWaits(); len(waits) > 0 {
		return waits
	}
	h.configs = validate.ListConfigs(h.Request.Configs, h.Edition)
	d := h.compare(true)
	return h.differenceWaits(&validate.Difference{Unresolved: d.Unresolved, Unlisted: d.Unlisted, WaitsFor: d.WaitsFor})
}

// spellingWaits returns a wait for each declared config that probably means another one. A server accepts such a config, and
// ignores it.
func (h *half) spellingWaits() (waits []procedure.Wait) {
	for i := range h.Request.Configs {
		c := &h.Request.Configs[i]
		if _, isKnown := link.LookupKey(c.Name); isKnown || c.Null {
			continue
		}
		if meant, found := link.SuggestKey(c.Name); found && h.Request.Lookup(meant) == nil {
			waits = append(waits, h.lasting("", procedure.CodeInvalid, "%s is not a known config; rename it to %s, or declare that one too", c.Name, meant))
		}
	}
	return waits
}

func (h *half) isMisspelt() bool { return len(h.spellingWaits()) > 0 }
