package letter

import (
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// headerBulletin is for filters, like the others: the kind of bulletin.
const headerBulletin = "X-Dmonitor-Bulletin"

// bulletin is a bulletin as its letter shows it.
type bulletin struct {
	Title, Text, Page, Foot string
	tone                    tone
}

// writeBulletin writes the letter of a bulletin. The text keeps its lines, because it may have columns.
func writeBulletin(l Letter, from events.Bulletin, o Options) Letter {
	l.Extra = append(l.Extra, Header{headerBulletin, line(string(from.Kind))})
	if from.Kind == events.BulletinIncident {
		return forCustomers(l, from, o)
	}
	b := bulletin{Title: line(from.Title), Page: overview(o.Page), Foot: "dmonitor, " + bulletinName(from.Kind)}
	if o.Detail == Bare {
		return l.bare(b.Title, b.Title, "The mail server rejected the text of this mail. Nearly everything in it is also here: dmonitor status")
	}
	switch {
	case from.Ends:
		b.tone = toneUp
	case from.Kind == events.BulletinWarning || from.Kind == events.BulletinDigest || from.Kind == events.BulletinGroup:
		b.tone = toneWarn
	}
	var text strings.Builder
	for row := range strings.Lines(strings.Trim(clean(from.Text), "\n") + "\n") {
		putLines(&text, "", broken(strings.TrimRight(row, " \n")))
	}
	b.Text = text.String()
	l.Subject, l.Text, l.HTML = subjectOf(b.Title), b.text(), b.html()
	return l
}

// subjectOf returns a title as a subject. One that is too long ends after a word, unless that loses most of it: some scripts have no spaces.
func subjectOf(title string) string {
	const more = " ..."
	if len(title) <= maxSubject {
		return title
	}
	head := events.Cut(title, maxSubject-len(more))
	if space := strings.LastIndexByte(title[:len(head)+1], ' '); space >= maxSubject/4 {
		head = title[:space]
	}
	return head + more
}

// bulletinName says what somebody got.
func bulletinName(k events.BulletinKind) string {
	switch k {
	case events.BulletinDigest:
		return "digest of the warnings; the line warnings: in your file in alert.d decides whether you get it"
	case events.BulletinWarning:
		return "news of warnings; the line warnings: in your file in alert.d decides whether and when you get them"
	case events.BulletinReport:
		return "monthly report; the line reports: in your file in alert.d decides whether you get it"
	case events.BulletinGroup:
		return "problem of a group of hosts; the line operator: in your file in alert.d decides whether you get it"
	case events.BulletinTurn:
		return "notification about your turns on call"
	default:
		return line(string(k))
	}
}

// broken returns a row of text in pieces that fit in a mail.
func broken(row string) (parts []string) {
	for len(row) > maxLine {
		part := events.Cut(row, maxLine)
		parts, row = append(parts, part), row[len(part):]
	}
	return append(parts, row)
}

func (b *bulletin) text() string {
	var out strings.Builder
	subjectIsCut := b.Title != subjectOf(b.Title)
	if subjectIsCut && !strings.Contains(b.Text, b.Title) {
		putLines(&out, "", append(wrap(b.Title, width), ""))
	}
	out.WriteString(b.Text)
	if b.Page != "" {
		putLines(&out, "", []string{"", "For details:"})
		putPage(&out, b.Page)
	}
	putLines(&out, "", append([]string{""}, wrap(b.Foot, width)...))
	return out.String()
}

// bulletinSubject describes a bulletin to a notification channel.
func bulletinSubject(b events.Bulletin, title string) events.Subject {
	s := events.Subject{
		Kind: string(b.Kind), Outage: b.Key, State: strings.ToUpper(string(b.Kind)), Title: title, Since: b.Time, Incident: b.Incident,
	}
	if b.Ends {
		s.State, s.Ends = stateOver, true
	}
	return s
}
