package site

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"errors"
	"io"
	"path"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var now = time.Date(2026, 12, 15, 3, 14, 20, 0, time.UTC)

// filesWith returns the files of a page that has a text wherever people write, and the word "planted" in all that is private.
func filesWith(t *testing.T, text string) map[string][]byte {
	t.Helper()
	own := map[string]string{} // for the page's own words, which are text, too
	if strings.HasPrefix(text, "own") {
		for _, k := range words.Keys() {
			own[k] = text + words.Words{}.Say(words.Key(k))
		}
	}
	c, name := events.Check{Host: "planted-host", Test: "planted-test"}, strings.ReplaceAll(text, "/", "")
	f := customer.Facts{
		Now: now, States: map[events.Check]events.CheckState{}, Outages: []customer.Outage{{ID: "planted-outage", Check: c, From: now.Add(-time.Hour)}},
		Catalog: events.Catalog{Checks: map[events.Check]events.Definition{c: {Note: "planted-note"}}, Pages: []events.StatusPage{{
			Name: "shop", Title: text, Words: own, Subscribe: "https://lists.example.com/" + text,
			Recipients: []string{"planted@example.com"}, LogoSVG: []byte("<svg><script>alert(1)</script></svg>"),
			Components: []events.Component{{Name: name + "/" + name, Checks: []string{"planted-host"}}, {Name: "..", Checks: []string{"planted-*"}}},
		}}},
		Silences: []events.Silence{
			{ID: "planted", Pattern: "planted-host", From: now.Add(time.Hour), Until: now.Add(2 * time.Hour), Because: "public: " + text, By: "planted"},
			{ID: "planted", Pattern: "planted-host", From: now, Until: now.Add(time.Hour), Because: "planted"},
		},
		Updates: []customer.Update{{ID: "u", Incident: "i", Page: "shop", Opens: true, Time: now, By: "planted", Stage: customer.Identified, Title: text, Text: text}},
	}
	files, err := Files(&f.Pages()[0], &f.Catalog.Pages[0])
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// No file names anything private, people's text is text in every format, and every file about the state has its time.
func FuzzFiles(f *testing.F) {
	for _, s := range []string{`<script>alert("x")</script>`, `"><img src=x onerror=alert(1)>]]>&amp;`, "a\nEND:VEVENT\nb;c,d\\", strings.Repeat("äö€", 60), "\uffff"} {
		f.Add(s)
		f.Add("own" + s)
	}
	for _, s := range []string{`https://a.example/"onclick="x`, "(https://a.example/?a=1&b='2'), http://b.example javascript:alert(1)", `<a href="https://a.example">`} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if text = events.CleanText(text, 500); strings.Contains(strings.ToLower(text), "planted") {
			return
		}
		for name, data := range filesWith(t, text) {
			s := string(data)
			if strings.Contains(s, "planted") || path.Clean("/"+name) != "/"+name {
				t.Errorf("%s has something private, or is outside the folder:\n%s", name, s)
			}
			if !strings.HasPrefix(name, "page.") && !strings.Contains(s, "2026-12-15T03:14:00Z") && !strings.Contains(s, "20261215T031400Z") {
				t.Errorf("%s lacks its time", name)
			}
			if err := wellFormed(path.Ext(name), data); err != nil {
				t.Errorf("%s: %v:\n%s", name, err, s)
			}
		}
	})
}

var (
	anchor      = regexp.MustCompile(`<a\b[^>]*>[^<]*`)
	ourLink     = regexp.MustCompile(`^<a( class="\w+")? href="((\.\.?/)?((history|updates)/(#\w+)?|maintenance.ics|api/v2/summary.json)?"|https://lists[^"]*" rel="noopener")>`)
	peoplesLink = regexp.MustCompile(`^<a href="(https://[^"\s]+)" rel="nofollow noopener noreferrer">(.*)$`)
)

func wellFormed(ext string, data []byte) error {
	switch s := string(data); ext {
	case ".html":
		if strings.Count(s, "<script") != 1 || strings.Count(s, "<img") != 1 {
			return errors.New("want only our script, and the logo")
		}
		for _, m := range anchor.FindAllStringSubmatch(s, -1) {
			if p := peoplesLink.FindStringSubmatch(m[0]); !ourLink.MatchString(m[0]) && (p == nil || p[1] != p[2]) {
				return errors.New("want only our links, and https addresses that show where they lead: " + m[0])
			}
		}
	case ".json":
		return json.Unmarshal(data, new(apiFile))
	case ".ics":
		for line := range strings.SplitSeq(s, "\r\n") {
			if len(line) > 75 || events.CleanText(line, 75) != line || strings.Contains(line, "\n") {
				return errors.New("a line is too long, or broken")
			}
		}
		if strings.Count(s, "\nEND:VEVENT") != 1 {
			return errors.New("want one event")
		}
	case ".svg", ".atom", ".rss":
		for d := xml.NewDecoder(bytes.NewReader(data)); ; {
			token, err := d.Token()
			if e, ok := token.(xml.StartElement); ok && (e.Name.Local == "script" || e.Name.Local == "img") {
				return errors.New("text has become an element")
			} else if errors.Is(err, io.EOF) {
				return nil
			} else if err != nil {
				return err
			}
		}
	}
	return nil
}

func TestStatuspageFormat(t *testing.T) {
	t.Parallel()
	var got struct {
		Status     struct{ Indicator string }
		Components []struct {
			ID, Name, Status string
			Group            bool
			GroupID          string `json:"group_id"`
		}
		Incidents []struct {
			Status, Impact string
			Updates        []struct{ Status, Body string } `json:"incident_updates"`
		}
		Maintenance []struct {
			Status string
			For    time.Time `json:"scheduled_for"`
		} `json:"scheduled_maintenances"`
	}
	files := filesWith(t, "Cards")
	if err := json.Unmarshal(files["api/v2/summary.json"], &got); err != nil {
		t.Fatal(err)
	}
	if c := got.Components; got.Status.Indicator != "critical" || len(c) != 3 || !c[0].Group || c[1].GroupID != c[0].ID || c[1].Status != "major_outage" {
		t.Errorf("status and components: %+v", got)
	}
	if i := got.Incidents; len(i) != 2 || i[0].Status != "identified" || i[1].Impact != "major" || i[1].Updates[0].Status != "investigating" {
		t.Errorf("incidents: %+v", i)
	}
	if m := got.Maintenance; len(m) != 1 || m[0].Status != "scheduled" || !m[0].For.Equal(now.Add(time.Hour)) {
		t.Errorf("maintenance: %+v", m)
	}
	if active := string(files["api/v2/scheduled-maintenances/active.json"]); !strings.Contains(active, `"scheduled_maintenances":[]`) {
		t.Errorf("an empty list must be there: %s", active)
	}
}
