package servertest

import (
	"iter"
	"slices"

	"github.com/clusterlink-go/clusterlink/link"
	"github.com/clusterlink-go/clusterlink/store"
)

// role is the kind of a half. The zero role is no half.
type role struct {
	mode    link.Mode
	inbound bool
	// spelling is for an OUTBOUND DESTINATION half, whose request need not have link.mode.
	spelling spelling
}

// spelling tells whether a request sets link.mode.
type spelling int

const (
	eitherSpelling spelling = iota
	withMode
	withoutMode
)

func (r role) String() string {
	if r.inbound {
		return "INBOUND " + string(r.mode)
	}
	return "OUTBOUND " + string(r.mode)
}

// shape is the kind of a link: the half with the mirror topics, and the other one.
type shape [2]role

func (s shape) String() string {
	if s[1] == (role{}) {
		return "a single " + s[0].String() + " half"
	}
	return "an " + s[0].String() + " half with an " + s[1].String() + " half"
}

var (
	outboundDestination   = role{mode: link.ModeDestination}
	outboundSource        = role{mode: link.ModeSource}
	outboundBidirectional = role{mode: link.ModeBidirectional}

	inboundDestination   = role{mode: link.ModeDestination, inbound: true}
	inboundBidirectional = role{mode: link.ModeBidirectional, inbound: true}
)

// kinds are the kinds of links that are drawn for a cluster. A kind that is repeated is drawn more often.
type kinds struct {
	// shapes are for the link that a sequence begins with.
	shapes []shape
	// plain is for a second link, and for the link with many mirror topics.
	plain shape
	// halves are for single creations, some of which get a SOURCE half instead, unless lacksSource is set.
	halves      []role
	lacksSource bool
	// dormant is for the link with logins and the table of keys.
	dormant role
}

// allKinds are for a system that has skipped no creation. Most are bidirectional, because only those have all verbs.
var allKinds = kinds{
	shapes: []shape{
		{outboundBidirectional, outboundBidirectional},
		{outboundBidirectional, outboundBidirectional},
		{outboundBidirectional, outboundBidirectional},
		{outboundBidirectional, outboundBidirectional},
		{inboundBidirectional, outboundBidirectional},
		{outboundBidirectional, inboundBidirectional},
		{outboundDestination},
		{inboundDestination, outboundSource},
	},
	plain:   shape{outboundDestination},
	halves:  []role{outboundBidirectional, inboundBidirectional, outboundBidirectional, outboundDestination, inboundDestination},
	dormant: outboundDestination,
}

// surveyed are the shapes that a survey tries. The first that a system has is its plain one.
var surveyed = []shape{
	{{mode: link.ModeDestination, spelling: withMode}},
	{{mode: link.ModeDestination, spelling: withoutMode}},
	{outboundBidirectional, outboundBidirectional},
	{inboundBidirectional, outboundBidirectional},
	{outboundBidirectional, inboundBidirectional},
	{inboundDestination, outboundSource},
	{outboundBidirectional}, // for a system that can't pair halves
}

// survey finds out which kinds of links a system has. The two clusters may differ.
type survey struct {
	// created has the shapes that a cluster could get, as the one with the mirror topics.
	created map[string][]shape
	// answered has the halves whose creation a cluster has not skipped.
	answered map[string][]role
}

// surveyKinds tries each shape on each cluster. From then on the drawer draws those that the system has.
func (d *drawer) surveyKinds(play func(script) error) error {
	d.survey = &survey{created: map[string][]shape{}, answered: map[string][]role{}}
	for _, home := range d.opts.Clusters {
		for _, s := range surveyed {
			if err := play(d.tryShape(home, s)); err != nil {
				return err
			}
		}
	}

	var homes []string
	for _, cluster := range d.opts.Clusters {
		d.kinds[cluster] = d.survey.kindsOf(cluster)
		if len(d.survey.created[cluster]) > 0 {
			homes = append(homes, cluster)
		}
	}
	if len(homes) > 0 {
		d.homes = homes
	}
	return nil
}

// tryShape returns a script that creates a link, and notes the result in the survey.
func (d *drawer) tryShape(home string, s shape) script {
	return func(m *model) iter.Seq[store.Call] {
		return func(yield func(store.Call) bool) {
			halves := d.plainHalves(thing{cluster: home, link: mainLink}, s, nil)
			for _, half := range halves {
				skipped := d.tally.skippedCreations()
				if !yield(half.call()) {
					return
				}

				answered := d.survey.answered[half.at.cluster]
				if d.tally.skippedCreations() == skipped && !slices.Contains(answered, half.role) {
					d.survey.answered[half.at.cluster] = append(answered, half.role)
				}
			}
			if len(m.links) == len(halves) {
				d.survey.created[home] = append(d.survey.created[home], s)
			}
		}
	}
}

// kindsOf returns what to draw for a cluster. Where the survey has found nothing, everything is still tried.
func (s *survey) kindsOf(cluster string) kinds {
	k := allKinds
	if created := s.created[cluster]; len(created) > 0 {
		k.plain, k.shapes = created[0], slices.Clone(created)
		if pair := (shape{outboundBidirectional, outboundBidirectional}); slices.Contains(created, pair) {
			k.shapes = slices.DeleteFunc(k.shapes, func(s shape) bool { return s == shape{outboundBidirectional} })
			k.shapes = append(k.shapes, pair, pair, pair) // as often as in allKinds
		}
	}

	if answered := s.answered[cluster]; len(answered) > 0 {
		k.halves, k.lacksSource = answered, !slices.Contains(answered, outboundSource)
		k.dormant = answered[0]
		if i := slices.IndexFunc(answered, func(r role) bool { return !r.inbound }); i >= 0 { // only such a half logs in
			k.dormant = answered[i]
		}
	}
	return k
}

// gaps returns a line for each shape that the system lacks. A nil survey has none.
func (s *survey) gaps() (lines []string) {
	if s == nil {
		return nil
	}

	has := map[string]bool{}
	for _, shapes := range s.created {
		for _, created := range shapes {
			has[created.String()] = true
		}
	}
	for _, wanted := range slices.Compact(slices.Clone(allKinds.shapes)) {
		if !has[wanted.String()] {
			lines = append(lines, "not compared: links of "+wanted.String())
		}
	}
	return lines
}
