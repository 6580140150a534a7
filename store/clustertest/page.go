package clustertest

import (
	"fmt"
	"html"
	"slices"
	"strings"
	"time"

	"github.com/clusterlink-go/clusterlink/fsm"
	"github.com/clusterlink-go/clusterlink/link"
)

// shade is the colour and the meaning of a status. The legend has the same order.
type shade struct{ status, color, meaning string }

var shades = []shade{
	{string(link.MirrorActive), "#2b9a5b", "copies from its source; a link that works"},
	{string(fsm.Regular), "#7f8b97", "an ordinary topic: accepts writes"},
	{string(link.MirrorStopped), "#0f6f82", "a former mirror: accepts writes"},
	{string(link.MirrorPaused), "#c98a04", "does not copy"},
	{string(link.MirrorLinkPaused), "#c98a04", "does not copy, like its link"},
	{string(link.MirrorPendingStopped), "#3a78d4", "copies the last records, then accepts writes"},
	{string(link.MirrorPendingSynchronize), "#6a8fe0", "catches up with its source, which accepts no writes any more"},
	{string(link.MirrorPendingMirror), "#6b5bd0", "waits to become a mirror: accepts no writes"},
	{string(link.MirrorPendingSetupForRestore), "#9156c9", "looks up the offsets to truncate to"},
	{string(link.MirrorPendingRestore), "#7a3fb4", "deletes records that its source lacks"},
	{string(link.MirrorSourceUnavailable), "#d9622b", "its source can't be reached"},
	{string(link.LinkUnavailable), "#d9622b", "the other cluster can't be reached"},
	{string(link.MirrorFailed), "#c22f2f", "failed for good"},
	{string(link.MirrorLinkFailed), "#c22f2f", "failed with its link"},
}

func shadeOf(status string) shade {
	if i := slices.IndexFunc(shades, func(s shade) bool { return s.status == status }); i >= 0 {
		return shades[i]
	}
	return shade{status, "#7f8b97", ""}
}

// lane is a cluster on the page.
type lane struct {
	id string
	// bars are its links and topics, links first; shows has the current status of each.
	bars  []string
	shows map[string]string
}

// page is the table that is being written. It has a line for each row of the trace. In each line,
// a cluster has a narrow cell for each link and topic, and a wide one for text.
type page struct {
	strings.Builder
	lanes []*lane
	used  map[string]bool
	// broken has the current cuts between clusters, and the clusters that are down.
	broken map[[2]string]bool
}

// HTML returns the trace as a complete web page: the clusters are side by side, and time runs
// down. Each link and topic is a coloured bar, each message an arrow. The page needs no other files.
func (t *Trace) HTML() string {
	p, rows, folded := page{used: map[string]bool{}, broken: map[[2]string]bool{}}, t.rows(), ""
	for _, id := range t.Clusters {
		p.lanes = append(p.lanes, &lane{id: id, shows: map[string]string{}})
	}
	for i := range t.Actions {
		a := &t.Actions[i]
		if at := slices.Index(t.Clusters, a.Cluster); at >= 0 && a.What == Becomes && !slices.Contains(p.lanes[at].bars, a.key()) {
			p.lanes[at].bars = append(p.lanes[at].bars, a.key())
		}
		if strings.Contains(a.Topic, " +") {
			folded = " “T +2” is topic T, with two more to which the same happened."
		}
	}
	p.WriteString("<thead><tr><th></th><th></th>")
	for i, l := range p.lanes {
		slices.SortStableFunc(l.bars, func(a, b string) int { return order(a) - order(b) })
		if i > 0 {
			p.WriteString("<th></th>")
		}
		fmt.Fprintf(&p, `<th class="lane" colspan="%d">%s</th>`, len(l.bars)+1, html.EscapeString(l.id))
	}
	p.WriteString("</tr></thead>\n")
	span := time.Duration(0)
	for i := range rows {
		since := ""
		if i == 0 || !rows[i].at.Equal(rows[i-1].at) {
			span = rows[i].at.Sub(rows[0].at)
			since = clock(span)
		}
		p.row(&rows[i], since)
	}
	lane, gap := p.widths()
	return fmt.Sprintf(pageFrame, lane, gap, len(p.lanes), len(rows), clock(span), folded, p.legend(), p.String())
}

// widths returns the least widths of a cluster's text and of the gap beside it, in pixels. They are
// narrower if there are many clusters, so that up to five fit on the screen of a laptop.
func (p *page) widths() (lane, gap int) {
	free := 976 // 1280 minus the margins, the time and the actions of clients
	for _, l := range p.lanes {
		free -= 16 * len(l.bars)
	}
	both := free / max(1, len(p.lanes))
	return min(max(both*3/5-16, 76), 220), min(max(both/3-16, 50), 110) // 16 is the padding of a cell
}

// wrapped returns words as HTML that may break where a name has a dot or an underscore.
func wrapped(words string) string {
	return strings.NewReplacer("_", "_<wbr/>", ".", ".<wbr/>").Replace(html.EscapeString(words))
}

// key returns the name of the bar of a topic or, if topic is empty, of a link.
func (a *Action) key() string {
	if a.Topic == "" {
		return "link " + a.Link
	}
	return a.Topic
}

// order puts links before topics.
func order(bar string) int {
	if strings.HasPrefix(bar, "link ") {
		return 0
	}
	return 1
}

// row writes a line. since is the time, if it differs from the time of the line before.
func (p *page) row(r *row, since string) {
	a := &r.action
	p.breaks(a)
	begins := ""
	if since != "" {
		begins = ` class="begins"`
	}
	fmt.Fprintf(p, `<tr%s><td class="soft time">%s</td><td class="asked">`, begins, since)
	if a.kind() == ofClient || a.kind() == ofTest && a.What != "" {
		p.asked(r)
	}
	p.WriteString("</td>")
	for i, l := range p.lanes {
		if i > 0 {
			p.between(r, i)
		}
		p.lane(l, r)
	}
	p.WriteString("</tr>\n")
}

// text writes words, with more as their tooltip.
func (p *page) text(class, words, more string) {
	fmt.Fprintf(p, `<span class="%s" title="%s">%s</span>`, class, html.EscapeString(more), wrapped(words))
}

// again returns the number of repetitions as text.
func (r *row) again(words string) string {
	if r.times > 1 {
		return fmt.Sprintf("%s ×%d", words, r.times)
	}
	return words
}

// asked writes an action of a client or of the test.
func (p *page) asked(r *row) {
	a, class := &r.action, ""
	if a.Error != "" {
		class = "bad"
	}
	words := r.again(a.title())
	switch {
	case a.kind() == ofTest && a.From != "":
		words = fmt.Sprintf("%s %s – %s", a.What, a.Cluster, a.From)
	case a.Cluster != "":
		words += " → " + a.Cluster
	}
	p.text(class, words, strings.TrimSpace(fmt.Sprint(a.Actor, " ", a)))
}

// breaks updates broken after an action of the test on the network or on a cluster.
func (p *page) breaks(a *Action) {
	ends := [2]string{min(a.Cluster, a.From), max(a.Cluster, a.From)} // the first is empty if the action concerns a single cluster
	switch a.What {
	case "cut", "cut one way", "refuse credentials", "crash":
		p.broken[ends] = true
	case "heal", "accept credentials", "restart":
		delete(p.broken, ends)
	case "mend":
		clear(p.broken)
	}
}

// at returns the index of a cluster, -1 if there is none.
func (p *page) at(cluster string) int {
	return slices.IndexFunc(p.lanes, func(l *lane) bool { return l.id == cluster })
}

// between writes the gap before cluster i.
func (p *page) between(r *row, i int) {
	spans := func(a, b int) bool { return min(a, b) >= 0 && min(a, b) < i && i <= max(a, b) }
	class := "gap"
	for ends := range p.broken {
		if spans(p.at(ends[0]), p.at(ends[1])) {
			class = "gap cut"
		}
	}
	fmt.Fprintf(p, `<td class="%s">`, class)
	if a := &r.action; a.From != "" && a.kind() != ofTest {
		if from, to := p.at(a.From), p.at(a.Cluster); spans(from, to) {
			p.sent(r, from < to)
		}
	}
	p.WriteString("</td>")
}

// sent writes a message from one cluster to another.
func (p *page) sent(r *row, right bool) {
	a, class := &r.action, "arrow"
	words := a.title()
	if a.kind() != ofPeers {
		class = "arrow soft"
		if a.Detail != "" {
			words = a.Detail
		}
	}
	if a.Error != "" {
		class = "arrow bad"
	}
	if words = r.again(words); right {
		words += " →"
	} else {
		words = "← " + words
	}
	p.text(class, words, a.String())
}

// lane writes the statuses of a cluster's links and topics, and their changes.
func (p *page) lane(l *lane, r *row) {
	changes := slices.DeleteFunc(slices.Clone(r.changes), func(c *Action) bool { return c.Cluster != l.id })
	for _, c := range changes {
		l.shows[c.key()] = c.Status
	}
	for _, key := range l.bars {
		status := l.shows[key]
		if status == "" || status == string(fsm.Absent) {
			p.WriteString(`<td class="bar"></td>`)
			continue
		}
		p.used[status] = true
		fmt.Fprintf(p, `<td class="bar" style="background-color:%s" title="%s: %s"></td>`, shadeOf(status).color, html.EscapeString(key), html.EscapeString(status))
	}
	class := "lane"
	if p.broken[[2]string{"", l.id}] {
		class = "lane cut"
	}
	fmt.Fprintf(p, `<td class="%s">`, class)
	for _, c := range changes {
		if c.Status == string(fsm.Absent) {
			p.text("soft", c.key()+" is gone", c.String())
			continue
		}
		s := shadeOf(c.Status)
		fmt.Fprintf(p, `<b style="background-color:%s" title="%s">%s</b> `, s.color, html.EscapeString(s.meaning), wrapped(c.key()+" "+c.Status))
	}
	if a := &r.action; a.Cluster == l.id {
		if a.Error != "" && a.kind() == ofClient {
			p.text("bad", "refused: "+a.Error, a.Error)
		}
		if words := cause(r); words != "" {
			p.text("soft", words, a.String())
		}
	}
	p.WriteString("</td>")
}

// cause writes the action of a cluster by itself, next to the changes that it caused.
func cause(r *row) string {
	if r.action.kind() != ofHost || r.action.From != "" {
		return ""
	}
	if len(r.changes) > 0 && r.action.What != string(fsm.Truncate) { // always show a loss of records
		return r.action.verb()
	}
	return r.actionText()
}

// legend explains the colours that are used.
func (p *page) legend() string {
	var b strings.Builder
	for _, s := range shades {
		if p.used[s.status] {
			fmt.Fprintf(&b, `<span><i style="background-color:%s"></i><b>%s</b> %s</span>`, s.color, s.status, html.EscapeString(s.meaning))
		}
	}
	return b.String()
}
