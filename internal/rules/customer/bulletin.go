package customer

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/words"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/oncall"
)

// News is for how long an update is still sent if that wasn't possible before. The queue remembers longer what it has accepted.
const News = 6 * time.Hour

// Notices returns what the recipients of the pages are to get, the oldest of each page first. That is only what is stored.
func (f *Facts) Notices() (all []events.Notice) {
	for i := range f.Catalog.Pages {
		m := f.maker(&f.Catalog.Pages[i])
		if m.first || f.impossible() || len(m.page.Recipients) == 0 {
			continue
		}
		for _, b := range m.bulletins(m.now.Add(-News)) {
			for _, to := range m.page.Recipients {
				if since, ok := m.Recipients[strings.ToLower(to)]; ok && !b.Time.Before(since) {
					address := oncall.Plain(f.Catalog, to)
					all = append(all, events.Notice{ID: events.BulletinNoticeID(b.Key, address), Recipient: address, Created: f.Now, Bulletin: &b})
				}
			}
		}
	}
	return all
}

func (m *maker) bulletins(since time.Time) (all []events.Bulletin) {
	add := func(key string, at time.Time, what words.Key, title string, lines ...string) {
		if address := addressOf(m.page, m.Catalog.Cluster); address != "" {
			lines = append(lines, "", m.words.Say(words.MailLink, "url", address+"/"))
		}
		if label := m.words.Say(what); label != title {
			title = label + ": " + title
		}
		all = append(all, events.Bulletin{
			Key: key, Kind: events.BulletinIncident, Time: at, Title: fmt.Sprintf("[%s] %s", m.page.Title, title), Text: strings.Join(lines, "\n"),
		})
	}
	affected := func(labels []string) string {
		return m.words.Say(words.MailAffected, "components", m.words.List(labels))
	}
	for _, s := range m.Incidents {
		if s.latest().Before(since) {
			continue
		}
		i := m.shown(s, nil)
		for _, e := range slices.Backward(i.Entries) {
			if slices.ContainsFunc(s.Entries, func(t told) bool { return t.ID == e.ID && t.Quiet }) {
				continue
			}
			lines := []string{e.Text, ""}
			if len(i.Affected) > 0 {
				lines = append(lines, affected(i.Labels()))
			}
			lines = append(lines, m.words.Say(words.MailBegan, "time", m.words.Moment(i.Began)), m.words.Say(words.MailUpdated, "time", m.words.Moment(e.Time)))
			add("incident-"+i.ID+"-"+e.ID, e.Time, e.Key(), e.Title, lines...)
		}
	}
	for _, one := range m.news(since) {
		add("maintenance-"+one.key, one.Time, one.Step.Key(), one.Title, append(one.texts, "", affected(one.labels))...)
	}
	all = slices.DeleteFunc(all, func(b events.Bulletin) bool { return b.Time.Before(since) || b.Time.Sub(m.now) > wrongClock })
	slices.SortStableFunc(all, func(a, b events.Bulletin) int { return a.Time.Compare(b.Time) })
	return all
}

// news is notes about maintenance that make one message: a line that recurs every night is announced once, with all its nights.
type news struct {
	Note
	key           string
	texts, labels []string
}

// news returns the notes since a time. It leaves out what an older release has announced.
func (m *maker) news(since time.Time) (all []*news) {
	for _, w := range m.Record.Maintenance {
		for _, n := range w.Notes {
			if n.Quiet || n.Time.Before(since) || n.Step == Announced && !m.New && !n.Time.After(m.Created) {
				continue
			}
			i := slices.IndexFunc(all, func(o *news) bool { return o.Step == n.Step && o.Title == n.Title && o.Time.Equal(n.Time) })
			if i < 0 {
				i, all = len(all), append(all, &news{Note: n, key: w.ID + "-" + n.ID})
			}
			all[i].texts, all[i].labels = added(all[i].texts, n.Text), added(all[i].labels, labels(w.Components)...)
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
