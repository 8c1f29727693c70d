package customer

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var private = regexp.MustCompile(`\b(www[12*]|pay|https)\b|health|planted`)

// reader is a customer who remembers all that she was told.
type reader struct {
	*rapid.T
	*world
	minute   int
	last     time.Time         // when she last read the page
	told     map[string]string // entries and mails, by their ids
	reopened map[string]bool   // incidents that a person has updated after their end
}

func (r *reader) check() events.Check {
	return rapid.SampledFrom([]events.Check{www1, www2, card}).Draw(r.T, "check")
}

func (r *reader) flip() {
	c := r.check()
	if _, exists := r.Catalog.Checks[c]; !exists {
		r.Catalog.Checks[c] = events.Definition{Note: "planted"}
	} else if slices.ContainsFunc(r.Outages, func(o Outage) bool { return o.Check == c && o.Until.IsZero() }) {
		r.up(r.minute, c)
	} else {
		r.down(r.minute, c)
	}
}

func (r *reader) edit() {
	page := &r.Catalog.Pages[0]
	n, key := rapid.IntRange(0, len(page.Components)-1).Draw(r.T, "component"), rapid.SampledFrom([]string{"Web", "Pay/Cards", "Cards", "Mail"}).Draw(r.T, "key")
	checks := rapid.SliceOfN(rapid.SampledFrom([]string{"www*", "www1", "pay", "@group"}), 0, 2).Draw(r.T, "checks")
	free := !slices.ContainsFunc(page.Components, func(c events.Component) bool { return c.Name == key })
	switch how := rapid.IntRange(0, 7).Draw(r.T, "edit"); {
	case how == 0 && free:
		page.Components[n].Name = key
	case how == 1 && free:
		page.Components = append(page.Components, events.Component{Name: key, Checks: checks})
	case how == 2 && len(page.Components) > 1:
		page.Components = slices.Delete(page.Components, n, n+1)
	case how == 3:
		page.After = events.Millis(time.Duration(rapid.IntRange(0, 5).Draw(r.T, "after")) * time.Minute)
	case how == 4:
		r.Catalog.Groups = events.Groups{"group": {r.check().Host: true}}
	case how == 5:
		r.remove(r.minute, r.check())
		r.minute++
	case how == 6:
		page.Language = rapid.SampledFrom([]string{"en", "de"}).Draw(r.T, "language")
	default:
		page.Components[n].Checks = checks
	}
}

func (r *reader) quiet() {
	if n := len(r.Silences); n > 0 && rapid.Bool().Draw(r.T, "unsilence") {
		r.Silences[rapid.IntRange(0, n-1).Draw(r.T, "silence")].RemovedBy = "planted"
		return
	}
	from, why := r.minute+rapid.IntRange(0, 10).Draw(r.T, "from"), rapid.SampledFrom([]string{"public:", "public: disks", "planted"}).Draw(r.T, "why")
	until := from + rapid.SampledFrom([]int{1, 5, 20, 6000}).Draw(r.T, "for")
	switch host := r.check().Host; rapid.IntRange(0, 5).Draw(r.T, "how") {
	case 0:
		r.window(host, r.minute, events.Window{From: at(from - 5), Until: at(until), Because: why})
	case 1:
		r.window(host, r.minute)
	case 2:
		r.Catalog.Hosts["www1"] = events.HostFile{Parents: []string{host}}
	default:
		r.silence(rapid.SampledFrom([]string{host, "www*", "@group"}).Draw(r.T, "pattern"), from, until, why)
	}
}

func (r *reader) writes() {
	r.Now = at(r.minute)
	p := r.Advanced().Pages()[0]
	req := Request{Page: "shop", Title: "x", Components: []string{p.Components[0].Name}}
	if len(p.Incidents) > 0 && rapid.IntRange(0, 3).Draw(r.T, "opens") > 0 {
		i := rapid.SampledFrom(p.Incidents).Draw(r.T, "incident")
		req = Request{Incident: i.ID, Text: "x", Stage: rapid.SampledFrom(append([]Stage{Withdraw}, Stages...)).Draw(r.T, "stage")}
		r.reopened[i.ID] = r.reopened[i.ID] || !i.Open() && req.Stage != Resolved && req.Stage != Withdraw
	}
	r.write(r.minute, req)
}

// restart keeps only what is stored.
func (r *reader) restart() {
	var stored Record
	if err := json.Unmarshal(r.Records["shop"].Encode(), &stored); err != nil {
		r.Fatal(err)
	}
	r.Records = map[string]*Record{"shop": &stored}
}

// read compares the page with all that was told before.
func (r *reader) read() Page {
	p, now := r.page(r.minute), map[string]string{}
	if again := r.Advance(); len(again) > 0 {
		r.Fatalf("the record doesn't come to rest:\n%s\n%s", r.Records["shop"].Encode(), again["shop"].Encode())
	}
	tell := func(id string, what ...any) {
		if now[id] != "" {
			r.Fatalf("two entries have the id %s", id)
		}
		now[id] = fmt.Sprint(what...)
	}
	for _, i := range p.Incidents {
		tell(i.ID, i.Began)
		for _, e := range i.Entries {
			if r.told[i.ID+e.ID] == "" && e.Time.Before(r.last) {
				r.Fatalf("an entry has appeared in the past: %+v", i)
			}
			tell(i.ID+e.ID, e.Time, e.Key(), e.Heading, e.Title, e.Text, e.States)
		}
		r.judge(&p, &i)
	}
	for _, m := range p.Maintenance {
		for _, n := range m.Notes {
			tell(m.ID+n.ID, n)
		}
	}
	for id, was := range r.told {
		if now[id] != was && !strings.HasPrefix(id, "mail") {
			r.Fatalf("minute %d: %s was %q, and is %q", r.minute, id, was, now[id])
		}
	}
	for _, n := range r.Notices() {
		tell("mail"+n.ID, n.Bulletin.Title, n.Bulletin.Text)
	}
	maps.Copy(r.told, now)
	r.last = r.Now
	all, _ := json.Marshal(p)
	if text := fmt.Sprint(now) + string(all); private.MatchString(text) {
		r.Fatalf("customers read %q in %s", private.FindString(text), text)
	}
	return p
}

func (r *reader) judge(p *Page, i *Incident) {
	ends := slices.DeleteFunc(slices.Clone(i.Entries), func(e Entry) bool { return e.Stage != Resolved || e.By != "" })
	switch {
	case len(ends) > 1 || len(ends) > 0 && i.Open() && !r.reopened[i.ID]:
		r.Fatalf("it has ended twice, or is open again: %+v", i)
	case !i.Open() && (i.Down || i.Ended.Before(i.Began) || i.Entries[0].Stage != Resolved):
		r.Fatalf("it is over without an end: %+v", i)
	case i.Open() && (p.State == Operational || p.State == InMaintenance):
		r.Fatalf("the page is %s during %+v", p.State, i)
	}
	for _, a := range i.Affected {
		if a.Now.Down() && !slices.ContainsFunc(p.Components, func(c Component) bool { return c.ID == a.ID && worse(c.State, a.Now) == c.State }) {
			r.Fatalf("the row of %s is better than its state in %+v", a.Component, i)
		}
	}
	recovery := func(o Outage) bool { return o.Until.Equal(i.Ended) && !o.Removed }
	if len(ends) > 0 && i.Entries[0].ID == ends[0].ID && ends[0].Ending == "" && !slices.ContainsFunc(r.Outages, recovery) {
		r.Fatalf("it claims a recovery that nobody has seen: %+v", i)
	}
}

// Whatever operators and checks do, customers are told nothing that changes or disappears, and all that has begun gets an end.
func TestNothingIsRewritten(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(rt *rapid.T) {
		r := &reader{T: rt, world: &world{shop(), t}, told: map[string]string{}, reopened: map[string]bool{}}
		r.read()
		for range rapid.IntRange(10, 40).Draw(rt, "steps") {
			r.minute += rapid.SampledFrom([]int{1, 1, 1, 3, 8, 40, 1500}).Draw(rt, "minutes")
			r.Summaries, r.Summed = map[events.Check][]events.Summary{www1: nil, www2: nil, card: nil}, at(r.minute)
			rapid.SampledFrom([]func(){r.flip, r.flip, r.flip, r.edit, r.edit, r.quiet, r.writes, r.restart}).Draw(rt, "step")()
			if rapid.IntRange(0, 4).Draw(rt, "majority") > 0 {
				r.read()
			}
		}
		r.minute++
		for i := range r.Outages {
			if r.Outages[i].Until.IsZero() {
				r.Outages[i].Until = at(r.minute)
			}
		}
		r.read()
		r.minute += 6020
		p := r.read()
		for _, i := range Incidents([]Page{p}, false) {
			if i.Automatic && !r.reopened[i.ID] {
				rt.Fatalf("it stays open, and no person has asked for that: %+v", i)
			}
		}
		for _, m := range p.Maintenance {
			if last := m.Notes[len(m.Notes)-1].Step; last != Completed && last != CalledOff {
				rt.Fatalf("it has no end: %+v", m)
			}
		}
	})
}
