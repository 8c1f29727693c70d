package digest

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Hour is when digests are sent, on working days.
const Hour = oncall.DigestHour

// Moment returns the latest moment for a digest today, and the next one after now; today is zero if there was none. A digest belongs to
// the working day on which it is written.
func Moment(now time.Time, hour int, zone *time.Location) (today, next time.Time) {
	now = now.In(zone)
	y, m, d := now.Date()
	for i := range 5 { // Monday to Friday: the next one is at most four days away.
		at := time.Date(y, m, d+i, hour, 0, 0, 0, zone)
		switch weekend := at.Weekday() == time.Saturday || at.Weekday() == time.Sunday; {
		case weekend:
		case i == 0 && !at.After(now):
			today = at
		case next.IsZero():
			next = at
		}
	}
	return today, next
}

// Finding is a finding with what a node reports about it now.
type Finding struct {
	events.Finding
	Now string // empty: it is over, or nobody knows

	CoveredUntil time.Time // a silence or maintenance covers the check now; zero: none does
	BeganCovered bool      // one covered it when the finding was noted
	Down         bool      // the check has an open outage
	DownSince    time.Time // when that began; zero: it isn't known
	Unwanted     bool      // the recipient isn't notified of the check

	Acknowledgement *events.Remark // if the finding is an open outage; see Acknowledged

	Remedy string        // what to do, if the finding is about dmonitor itself
	Left   time.Duration // until one of dmonitor's own credentials expires; 0 or less: nothing will
}

// Own returns a warning about dmonitor itself as a finding. Key tells it from all others.
func Own(key, text, remedy string, since, noted time.Time) Finding {
	check := events.Check{Host: "dmonitor itself", Test: key} // No host has such a name.
	return Finding{Kind: events.FindingWarning, Check: check, Since: since, Noted: noted, Output: text, Remedy: remedy}
}

// IsOwn reports whether the finding is about dmonitor itself.
func (f *Finding) IsOwn() bool { return f.Remedy != "" }

// IsNew reports whether a finding is news in a period.
func IsNew(f events.Finding, from, until time.Time) bool {
	return f.Noted.After(from) && !f.Noted.After(until) && matters(f)
}

// matters reports whether a finding can be news. A plugin's warning that is over can't. Failures can, because nobody has heard of them:
// a shop that fails only under the day's load is well again at each digest.
func matters(f events.Finding) bool { return f.Ended.IsZero() || f.Kind != events.FindingWarning }

const introduction = "Nobody has to get up for these, but somebody should look at them.\n"

// Write returns the title and the text about what was new in a period. With onlyNew, what continues is left out. Without news, title is
// empty.
func Write(all []Finding, from, until time.Time, zone *time.Location, onlyNew bool) (title, text string) {
	var news, expires, goesOn, partial []Finding
	for _, f := range all {
		isNew := IsNew(f.Finding, from, until)
		switch {
		case f.Noted.After(until), !isNew && (onlyNew || !f.Ended.IsZero()):
		case f.Kind == events.FindingPartial:
			partial = append(partial, f)
		case isNew:
			news = append(news, f)
		case f.daysLeft() >= 0:
			expires = append(expires, f)
		default:
			goesOn = append(goesOn, f)
		}
	}
	newPartial := slices.ContainsFunc(partial, func(f Finding) bool { return IsNew(f.Finding, from, until) })
	if len(news) == 0 && !newPartial {
		return "", ""
	}
	var counts []string
	if len(news) > 0 {
		counts = append(counts, fmt.Sprintf("%d new", len(news)))
	}
	if n := len(expires) + len(goesOn); n > 0 {
		counts = append(counts, "1 continues")
		if n > 1 {
			counts[len(counts)-1] = fmt.Sprintf("%d continue", n)
		}
	}
	if len(partial) > 0 {
		counts = append(counts, fmt.Sprintf("%d down for one node only", len(partial)))
	}
	title = "Warnings: " + strings.Join(counts, ", ")
	if len(news) == 1 && len(counts) == 1 {
		title = "Warning: " + news[0].name()
	}
	var b strings.Builder
	b.WriteString(introduction)
	section(&b, "New warnings", news, zone)
	section(&b, "Also expires soon", expires, zone)
	section(&b, "Other warnings that continue", goesOn, zone)
	writePartial(&b, partial, zone)
	return title, b.String()
}

// text returns the first line of what is reported.
func (f *Finding) text() string {
	if f.Alert != nil {
		about, _, _ := strings.Cut(strings.TrimSpace(f.Alert.Description), "\n")
		return strings.TrimSuffix("reported by "+oneLine(f.ReportedBy)+": "+oneLine(about), ": ")
	}
	first, _, _ := strings.Cut(strings.TrimSpace(cmp.Or(f.Now, f.Output)), "\n")
	return oneLine(first)
}

func oneLine(s string) string { return events.Cut(strings.Join(strings.Fields(s), " "), mostText) }

// name returns the check, or the host and the title of an alert.
func (f *Finding) name() string {
	if f.IsOwn() {
		return f.Host
	}
	if f.Alert != nil {
		return f.Host + ": " + oneLine(f.Alert.TitleOr(f.Test))
	}
	return f.Check.String()
}

// writeLinks writes the labels and the links of an alert.
func (f *Finding) writeLinks(b *strings.Builder) {
	if f.Alert == nil {
		return
	}
	var labels []string
	for _, l := range f.Alert.Labels {
		labels = append(labels, l.Name+"="+l.Value)
	}
	if len(labels) > 0 {
		fmt.Fprintf(b, "      %s\n", oneLine(strings.Join(labels, ", ")))
	}
	for _, l := range f.Alert.Links {
		if len(l.URL) <= mostLink {
			fmt.Fprintf(b, "      %s: %s\n", oneLine(l.Text), l.URL)
		}
	}
}

// Bounds of a digest, so that it stays a short text.
const (
	mostText  = 160 // bytes of an output
	mostLink  = 300 // bytes of an address
	mostNames = 5   // checks with the same warning
	mostLines = 100 // different warnings in a section
)

var expiry = regexp.MustCompile(`expires in (\d+) (day|hour|minute)`)

// daysLeft returns in how many days something expires; -1: it doesn't.
func (f *Finding) daysLeft() int {
	const day = 24 * time.Hour
	switch {
	case !f.IsOwn():
		return days(f.text())
	case f.Left <= 0:
		return -1
	case f.Left < 2*day: // People read that in hours.
		return 0
	default:
		return int(f.Left / day)
	}
}

// days returns in how many days something expires according to a plugin's output; -1: it doesn't.
func days(text string) int {
	m := expiry.FindStringSubmatch(text)
	if m == nil {
		return -1
	}
	n, _ := strconv.Atoi(m[1])
	if m[2] != "day" {
		return 0
	}
	return n
}

// same is findings with the same cause: one line of the digest.
type same struct{ all []Finding }

// whatExpires finds the words of a plugin's output that tell one certificate or domain from another: its name and its end.
var whatExpires = regexp.MustCompile(`(certificate of|domain) \S+|expires in \d+ \w+( \([\d-]+\))?`)

// group joins findings with the same reason. If something expires, its name and its end must be the same, too: one site's certificate on
// many hosts is one line.
func group(all []Finding) (groups []*same) {
	by := map[string]*same{}
	for _, f := range all {
		reason := f.text()
		if len(f.Texts) > 0 {
			reason = f.Texts[len(f.Texts)-1]
		}
		key := f.Alert.TitleOr(f.Test) + "\n" + reason + "\n" + strings.Join(whatExpires.FindAllString(f.text(), -1), " ")
		if by[key] == nil {
			by[key] = &same{}
			groups = append(groups, by[key])
		}
		by[key].all = append(by[key].all, f)
	}
	left := func(s *same) int {
		if n := s.all[0].daysLeft(); n >= 0 {
			return n
		}
		return 1 << 30
	}
	for _, s := range groups {
		slices.SortFunc(s.all, func(a, b Finding) int { return a.Check.Compare(b.Check) })
	}
	slices.SortStableFunc(groups, func(a, b *same) int {
		return cmp.Or(cmp.Compare(left(a), left(b)), -cmp.Compare(len(a.all), len(b.all)), a.all[0].Check.Compare(b.all[0].Check))
	})
	return groups
}

func section(b *strings.Builder, heading string, all []Finding, zone *time.Location) {
	if len(all) == 0 {
		return
	}
	fmt.Fprintf(b, "\n%s:\n\n", heading)
	groups := group(all)
	for i, s := range groups {
		if i == mostLines {
			fmt.Fprintf(b, "  and %d more\n", len(groups)-i)
			return
		}
		first := s.all[0]
		if len(s.all) == 1 {
			fmt.Fprintf(b, "  %s  %s\n      %s\n", first.name(), first.text(), s.period(zone))
			first.writeLinks(b)
			if first.IsOwn() {
				fmt.Fprintf(b, "      %s\n", first.Remedy)
			}
			continue
		}
		fmt.Fprintf(b, "  The same %s warning on %d hosts: %s\n      %s; %s\n", oneLine(first.Alert.TitleOr(first.Test)), len(s.all), first.text(), names(s.all), s.period(zone))
	}
}

// period says when the first of the findings began, and whether all are over.
func (s *same) period(zone *time.Location) string {
	first := slices.MinFunc(s.all, func(a, b Finding) int { return a.Since.Compare(b.Since) })
	since := "since " + Day(first.Since, zone)
	if slices.ContainsFunc(s.all, func(f Finding) bool { return f.Ended.IsZero() }) {
		return since
	}
	return since + ", and over for now"
}

func names(all []Finding) string {
	var out []string
	for _, f := range all {
		out = append(out, f.Host)
	}
	return phrase.Few(out, mostNames)
}

func writePartial(b *strings.Builder, all []Finding, zone *time.Location) {
	if len(all) == 0 {
		return
	}
	b.WriteString("\nDown for one node only, which is no outage:\n")
	slices.SortFunc(all, func(x, y Finding) int { return x.Check.Compare(y.Check) })
	for i, f := range all {
		if i == mostLines {
			fmt.Fprintf(b, "\n  and %d more\n", len(all)-i)
			return
		}
		until := "and still lasts"
		if !f.Ended.IsZero() {
			until = "until " + f.Ended.In(zone).Format("Jan 2 15:04 MST")
		}
		fmt.Fprintf(b, "\n  %s  since %s, %s\n", f.Check, f.Since.In(zone).Format("Jan 2 15:04 MST"), until)
		for _, v := range f.Votes {
			one := Finding{Now: v.Output}
			fmt.Fprintf(b, "      %s reports %s  %s\n", v.Node, strings.ToUpper(string(v.Vote)), one.text())
		}
	}
}

// Day names the day of a moment.
func Day(at time.Time, zone *time.Location) string { return at.In(zone).Format("Mon Jan 2") }
