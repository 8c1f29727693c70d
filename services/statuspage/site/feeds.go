package site

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/customer"
	"github.com/dmonitor/dmonitor/internal/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// maxEntries limits the feed.
const maxEntries = 100

type atomFeed struct {
	XMLName  xml.Name    `xml:"http://www.w3.org/2005/Atom feed"`
	ID       string      `xml:"id"`
	Title    string      `xml:"title"`
	Subtitle string      `xml:"subtitle"`
	Updated  string      `xml:"updated"`
	Author   string      `xml:"author>name"`
	Links    []atomLink  `xml:"link"`
	Entries  []atomEntry `xml:"entry"`
}

type atomLink struct {
	Rel  string `xml:"rel,attr"`
	Href string `xml:"href,attr"`
}

type atomEntry struct {
	ID        string   `xml:"id"`
	Title     string   `xml:"title"`
	Published string   `xml:"published"`
	Updated   string   `xml:"updated"`
	Link      atomLink `xml:"link"`
	Content   string   `xml:"content"` // Without a type it is text.
}

// feed returns the Atom feed. Each update is an entry of its own, because many readers announce only new entries.
func feed(p *customer.Page) []byte {
	id := "urn:dmonitor:status:" + p.Name
	f := atomFeed{
		ID: id, Title: p.Title + " status", Subtitle: headline(p), Updated: stamp(p.Time), Author: p.Title,
		Links: []atomLink{{"alternate", home(p)}, {"self", home(p) + "feed.atom"}},
	}
	for _, i := range p.Incidents {
		for _, e := range i.Entries {
			text := e.Text
			if !e.Corrected.IsZero() {
				text += "\n\n(corrected)"
			}
			f.Entries = append(f.Entries, atomEntry{
				id + ":" + i.ID + ":" + e.ID, e.Stage.Words() + ": " + i.Title, stamp(e.Time), stamp(edited(&e)), atomLink{"alternate", link(p, i.ID)}, text,
			})
		}
	}
	for _, m := range p.Maintenance {
		const layout = "Mon 2 Jan 2006, 15:04 UTC"
		text := "From " + m.From.UTC().Format(layout) + " to " + m.Until.UTC().Format(layout) + ". " + affects(&m)
		at := stamp(announced(&m))
		f.Entries = append(f.Entries, atomEntry{id + ":" + m.ID, "Maintenance: " + m.Text, at, at, atomLink{"alternate", link(p, m.ID)}, text})
	}
	slices.SortStableFunc(f.Entries, func(a, b atomEntry) int { return cmp.Compare(b.Published, a.Published) })
	f.Entries = f.Entries[:min(len(f.Entries), maxEntries)]
	data, _ := xml.MarshalIndent(f, "", " ") // only strings
	return slices.Concat([]byte(xml.Header), data, []byte("\n"))
}

func affects(m *customer.Maintenance) string { return "Affects " + words.Words{}.List(m.Labels) + "." }

// calendar returns the maintenance as iCalendar (RFC 5545).
func calendar(p *customer.Page) []byte {
	moment := func(t time.Time) string { return t.UTC().Format("20060102T150405Z") }
	text := strings.NewReplacer(`\`, `\\`, ";", `\;`, ",", `\,`, "\n", `\n`).Replace
	lines := []string{
		"BEGIN:VCALENDAR", "VERSION:2.0", "PRODID:-//dmonitor//status page//EN", "X-WR-CALNAME:" + text(p.Title+" maintenance"),
		"LAST-MODIFIED:" + moment(p.Time), "REFRESH-INTERVAL;VALUE=DURATION:PT1H",
	}
	for _, m := range p.Maintenance {
		lines = append(lines, "BEGIN:VEVENT", "UID:"+m.ID+"-"+p.Name+"@dmonitor.invalid", "DTSTAMP:"+moment(p.Time), "DTSTART:"+moment(m.From),
			"DTEND:"+moment(m.Until), "SUMMARY:"+text(p.Title+": "+m.Text), "DESCRIPTION:"+text(affects(&m)), "TRANSP:TRANSPARENT")
		if p.URL != "" {
			lines = append(lines, "URL:"+link(p, m.ID))
		}
		lines = append(lines, "END:VEVENT")
	}
	var out bytes.Buffer
	for _, line := range append(lines, "END:VCALENDAR") {
		const most = 74 // bytes of a line, without the space that continues it
		for len(line) > most {
			part := events.Cut(line, most)
			out.WriteString(part + "\r\n ")
			line = line[len(part):]
		}
		out.WriteString(line + "\r\n")
	}
	return out.Bytes()
}
