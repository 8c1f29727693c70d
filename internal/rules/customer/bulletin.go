package customer

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// News is for how long an update is still sent if that wasn't possible before. The queue remembers longer what it has accepted.
const News = 6 * time.Hour

// audience is who gets bulletins. Subscribers can't choose what they get, so they are spared the routine.
type audience int

const (
	toRecipients audience = iota
	toSubscribers
)

// Notices returns what the recipients of the pages are to get, the oldest of each page first. That is only what is stored.
func (f *Facts) Notices() (all []events.Notice) {
	for i := range f.Catalog.Pages {
		m := f.maker(&f.Catalog.Pages[i])
		if m.first || f.impossible() || len(m.page.Recipients) == 0 {
			continue
		}
		for _, b := range m.bulletins(toRecipients, m.now.Add(-News)) {
			for _, to := range m.page.Recipients {
				if since, ok := m.Recipients[strings.ToLower(to)]; ok && !b.Time.Before(since) {
					address := oncall.Plain(f.Catalog, to)
					all = append(all, events.Notice{ID: events.BulletinNoticeID(b.Key, address), Recipient: address, Created: f.Now, Bulletin: &b.Bulletin})
				}
			}
		}
	}
	return all
}

// ForSubscribers returns the latest update of each incident and maintenance of a page, the oldest first. That is only what is stored.
func (f *Facts) ForSubscribers(page string) []subscriber.Update {
	settings, err := FindPage(f.Catalog, page)
	if err != nil || f.Records[page] == nil || f.impossible() {
		return nil
	}
	m := f.maker(&settings)
	if m.Subscribers.IsZero() {
		return nil
	}
	all := m.bulletins(toSubscribers, m.now.Add(-subscriber.EndWithin))
	latest := map[string]int{}
	for i, u := range all {
		all[i].WhileOff = u.Time.Before(m.Subscribers)
		latest[u.Topic] = max(latest[u.Topic], u.Number)
	}
	return slices.DeleteFunc(all, func(u subscriber.Update) bool { return u.Number < latest[u.Topic] })
}

// bulletins returns what the page has said since a time, the oldest first.
func (m *maker) bulletins(to audience, since time.Time) (all []subscriber.Update) {
	for _, s := range m.Incidents {
		if !s.latest().Before(since) {
			all = append(all, m.bulletinsOf(s)...)
		}
	}
	for _, one := range m.news(to, since) {
		if one.isDaily() {
			one.texts = []string{one.texts[0], m.words.Say(words.MailDaily)}
		}
		b := m.bulletin("maintenance-"+one.key, one.Time, m.headed(one.Step.Key(), one.Title), append(one.texts, "", m.affected(one.labels)))
		slices.Sort(one.works)
		all = append(all, subscriber.Update{Bulletin: b, Topic: "maintenance-" + ID(one.works...), Number: one.number, Rank: subscriber.Maintenance})
	}
	all = append(all, m.reportSince(since)...)
	all = slices.DeleteFunc(all, func(u subscriber.Update) bool { return u.Time.Before(since) || u.Time.Sub(m.now) > wrongClock })
	slices.SortStableFunc(all, func(a, b subscriber.Update) int { return a.Time.Compare(b.Time) })
	return all
}

func (m *maker) bulletinsOf(s *story) (all []subscriber.Update) {
	i := m.shown(s, nil)
	rank := subscriber.EndedIncident
	if s.open() || m.hasRelapsed(s) {
		rank = subscriber.OpenIncident
	}
	for _, e := range slices.Backward(i.Entries) {
		number := slices.IndexFunc(s.Entries, func(t told) bool { return t.ID == e.ID })
		if s.Entries[number].Quiet {
			continue
		}
		lines := []string{e.Text, ""}
		if len(i.Affected) > 0 {
			lines = append(lines, m.affected(i.Labels()))
		}
		lines = append(lines, m.words.Say(words.MailBegan, "time", m.words.Moment(i.Began)), m.words.Say(words.MailUpdated, "time", m.words.Moment(e.Time)))
		b := m.bulletin("incident-"+i.ID+"-"+e.ID, e.Time, m.headed(e.Key(), e.Title), lines)
		all = append(all, subscriber.Update{Bulletin: b, Topic: "incident-" + i.ID, Number: number, Rank: rank})
	}
	return all
}

// hasRelapsed reports whether a component of an incident is in an open one. The end of the old incident must not come after the new one's
// beginning then, or it would be the last word during an outage.
func (m *maker) hasRelapsed(s *story) bool {
	shared := func(p *part) bool {
		return slices.ContainsFunc(s.Parts, func(own *part) bool { return own.ID == p.ID })
	}
	return slices.ContainsFunc(m.Incidents, func(other *story) bool { return other.open() && slices.ContainsFunc(other.Parts, shared) })
}

// headed returns a title with its stage in front: "Resolved: Cards fail".
func (m *maker) headed(what words.Key, title string) string {
	if label := m.words.Say(what); label != title {
		return label + ": " + title
	}
	return title
}

func (m *maker) bulletin(key string, at time.Time, title string, lines []string) events.Bulletin {
	if address := addressOf(m.page, m.Catalog.Cluster); address != "" {
		lines = append(lines, "", m.words.Say(words.MailLink, "url", address+"/"))
	}
	return events.Bulletin{
		Key: key, Kind: events.BulletinIncident, Time: at, Title: fmt.Sprintf("[%s] %s", m.page.Title, title), Text: strings.Join(lines, "\n"),
	}
}

func (m *maker) affected(labels []string) string {
	return m.words.Say(words.MailAffected, "components", m.words.List(labels))
}

// news is notes about maintenance that make one message: a line that recurs every night is announced once, with all its nights.
type news struct {
	Note
	key           string
	texts, labels []string
	works         []string // their ids
	number        int      // is higher for later news about the same works
	nights        []*work  // those of the works that recur on several days of the week
}

// isDaily reports whether the news is about nothing but the same hours of every day.
func (n *news) isDaily() bool {
	for i, w := range n.nights {
		later := time.Duration(i) * day
		if w.From.Sub(n.nights[0].From) != later || w.Until.Sub(n.nights[0].Until) != later {
			return false
		}
	}
	return len(n.nights) == len(n.works) && len(n.nights) >= len(events.Weekdays())
}

// news returns the notes since a time. It leaves out what an older release has announced.
func (m *maker) news(to audience, since time.Time) (all []*news) {
	for _, w := range m.Record.Maintenance {
		for number, n := range w.Notes {
			if n.Quiet || n.Time.Before(since) || n.Step == Announced && !m.New && !n.Time.After(m.Created) {
				continue
			}
			if to == toSubscribers && w.isRoutine(n) {
				continue
			}
			i := slices.IndexFunc(all, func(o *news) bool { return o.Step == n.Step && o.Title == n.Title && o.Time.Equal(n.Time) })
			if i < 0 {
				i, all = len(all), append(all, &news{Note: n, key: w.ID + "-" + n.ID})
			}
			all[i].texts, all[i].labels = added(all[i].texts, n.Text), added(all[i].labels, labels(w.Components)...)
			all[i].works = added(all[i].works, w.ID)
			all[i].number += number
			if w.Daily {
				all[i].nights = append(all[i].nights, w)
			}
		}
	}
	return all
}

// added adds those texts to a list that it lacks.
func added(all []string, more ...string) []string {
	for _, one := range more {
		if !slices.Contains(all, one) {
			all = append(all, one)
		}
	}
	return all
}
