package letter

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of a short message.
const (
	shortCause = 100 // bytes of a plugin's output in the title
	shortNotes = 3
)

// short collects a short message.
type short struct {
	Options
	catalog *events.Catalog
	title   string
	text    []string
}

// Short returns what Notify has returned, with a title and a text for a push or a chat. The text has no empty line, and all its times are in
// the recipient's zone. Messages about no outage stay whole, because no link's page has their details.
func Short(n events.Notification, items []Item, c *events.Catalog, o Options) events.Notification {
	if items[0].Bulletin != nil || items[0].Trouble != nil {
		return n
	}
	o.Channel = true
	o.correction = n.Correction
	items = current(items)
	lines := linesOf(items)
	s := short{Options: o.For(c, n.Recipient), catalog: c, title: n.Title}
	if len(lines) == 1 {
		s.one(lines[0])
	} else {
		s.many(lines)
	}
	if n.Answer != "" {
		s.nameEarlier(lines)
	}
	s.asides(items, lines)
	if lines[0].answerable() && n.Subjects[0].Acknowledge == "" {
		s.insteadOfPage(lines)
	}
	s.add(o.StillDown) // Only a message about open outages has notes, which a service may cut.
	s.notes(lines)
	if n.Outage != "" && n.Links["page"] != "" && o.Uncommitted == "" { // The votes that the text leaves out are on the outage's page.
		n.Links = maps.Clone(n.Links)
		n.Links["page"] = overview(o.Page) + "outage/" + n.Outage
	}
	n.Title = s.title
	n.Text = strings.Join(s.text, "\n")
	return n
}

// add adds a line, unless it is empty.
func (s *short) add(parts ...string) {
	if l := line(strings.Join(parts, " ")); l != "" {
		s.text = append(s.text, l)
	}
}

func (s *short) clock(t time.Time) string {
	if s.Now.Sub(t).Abs() < 20*time.Hour {
		return t.In(s.zone()).Format("15:04 MST")
	}
	return t.In(s.zone()).Format("2 Jan 15:04 MST")
}

// one describes the only outage of a message.
func (s *short) one(x *outageLine) {
	if ev := x.opened; ev != nil {
		s.title = x.state() + " " + brief(ev.Alert.TitleOr(ev.Test)) + " on " + shorten(cleanName(ev.Host), maxSubject)
		if output := firstOutput(*ev); output != "" && !x.alert {
			s.title += ": " + shorten(fold.Reason(output), shortCause)
		}
	}
	if x.hasEnded() {
		s.add(s.ended(x))
	} else {
		s.lasting(x)
	}
	s.add(s.Extent)
	if s.Host != nil && s.StillDown == "" {
		host := *s.Host
		host.Running = false
		s.add(host.describe(x.items[0].Notice, x.hasEnded())...)
	}
}

func (s *short) lasting(x *outageLine) {
	ev := x.opened
	if end := x.end(); end.IsZero() {
		v := view{ShowSite: events.HaveSites(ev.Votes)}
		s.add("Since", s.clock(ev.Opened)+",", v.share(*ev, events.Down)+".")
	} else {
		s.add("Its latest outage ended at", s.clock(end)+".")
	}
	if x.state() == stateFlapping {
		s.add("It is flapping:", events.Cut(x.remark.Reason, maxReason)+".")
	}
	if x.alert {
		s.add(firstOutput(*ev))
	}
	if r := x.acknowledged; r != nil && r.Code == remarkcode.Button {
		s.add(WhoAcknowledged(r), "it at", s.clock(r.Time)+".")
	} else if r != nil {
		s.add("It was", acknowledgedBy(r), "at", s.clock(r.Time)+".", firstLineOf(r.Reason))
	}
	if isEndless(ev) {
		s.add(endless(ev))
	}
}

// WhoAcknowledged begins a sentence with the person, such as "ann acknowledged". A button acts in its chat's name, so only the reason has her.
func WhoAcknowledged(r *events.Remark) string {
	if r.Code == remarkcode.Button {
		return firstLineOf(r.Reason) + " and acknowledged"
	}
	return firstLineOf(r.By) + " acknowledged"
}

func acknowledgedBy(r *events.Remark) string { return "acknowledged by " + firstLineOf(r.By) }

// end returns when the outage ended; zero: it lasts.
func (x *outageLine) end() time.Time {
	if x.closed != nil {
		return x.closed.Time
	}
	return x.ended
}

func (s *short) ended(x *outageLine) string {
	ev := cmp.Or(x.closed, x.opened)
	period := "It was DOWN from " + s.clock(ev.Opened) + " to " + s.clock(x.end())
	switch {
	case x.state() == "STEADY":
		return "It is no longer flapping, and has been UP since " + s.clock(x.end()) + "."
	case x.removed && x.alert && !expectsResolve(ev.Alert):
		return period + "."
	case x.removed && x.alert:
		return period + ". Its sender has not resolved it, so the problem may still exist."
	case x.isPaused():
		return period + ", when it was paused. No node checks it until somebody resumes it."
	case x.removed && x.closed == nil:
		return period + ", when it was removed or paused. No node checks it now."
	case x.removed:
		return period + ", when it was removed from the configuration. No node checks it any more."
	case ev.Gap != nil:
		return period + " at the latest: dmonitor did not run from " + s.clock(ev.Gap.From) + "."
	case caveatOf(x.closed) != "":
		return period + ". The problem may still exist" + caveatOf(x.closed) + "."
	default:
		return period + "."
	}
}

// nameEarlier says what else the message's button acknowledges.
func (s *short) nameEarlier(lines []*outageLine) {
	var names []string
	for _, x := range s.earlier(lines) {
		names = append(names, x.name())
	}
	if len(names) > 0 {
		s.add("Also not acknowledged:", few(names)+".")
	}
}

// asides says why the message comes now, or to this recipient.
func (s *short) asides(items []Item, lines []*outageLine) {
	var all []string
	isEscalated := func(x *outageLine) bool { return x.answerable() && x.notice.Due.After(x.opened.Time) }
	if why := s.whyHers(lines); why != "" {
		all = append(all, why)
	} else if !slices.ContainsFunc(lines, func(x *outageLine) bool { return !isEscalated(x) }) {
		all = append(all, "Nobody has acknowledged yet.")
	}
	notices := make([]events.Notice, len(items))
	for i := range items {
		notices[i] = items[i].Notice
	}
	oldest := slices.MinFunc(notices, func(a, b events.Notice) int { return Due(a).Compare(Due(b)) })
	if IsLate(oldest, s.Now) {
		all = append(all, "This message is "+events.Span(s.Now.Sub(Due(oldest)))+" late.")
	}
	if s.Uncommitted != "" {
		all = append(all, "It was "+s.notCommitted()+", so you may get it twice.")
	}
	s.add(slices.Concat(all, instead(notices...), corrects(s.Options))...)
}

// whyHers returns the first unusual reason for which the recipient gets an open outage, such as that she stands in for somebody.
func (s *short) whyHers(lines []*outageLine) string {
	seen := map[string]bool{"": true}
	for _, x := range lines {
		if !x.answerable() || seen[x.notice.Because] {
			continue
		}
		seen[x.notice.Because] = true
		if why := s.because(x.notice); why != "" {
			return why
		}
	}
	return ""
}

// because returns a notice's reason in the recipient's zone. It is empty if she is simply on call.
func (s *short) because(n *events.Notice) string {
	at := Due(*n)
	for _, r := range s.catalog.Rotas {
		rota := events.RotaChannel + "/" + r.Name
		shift := r.Shifts(at, 1)[0]
		asPlanned := len(shift.People) > 0 && len(shift.Away) == 0
		if asPlanned && n.Because == oncall.Because(*s.catalog, []events.Recipient{{Address: rota}}, n.Recipient, true, at, at) {
			return ""
		}
	}
	return s.becauseInZone(n)
}

// insteadOfPage adds what a link's page would have, to a message without a link.
func (s *short) insteadOfPage(lines []*outageLine) {
	if w := commonWhere(lines); w != nil {
		s.add(sayWhere(cause.InZone(w.Text, s.zone()), "", false).sentence())
	}
	if s.mayAnswer(lines[0].opened) {
		s.add("To acknowledge:", ackCommand(*lines[0].opened))
	}
}

// notes adds the notes of what is still down. They come last, because a service may cut the text.
func (s *short) notes(lines []*outageLine) {
	var texts []string
	about := map[string][]string{}
	for _, x := range lines {
		if x.hasEnded() {
			continue
		}
		for _, text := range slices.Compact([]string{x.opened.Note, x.notice.HostNote}) {
			if line(text) != "" && about[text] == nil {
				texts = append(texts, text)
			}
			about[text] = append(about[text], x.name)
		}
	}
	for _, text := range texts[:min(len(texts), shortNotes)] {
		if names := about[text]; len(names) < len(lines) {
			text = "Note on " + few(names) + ": " + text
		}
		for l := range strings.Lines(events.Cut(clean(text), maxNote)) {
			s.add(l)
		}
	}
	if more := len(texts) - shortNotes; more > 0 {
		s.add("The web page has", events.Count(more, "more note")+".")
	}
}
