package letter

import (
	"cmp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// maxWheres is how many different sentences about where checks break are at the top of a letter. The others are in the rows of their checks.
const maxWheres = 3

// whereOf returns where the check of an event breaks; nil if that isn't known, or if the event says that the outage is over.
func whereOf(ev *events.Outage) *events.Where {
	if ev == nil || ev.Event != events.Opened || ev.Where == nil || line(ev.Where.Text) == "" {
		return nil
	}
	return ev.Where
}

// sayWhere puts a label before a sentence, which is in the present tense even if the outage is over. checks is empty if the sentence is
// about the whole letter.
func sayWhere(text, checks string, ended bool) fact {
	label := "Where it breaks"
	if ended {
		label = "Where it broke"
	}
	if checks != "" {
		label += " for " + checks
	}
	text = events.Cut(line(text), maxReason)
	if ended {
		return fact{label + ", as seen during the outage", `"` + text + `"`}
	}
	return fact{label, text}
}

// sentence returns a fact as running text.
func (f fact) sentence() string { return f.Name + ": " + f.Value }

// sameWhere is outages with one sentence.
type sameWhere struct {
	where *events.Where
	ended bool
	lines []*outageLine
}

// eachHost returns the words for the checks of a sentence that is about one host, but stands for several; else it is empty.
func (g *sameWhere) eachHost() string {
	if g.where.Shared == nil && slices.ContainsFunc(g.lines, func(x *outageLine) bool { return x.opened.Host != g.lines[0].opened.Host }) {
		return "each of them"
	}
	return ""
}

// groupWheres returns the outages by their sentences: first what is still down, and of that the largest group. While hosts fail one after
// the other, each sentence counts more of them. Those are one group, with the highest number.
func groupWheres(lines []*outageLine) (all []*sameWhere) {
	type key struct {
		text   string
		shared events.Shared
		ended  bool
	}
	by := map[key]*sameWhere{}
	for _, x := range lines {
		w := whereOf(x.opened)
		if w == nil {
			continue
		}
		k := key{text: w.Text, ended: x.closed != nil || !x.ended.IsZero()}
		if s := w.Shared; s != nil {
			k.text, k.shared = ownPart(w), events.Shared{Address: s.Address, Router: s.Router}
		}
		g := by[k]
		if g == nil {
			g = &sameWhere{where: w, ended: k.ended}
			by[k], all = g, append(all, g)
		}
		g.lines = append(g.lines, x)
		if w.Shared != nil && g.where.Shared != nil && w.Shared.Hosts > g.where.Shared.Hosts {
			g.where = w
		}
	}
	rank := map[bool]int{true: 1}
	slices.SortStableFunc(all, func(a, b *sameWhere) int { return cmp.Or(rank[a.ended]-rank[b.ended], len(b.lines)-len(a.lines)) })
	return all
}

// ownPart returns the text of a shared cause up to the number of its hosts.
func ownPart(w *events.Where) string {
	own, _, _ := strings.Cut(w.Text, " "+events.Count(w.Shared.Hosts, "host")+" ")
	return own
}

// wheresAndRows returns the sentences for the top of a letter about many outages, and its rows.
func wheresAndRows(lines []*outageLine, o Options) (top []fact, rows [][]string) {
	inRow := map[*outageLine]string{}
	for i, g := range groupWheres(lines) {
		var names []string
		for _, x := range latest(g.lines) {
			names = append(names, x.name)
		}
		switch {
		case len(g.lines) == len(lines):
			top = append(top, sayWhere(g.where.Text, g.eachHost(), g.ended))
		case i < maxWheres:
			top = append(top, sayWhere(g.where.Text, list(names), g.ended))
		default:
			for _, x := range g.lines {
				inRow[x] = sayWhere(cause.InZone(g.where.Text, o.zone()), "", g.ended).sentence()
			}
		}
	}
	for _, x := range lines {
		r := x.row(o)
		if where := inRow[x]; where != "" { // Before the output, which may be cut.
			r = slices.Insert(r, len(r)-1, where)
		}
		rows = append(rows, r)
	}
	return top, rows
}

// commonWhere returns where the checks break, if that is the same for all outages.
func commonWhere(lines []*outageLine) *events.Where {
	if all := groupWheres(lines); len(all) == 1 && len(all[0].lines) == len(lines) {
		return all[0].where
	}
	return nil
}
