package site

import (
	"encoding/json"
	"encoding/xml"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const day = 24 * time.Hour

var drawings = regexp.MustCompile(`(?s)<svg.*?</svg>`)

// story is a page through time. Its people write only digits, so all letters in its files are dmonitor's.
type story struct {
	*customer.Facts
	t    *testing.T
	page *events.StatusPage
}

// newStory begins with the components 1 to 4, which have the hosts h1 to h4.
func newStory(t *testing.T, language string, own map[string]string) *story {
	page := events.StatusPage{Name: "shop", Title: "0", Language: language, Words: own, Recipients: []string{"news@example.com"}}
	f := &customer.Facts{Now: now, States: map[events.Check]events.CheckState{}, Summaries: map[events.Check][]events.Summary{}}
	f.Catalog.Checks = map[events.Check]events.Definition{}
	for _, name := range []string{"1", "2", "3", "4"} {
		page.Components = append(page.Components, events.Component{Name: name, Checks: []string{"h" + name}})
		f.Catalog.Checks[checkOf(name)] = events.Definition{}
	}
	f.Catalog.Pages = []events.StatusPage{page}
	return (&story{f, t, &f.Catalog.Pages[0]}).after(0)
}

func checkOf(component string) events.Check { return events.Check{Host: "h" + component, Test: "t"} }

// after stores what has happened, lets time pass, and stores again.
func (s *story) after(d time.Duration) *story {
	s.Facts = s.Advanced()
	s.Now = s.Now.Add(d)
	s.Facts = s.Advanced()
	return s
}

// fail begins outages, and returns their incident.
func (s *story) fail(components ...string) string {
	s.after(time.Minute)
	for _, c := range components {
		s.Outages = append(s.Outages, customer.Outage{ID: fmt.Sprint("o", len(s.Outages)), Check: checkOf(c), From: s.Now.Add(-time.Second)})
	}
	return s.after(time.Minute).Pages()[0].Incidents[0].ID
}

// recover ends all outages after a time.
func (s *story) recover(after time.Duration) {
	s.after(after)
	for i := range s.Outages {
		if s.Outages[i].Until.IsZero() {
			s.Outages[i].Until = s.Now
		}
	}
	s.after(time.Hour)
}

func (s *story) write(r customer.Request) customer.Update {
	s.t.Helper()
	r.Page = s.page.Name
	u, err := s.Write(r, "ann", fmt.Sprint(len(s.Updates)))
	if err != nil {
		s.t.Fatal(err)
	}
	s.Updates = append(s.Updates, u)
	s.after(time.Second)
	return u
}

// plan announces an hour of maintenance.
func (s *story) plan(component string, in time.Duration, text string) {
	from := s.Now.Add(in)
	s.Silences = append(s.Silences, events.Silence{ID: stamp(from), Pattern: "h" + component, From: from, Until: from.Add(time.Hour), Because: "public: " + text})
	s.after(time.Minute)
}

func (s *story) files() map[string][]byte {
	s.t.Helper()
	files, err := Files(&s.Pages()[0], s.page)
	if err != nil {
		s.t.Fatal(err)
	}
	return files
}

// want checks that a file has some texts, and lacks those that begin with !.
func (s *story) want(file string, texts ...string) {
	s.t.Helper()
	data := string(s.files()[file])
	for _, text := range texts {
		if bare, lacks := strings.CutPrefix(text, "!"); strings.Contains(data, bare) == lacks {
			s.t.Errorf("%s: want %s in\n%.6000s", file, text, drawings.ReplaceAllString(data, ""))
		}
	}
}

func (s *story) api(name string) (f apiFile) {
	s.t.Helper()
	if err := json.Unmarshal(s.files()["api/v2/"+name+".json"], &f); err != nil {
		s.t.Fatal(err)
	}
	return f
}

func (s *story) feed() (f atomFeed) {
	s.t.Helper()
	if err := xml.Unmarshal(s.files()["feed.atom"], &f); err != nil {
		s.t.Fatal(err)
	}
	return f
}
