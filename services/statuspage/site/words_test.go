package site

import (
	"html"
	"path"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/words"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// readable finds what people read in a file, by its extension.
var readable = map[string]*regexp.Regexp{
	".html": regexp.MustCompile(`>([^<]+)| (?:title|aria-label|alt|data-local)="([^"]*)"`),
	".svg":  regexp.MustCompile(`>([^<]+)`),
	".atom": regexp.MustCompile(`<(?:title|subtitle|name|content)>([^<]*)`),
	".rss":  regexp.MustCompile(`<(?:title|description)>([^<]*)`),
	".json": regexp.MustCompile(`"(?:name|description|body)":"([^"]*)"`),
	".ics":  regexp.MustCompile(`(?m)^(?:X-WR-CALNAME|SUMMARY|DESCRIPTION):(.*)`),
}

// allSaid returns what customers read in files and mails during a story in which everything happens.
func allSaid(t *testing.T, language string, own map[string]string) map[string]bool {
	s, said := newStory(t, language, own), map[string]bool{}
	look := func() {
		for name, data := range s.files() {
			if find := readable[path.Ext(name)]; find != nil {
				for _, m := range find.FindAllStringSubmatch(strings.ReplaceAll(string(data), "\r\n ", ""), -1) {
					said[html.UnescapeString(strings.Join(m[1:], ""))] = true
				}
			}
		}
		for _, n := range s.Notices() {
			said[n.Bulletin.Title+" "+n.Bulletin.Text] = true
		}
	}
	s.Summaries[checkOf("1")] = []events.Summary{{From: now.Add(-day).Truncate(day), Up: events.Millis(day), Down: events.Millis(time.Minute)}}
	look()
	s.page.URL, s.page.Home, s.page.Subscribe = "https://1", "https://2", "https://3"
	u := s.write(customer.Request{Title: "5"})
	look()
	s.write(customer.Request{Incident: u.Incident, Stage: customer.Identified, Text: "6"})
	s.write(customer.Request{Incident: u.Incident, Stage: customer.Monitoring, Text: "7"})
	s.Updates[1].Corrected = s.Now
	s.write(customer.Request{Incident: u.Incident, Stage: customer.Resolved})
	id := s.fail("1", "2", "3")
	s.after(time.Minute)
	look()
	s.recover(2 * time.Hour)
	look()
	s.write(customer.Request{Incident: id, Stage: customer.Withdraw})
	s.fail("1", "2", "3", "4")
	look()
	s.recover(3 * day)
	s.fail("4")
	s.page.Components[3].Checks = nil
	s.after(time.Hour)
	for n := range nextNights + 2 {
		s.plan("1", time.Duration(n+1)*day, "")
	}
	s.plan("2", time.Hour, "8")
	s.Silences[nextNights+2].Until = s.Now.Add(3 * time.Hour)
	s.after(time.Minute)
	s.Silences[nextNights+2].Because, s.Silences = "public: 9", s.Silences[1:]
	s.after(time.Hour)
	look()
	s.Silences[nextNights+1].Until = s.Now.Add(time.Hour)
	s.after(time.Minute)
	s.Silences[nextNights+1].Pattern = "*"
	s.after(time.Minute)
	look()
	s.after(3 * time.Hour)
	s.Updates = append(s.Updates, customer.Update{ID: "u", Incident: "i", Page: "shop", Time: s.Now, Stage: customer.Resolved, Text: "0"}) // from format 3
	s.after(time.Minute)
	look()
	nightly := events.Window{Days: events.Weekdays(), At: "04:00", For: events.Millis(time.Hour), Because: "public: 10"}
	s.Catalog.Hosts = map[string]events.HostFile{"h3": {Windows: []events.Window{nightly}, Planned: s.Now}}
	s.after(time.Minute)
	look()
	s.Unread, s.Records = true, nil
	look()
	return said
}

// Customers can read each text, and they read nothing else.
func TestAllWordsHaveKeys(t *testing.T) {
	t.Parallel()
	own, placeholders := map[string]string{}, regexp.MustCompile(`\{\w+\}`)
	for _, k := range words.Keys() {
		own[k] = "⟦" + k + "⟧" + strings.Join(placeholders.FindAllString(words.Words{}.Say(words.Key(k)), -1), " ")
	}
	own["months"], own["weekdays"] = strings.Repeat("⟦months⟧,", 11)+"⟦months⟧", strings.Repeat("⟦weekdays⟧,", 6)+"⟦weekdays⟧"
	used := map[string]bool{"⟦" + string(words.Starting) + "⟧": true} // The server says it.
	keys, noWords := regexp.MustCompile(`⟦\w+⟧`), regexp.MustCompile(`UTC|\dT\d|\dZ|<br>|\{zone\}|^(…|https://1)/[\w/.]+$|https://`)
	for text := range allSaid(t, "fr", own) {
		for _, k := range keys.FindAllString(text, -1) {
			used[k] = true
		}
		if rest := noWords.ReplaceAllString(keys.ReplaceAllString(text, ""), ""); regexp.MustCompile(`\pL`).MatchString(rest) {
			t.Errorf("these words have no key: %q in %q", rest, text)
		}
	}
	for k := range own {
		if !used["⟦"+k+"⟧"] && !words.OfSignup(k) && !words.OfReport(k) { // Packages subscription and customer test those.
			t.Errorf("nobody reads the text %s", k)
		}
	}
}

// A German page has no word that only the English texts have.
func TestGermanHasNoEnglish(t *testing.T) {
	t.Parallel()
	word, addresses := regexp.MustCompile(`\pL{2,}`), regexp.MustCompile(`\{\w+\}|(…|https:/)/\S*`)
	wordsIn := func(text string) []string {
		return word.FindAllString(strings.ToLower(addresses.ReplaceAllString(text, "")), -1)
	}
	english := map[string]bool{}
	for _, language := range []string{"en", "de"} {
		for _, k := range words.Keys() {
			for _, w := range wordsIn(words.Words{Language: language}.Say(words.Key(k))) {
				english[w] = language == "en"
			}
		}
	}
	for text := range allSaid(t, "de", nil) {
		for _, w := range wordsIn(text) {
			if english[w] {
				t.Errorf("%q in %q", w, text)
			}
		}
	}
	s := newStory(t, "de", nil)
	s.want("history/index.html", `<html lang="de">`)
	s.want("badge.svg", ">In Betrieb<")
}
