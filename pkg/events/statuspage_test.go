package events_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func samplePages() *events.Contribution {
	return &events.Contribution{Node: "tokyo-1", Time: at(-time.Hour), Pages: []events.StatusPage{{
		Name: "shop", Title: "Example Shop", URL: "https://status.example.com", After: events.Millis(2 * time.Minute), Edited: at(-24 * time.Hour),
		Components: []events.Component{
			{Name: "Payments/Cards", Checks: []string{"api.example.com/https"}},
			{Name: "Pipelines", Title: "CI/CD", Checks: []string{"ci.example.com/https"}},
			{Name: "Support phone"},
		},
		Language: "de", Words: map[string]string{"operational": "Läuft"}, Subscribe: "https://lists.example.com/shop",
	}}}
}

func (g gen) statusPage() events.StatusPage {
	p := events.StatusPage{
		Name: g.from(lower, 1, 9), Title: g.from(lower, 1, 99), After: g.between(0, time.Hour), Edited: g.time(),
		Components: some(g, 3, func() events.Component {
			return events.Component{Name: g.from(lower, 1, 9), Title: pick(g, []string{"", "CI/CD"}), Checks: some(g, 2, g.host)}
		}),
		Language:  pick(g, []string{"", "de", "pt-BR", "zh-Hant-TW"}),
		Words:     pick(g, []map[string]string{nil, {}, {g.from(lower, 1, 30): "{" + g.from(lower, 1, 99) + "} «é»"}}),
		Subscribe: pick(g, []string{"", "http://example.com/?list=a#join", "mailto:join@example.com?subject=subscribe"}),
	}
	if p.Subscribe == "" {
		p.Mail = pick(g, []*events.PageMail{nil, g.pageMail()})
	}
	return p
}

func TestValidateStatusPage(t *testing.T) {
	t.Parallel()
	for want, edit := range map[string]func(*events.StatusPage){
		"":                        func(p *events.StatusPage) { p.Words["of_a_later_release"] = "with {another} placeholder" },
		"language":                func(p *events.StatusPage) { p.Language = `de" lang="` },
		"subscribe":               func(p *events.StatusPage) { p.Subscribe = "ftp://example.com" },
		"the name of a component": func(p *events.StatusPage) { p.Components[0].Title = " " },
		"the key of a text":       func(p *events.StatusPage) { p.Words[""] = "a" },
		"and: want one line":      func(p *events.StatusPage) { p.Words["and"] = "a\nb" },
		"and: 1001 bytes":         func(p *events.StatusPage) { p.Words["and"] = strings.Repeat("a", 1001) },
		"more than 24 KiB":        func(p *events.StatusPage) { p.Words = manyWords(25) },
	} {
		c := samplePages()
		edit(&c.Pages[0])
		if _, err := events.Encode(c); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// manyWords returns texts of about 1 KB each, which JSON makes twice as long.
func manyWords(n int) map[string]string {
	all := map[string]string{}
	for i := range n {
		all[fmt.Sprintf("%024d", i)] = strings.Repeat(`"`, 1000)
	}
	return all
}

// The components are what a file of 64 KiB can have.
func TestLargestPagesFitIntoAMessage(t *testing.T) {
	t.Parallel()
	c, name := samplePages(), strings.Repeat("a", events.MaxPageText)
	p := &c.Pages[0]
	p.LogoPNG, p.Style, p.Words = make([]byte, events.MaxLogo), strings.Repeat("\n", events.MaxStyle), manyWords(24)
	p.Components = slices.Repeat([]events.Component{{Name: name, Title: name, Checks: slices.Repeat([]string{name[:45]}, 10)}}, events.MaxComponents)
	c.Pages = slices.Repeat(c.Pages, events.MaxPagesBytes/(events.MaxLogo+events.MaxStyle+(24+64)<<10))
	if _, err := events.Encode(c); err != nil {
		t.Error(err)
	}
}
