package letter

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/standing"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of a letter about many outages.
const (
	maxReferences = 100 // openings that References lists
	maxFirstLine  = 160 // bytes of a plugin's output
)

// Item is a notice of an outage in a letter about many.
type Item struct {
	events.Notice
	Attempt int       // as in Options, of this notice
	Failure string    // likewise
	Closed  time.Time // likewise
	Removed bool      // likewise
	Warned  Warned    // likewise

	Acknowledged *events.Remark // set if the outage is acknowledged at the moment of sending
	Correction   bool           // the notice repeats the current state, because an outdated message may have arrived after the newer one
	Incident     string         // key of the incident or siren at a service; empty: the outage's id
	Closes       []string       // further keys that the item ends, if it ends something: those that an earlier release has used, or a node without a majority
}

// Warned is a warning that lasted when its check went down.
type Warned struct {
	Since  time.Time
	Output string // the last one of a node
}

// WriteGroup writes one letter for several notices to one recipient. Each outage has its own line, which begins with its check;
// an outage that was opened and closed has one line for both. The Message-ID depends only on the notices' ids, in any order.
// References lists the Message-IDs that the openings would have as letters of their own. The closing mail of an outage replies
// to that Message-ID, so mail programs show it in the same thread. Attempt, Failure and Closed of Options are ignored.
func WriteGroup(items []Item, o Options) Letter {
	items = current(items)
	o.acknowledged, o.correction = items[0].Acknowledged, slices.ContainsFunc(items, func(i Item) bool { return i.Correction })
	if len(items) == 1 {
		o.Attempt, o.Failure, o.Closed, o.Removed, o.Warned = items[0].Attempt, items[0].Failure, items[0].Closed, items[0].Removed, items[0].Warned
		return Write(items[0].Notice, o)
	}
	items = o.shorten(items)
	if isWholeOutage(items) {
		return writeEnded(items[0], items[1], o)
	}
	back := ""
	if o.Uncommitted != "" {
		back = " (" + o.notCommitted() + ")"
	}
	ids, notices := make([]string, 0, len(items)), make([]events.Notice, 0, len(items))
	for _, i := range items {
		ids, notices = append(ids, i.ID), append(notices, i.Notice)
	}
	slices.Sort(ids)
	sum := sha256.Sum256([]byte(strings.Join(ids, "\n")))
	l := blank(hex.EncodeToString(sum[:16]), items[0].Recipient, o)
	lines := linesOf(items)
	for _, x := range lines {
		l.Extra = append(l.Extra, Header{headerCheck, line(x.check)})
		id := messageID(events.NoticeID(x.outage, events.Opened, items[0].Recipient))
		if len(l.References) < maxReferences {
			l.References = append(l.References, id)
		}
	}
	title, news := groupTitle(lines, back), groupNews(lines)
	if o.correction && len(l.References) > 0 {
		l.InReplyTo = l.References[0]
	}
	if h := o.Host; h != nil {
		title, news = h.title(lines, back), h.news(lines)
		l.InReplyTo = h.threadOf(lines, items[0].Recipient)
		if !slices.Contains(l.References, l.InReplyTo) {
			l.References = append(l.References, l.InReplyTo)
		}
	}
	if o.Detail == Bare {
		var news []string
		for _, x := range lines {
			news = append(news, x.state()+" "+x.check)
		}
		return l.bare(groupTitle(lines, ""), news...)
	}
	s := sheet{
		Title: title, tone: toneOfAll(lines), Heading: "Each outage, with the output of a node that reports DOWN:",
		Sentences: []string{news},
		Asides:    slices.Concat(corrects(o), o.because(notices...), uncommitted(o), cutShort(o), instead(notices...), lateGroup(items, o), o.stillDown()),
		Notes:     append(notes(items), alertNotes(lines)...),
		Page:      pageOfAll(o.Page, lines),
		Commands:  []string{"dmonitor status", "dmonitor outages"},
		Foot:      "dmonitor; notifications that come within seconds are sent in one " + o.message(),
	}
	if slices.ContainsFunc(lines, func(x *outageLine) bool { return x.alert }) {
		s.Heading = "Each outage, and who reports it:"
	} else if o.Lone && !o.HasProber {
		s.Heading = "Each outage, with its reason:"
	}
	s.Ask, s.Answers, s.forAll = answers(lines, o)
	hers := o.hers(lines)
	if o.Host != nil && len(hers) == len(lines) && o.Host.ack(lines) != "" {
		s.Commands = append(s.Commands, o.Host.ack(lines))
	}
	s.Wheres, s.Rows = wheresAndRows(lines, o)
	s.Wheres = append(o.extent(), s.Wheres...)
	o.inZone(s.Sentences, s.Wheres)
	o.inZone(s.Asides)
	for _, x := range hers {
		if x.state() == stillDown && x.acknowledged == nil && ackCommand(*x.opened) != "" && len(s.Commands) == 2 { // One is enough as an example.
			s.Commands = append(s.Commands, ackCommand(*x.opened))
		}
	}
	s.offerClosing(hers)
	l.Subject, l.Text, l.HTML = s.Title, s.text(), s.html()
	return l
}

// latest returns one line of each check: its outage that has not ended, or else the last one. A check may have several outages in
// one letter.
func latest(lines []*outageLine) (of []*outageLine) {
	at := map[string]int{}
	for _, x := range lines {
		i, known := at[x.check]
		switch {
		case !known:
			at[x.check] = len(of)
			of = append(of, x)
		case of[i].hasEnded(): // linesOf sorts what has ended by time.
			of[i] = x
		}
	}
	return of
}

// groupNews returns how many checks are down, and since when.
func groupNews(lines []*outageLine) string {
	checks, down, state := latest(lines), 0, "DOWN"
	var since time.Time
	for _, x := range checks {
		if x.hasEnded() {
			continue
		}
		down++
		if x.state() == stateFlapping {
			state = "DOWN or flapping"
		}
		if at := x.opened.Opened; since.IsZero() || at.Before(since) {
			since = at
		}
	}
	if down == 0 {
		return "None of these " + strings.TrimSuffix(kinds(checks), "s") + "s is DOWN any more."
	}
	return fmt.Sprintf("%s: %d of %d %s; the first outage began at %s.", state, down, len(checks), kinds(checks), stamp(since))
}

// outageLine is what a letter says about one outage of several.
type outageLine struct {
	check, outage  string
	name           string // for people
	alert          bool
	at             time.Time // of the first event
	opened, closed *events.Outage
	ended          time.Time // when the outage ended, if no notice in the letter says so
	removed        bool      // it ended because the check was removed
	remark         *events.Remark
	notice         *events.Notice // of opened
	acknowledged   *events.Remark
	items          []Item // all that are about the outage
}

// linesOf makes one line of each outage: first what is down, then what has ended, each in the order of the events.
func linesOf(items []Item) []*outageLine {
	by := map[string]*outageLine{}
	var all []*outageLine
	for i := range items {
		ev := &items[i].Outage
		x := by[ev.Outage]
		if x == nil {
			x = &outageLine{check: cleanName(ev.Check.String()), outage: ev.Outage, name: nameOf(ev), alert: ev.Alert != nil, at: ev.Time}
			by[ev.Outage] = x
			all = append(all, x)
		}
		if ev.Time.Before(x.at) {
			x.at = ev.Time
		}
		if ev.Event.Ends() {
			x.closed, x.removed = ev, ev.Event == events.Removed
		} else {
			x.opened, x.ended, x.removed = ev, items[i].Closed, x.removed || items[i].Removed
			x.notice = &items[i].Notice
		}
		if r := items[i].Remark; r != nil && !items[i].isAcknowledgement() {
			x.remark = r
		}
		x.acknowledged, x.items = cmp.Or(items[i].Acknowledged, x.acknowledged), append(x.items, items[i])
	}
	endedLast := func(x *outageLine) int {
		if x.hasEnded() {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(all, func(a, b *outageLine) int {
		return cmp.Or(endedLast(a)-endedLast(b), a.at.Compare(b.at), strings.Compare(a.check, b.check))
	})
	return all
}

// hasEnded reports whether there is nothing left to do about the outage.
func (x *outageLine) hasEnded() bool {
	switch x.state() {
	case "UP", "STEADY", stateRemoved, statePaused, "WAS DOWN":
		return true
	default:
		return false
	}
}

func (x *outageLine) isPaused() bool { return x.closed != nil && x.closed.Paused }

func (x *outageLine) state() string {
	switch {
	case x.opened != nil && !slices.ContainsFunc(x.items, func(i Item) bool { return !i.isAcknowledgement() }):
		return stateAcknowledged
	case x.remark != nil && x.remark.Kind == events.Steady && x.closed != nil:
		return "STEADY"
	case x.opened == nil && x.isPaused():
		return statePaused
	case x.opened == nil && x.removed:
		return stateRemoved
	case x.opened == nil:
		return "UP"
	case x.remark != nil && x.remark.Kind == events.Flapping && !x.removed: // also if it is up by now: it goes on
		return stateFlapping
	case x.closed != nil || !x.ended.IsZero():
		return "WAS DOWN"
	case x.remark != nil:
		return stillDown
	default:
		return "DOWN"
	}
}

// row returns the check, its state, and what there is to say about it.
func (x *outageLine) row(o Options) []string {
	r := x.news(o)
	if x.acknowledged != nil { // Before the output, which may be cut.
		r = slices.Insert(r, 2, acknowledgement(x.acknowledged))
	}
	o.inZone(r[2:])
	if x.opened != nil && x.state() != "STEADY" {
		r[len(r)-1] += outputOf(x.opened)
	}
	return r
}

func (x *outageLine) news(o Options) []string {
	r, now := []string{x.name, x.state()}, o.Now
	switch x.state() {
	case "STEADY":
		return append(r, "up since "+stamp(x.closed.Time), events.Cut(line(x.remark.Reason), maxFirstLine))
	case stateFlapping, stillDown:
		return append(r, "for "+lasted(x.opened.Opened, x.remark.Time, now), "since "+stamp(x.opened.Opened),
			events.Cut(line(x.remark.Reason), maxFirstLine))
	}
	up := ", up since "
	switch {
	case x.removed && x.alert && x.closed != nil:
		up = "; " + unresolved(x.closed.Reason) + ", at "
	case x.removed && x.alert:
		up = "; " + unresolved("") + ", at "
	case x.isPaused():
		up = ", paused at "
	case x.removed && x.closed == nil:
		up = ", removed or paused at "
	case x.removed:
		up = ", removed from the configuration at "
	}
	switch {
	case x.opened == nil && x.removed:
		return append(r, "was down for "+lasted(x.closed.Opened, x.closed.Time, now), "since "+stamp(x.closed.Opened)+up+stamp(x.closed.Time))
	case x.opened == nil:
		return append(r, downFor(lasted(x.closed.Opened, x.closed.Time, now)), "up since "+stamp(x.closed.Time)+gapOf(x.closed)+caveatOf(x.closed))
	case x.closed != nil:
		return append(r, "was down for "+lasted(x.closed.Opened, x.closed.Time, now)+gapOf(x.closed),
			"since "+stamp(x.opened.Time)+up+stamp(x.closed.Time)+caveatOf(x.closed))
	case !x.ended.IsZero():
		return append(r, "was down for "+lasted(x.opened.Opened, x.ended, now), "since "+stamp(x.opened.Time)+up+stamp(x.ended))
	}
	if o.isAlone(x.opened) {
		return append(r, "since "+stamp(x.opened.Time))
	}
	v := view{ShowSite: events.HaveSites(x.opened.Votes)}
	who := v.reporters(*x.opened, events.Down)
	if x.alert {
		who = "reported by " + who
	}
	return append(r, who, "since "+stamp(x.opened.Time))
}

func gapOf(o *events.Outage) string {
	if o.Gap == nil {
		return ""
	}
	return " (perhaps since " + stamp(o.Gap.From) + ": dmonitor did not run then)"
}

// outputOf returns firstOutput as the end of a row.
func outputOf(o *events.Outage) string {
	if output := firstOutput(*o); output != "" {
		return ": " + output
	}
	return ""
}

// firstOutput returns the first line of output of a node that reports DOWN, or of an alert's description; empty if there is none.
func firstOutput(o events.Outage) string {
	if o.Alert != nil {
		return firstLineOf(o.Alert.Description)
	}
	silence := "" // A rented node hears nothing from a private address anyway, so another node's reason comes first.
	for _, v := range o.Votes {
		switch first := firstLineOf(v.Output); {
		case v.Vote != events.Down, first == "":
		case v.Probe.Unreached() && standing.IsPrivate(v.Probe.Address):
			silence = cmp.Or(silence, first)
		default:
			return first
		}
	}
	return silence
}

func firstLineOf(output string) string {
	first, _, _ := strings.Cut(strings.TrimSpace(clean(output)), "\n")
	return events.Cut(strings.Join(strings.Fields(first), " "), maxFirstLine)
}

// groupTitle returns how many checks are down and up, and the name of the first: "DOWN 37 checks: www.example.com/ssh and 36
// more".
func groupTitle(lines []*outageLine, end string) string {
	checks := latest(lines)
	front, back := fmt.Sprintf("%s %s: ", countStates(checks), kinds(checks)), end
	if more := len(checks) - 1; more > 0 {
		back = fmt.Sprintf(" and %d more", more) + end
	}
	return events.Cut(front+shorten(checks[0].name, max(maxSubject-len(front)-len(back), 10))+back, maxSubject)
}

// countStates returns how many checks are in each state: "DOWN 3, UP 1".
func countStates(checks []*outageLine) string {
	count := map[string]int{}
	for _, x := range checks {
		count[x.state()]++
	}
	var parts []string
	for _, s := range []string{"DOWN", stillDown, stateAcknowledged, stateFlapping, "UP", "STEADY", stateRemoved, statePaused, "WAS DOWN"} {
		if n := count[s]; n > 0 {
			parts = append(parts, fmt.Sprintf("%s %d", s, n))
		}
	}
	return strings.Join(parts, ", ")
}

// lateGroup says how late the oldest notice is, and why.
func lateGroup(items []Item, o Options) []string {
	oldest := slices.MinFunc(items, func(a, b Item) int { return Due(a.Notice).Compare(Due(b.Notice)) })
	if !IsLate(oldest.Notice, o.Now) {
		return nil
	}
	tried := slices.MaxFunc(items, func(a, b Item) int { return cmp.Or(cmp.Compare(len(a.Failure), len(b.Failure)), a.Attempt-b.Attempt) })
	o.Attempt, o.Failure = tried.Attempt, tried.Failure
	return []string{lateBy("oldest event", oldest.Notice, o), "Reason for the delay: " + whyLate(oldest.Notice, o) + "."}
}
