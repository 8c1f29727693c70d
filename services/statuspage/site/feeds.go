package site

import (
	"cmp"
	"encoding/xml"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/words"
)

// maxEntries limits the feeds.
const maxEntries = 100

// feedEntry is an update of an incident, or a note about maintenance. Each is an entry of its own, because many readers announce only new entries.
type feedEntry struct {
	id, title, link, text string
	published, updated    time.Time
}

func feedID(p *customer.Page) string { return "urn:dmonitor:status:" + p.Name }

// feedEntries returns the newest entries, the newest first.
func feedEntries(p *customer.Page) (all []feedEntry) {
	for _, i := range p.Incidents {
		for _, e := range i.Entries {
			text := e.Text
			if !e.Corrected.IsZero() {
				text += "\n\n(" + p.Words.Say(words.Corrected) + ")"
			}
			all = append(all, feedEntry{feedID(p) + ":" + i.ID + ":" + e.ID, e.Heading + ": " + e.Title, link(p, i.ID), text, e.Time, edited(&e)})
		}
	}
	for _, m := range p.Maintenance {
		news := slices.DeleteFunc(slices.Clone(m.Notes), func(n customer.Note) bool { return n.Quiet })
		for at, n := range slices.Backward(news) {
			id, text := feedID(p)+":"+m.ID, n.Text
			if at > 0 {
				id += ":" + n.ID
			} else {
				text += " " + affects(p.Words, m.Notes[0].Labels)
			}
			all = append(all, feedEntry{id, n.Heading + ": " + n.Title, link(p, m.ID), text, n.Time, n.Time})
		}
	}
	slices.SortStableFunc(all, func(a, b feedEntry) int { return b.published.Compare(a.published) })
	return all[:min(len(all), maxEntries)]
}

func affects(w words.Words, labels []string) string {
	return w.Say(words.Affects, "components", w.List(labels))
}

// feedUpdated returns when an entry was last added or corrected; without any, a time that doesn't tick either.
func feedUpdated(p *customer.Page, entries []feedEntry) (last time.Time) {
	for _, e := range entries {
		last = moment.Later(last, e.updated)
	}
	if len(p.Components) > 0 {
		last = cmp.Or(last, p.Components[0].Added)
	}
	return cmp.Or(last, p.Time)
}

type atomFeed struct {
	XMLName  xml.Name    `xml:"http://www.w3.org/2005/Atom feed"`
	Language string      `xml:"http://www.w3.org/XML/1998/namespace lang,attr,omitempty"`
	ID       string      `xml:"id"`
	Title    string      `xml:"title"`
	Subtitle string      `xml:"subtitle"`
	Time     string      `xml:",comment"` // of the state in Subtitle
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

func atom(p *customer.Page, entries []feedEntry) []byte {
	f := atomFeed{
		Language: p.Words.Language, ID: feedID(p), Title: p.Words.Say(words.PageTitle, "title", p.Title), Subtitle: headline(p), Time: stamp(p.Time),
		Updated: stamp(feedUpdated(p, entries)), Author: p.Title, Links: []atomLink{{"alternate", home(p)}, {"self", home(p) + "feed.atom"}},
	}
	for _, e := range entries {
		f.Entries = append(f.Entries, atomEntry{e.id, e.title, stamp(e.published), stamp(e.updated), atomLink{"alternate", e.link}, e.text})
	}
	return xmlFile(f)
}

type rssFeed struct {
	XMLName xml.Name   `xml:"rss"`
	Version string     `xml:"version,attr"`
	Channel rssChannel `xml:"channel"`
}

type rssChannel struct {
	Title       string    `xml:"title"`
	Link        string    `xml:"link"`
	Description string    `xml:"description"`
	Time        string    `xml:",comment"` // of the state in Description
	Language    string    `xml:"language"`
	Published   string    `xml:"pubDate"`
	Items       []rssItem `xml:"item"`
}

type rssItem struct {
	Title       string `xml:"title"`
	Description string `xml:"description"` // is HTML
	Published   string `xml:"pubDate"`
	Link        string `xml:"link"`
	ID          rssID  `xml:"guid"`
}

type rssID struct {
	IsLink bool   `xml:"isPermaLink,attr"`
	ID     string `xml:",chardata"`
}

// rss returns the same feed as RSS 2.0. Many scripts for Statuspage read only that.
func rss(p *customer.Page, entries []feedEntry) []byte {
	date := func(t time.Time) string { return t.UTC().Format(time.RFC1123Z) }
	c := rssChannel{
		Title: p.Words.Say(words.PageTitle, "title", p.Title), Link: home(p), Description: headline(p), Time: stamp(p.Time), Language: language(p),
		Published: date(feedUpdated(p, entries)),
	}
	for _, e := range entries {
		c.Items = append(c.Items, rssItem{e.title, strings.ReplaceAll(words.HTML(e.text), "\n", "<br>\n"), date(e.published), e.link, rssID{ID: e.id}})
	}
	return xmlFile(rssFeed{Version: "2.0", Channel: c})
}

func xmlFile[T atomFeed | rssFeed](feed T) []byte {
	data, _ := xml.MarshalIndent(feed, "", " ") // All of its fields can be encoded.
	return slices.Concat([]byte(xml.Header), data, []byte("\n"))
}
