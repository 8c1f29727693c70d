//go:build browser

package browser

import (
	"fmt"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const shopLogo = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 34 34"><rect width="34" height="34" rx="10" fill="#fff"/>` +
	`<path d="M10.5 13h13l1 12h-15zM13.5 16v-4a3.5 3.5 0 0 1 7 0v4" fill="none" stroke="#3b2a7a" stroke-width="2" stroke-linejoin="round"/></svg>`

// shopStory returns the facts about a shop that is 90 days old, and has an incident now. In German it has also withdrawn an incident, has cancelled
// maintenance, and plans a second night.
func shopStory(t *testing.T, now time.Time, language string) *customer.Facts {
	const day = 24 * time.Hour
	now, german := now.Truncate(time.Second), language == "de"
	in := func(en, de string) string { return map[bool]string{false: en, true: de}[german] }
	page := events.StatusPage{
		Name: "shop", Title: in("Example Shop", "Beispielladen"), Home: "https://www.example.com/", After: events.Millis(2 * time.Minute),
		LogoSVG: []byte(shopLogo), Style: ":root { --brand: #3b2a7a; }", Language: language, Subscribe: "https://lists.example.com/shop",
	}
	f := &customer.Facts{States: map[events.Check]events.CheckState{}, Summaries: map[events.Check][]events.Summary{}}
	f.Catalog.Checks = map[events.Check]events.Definition{}
	check := func(component, n int) events.Check {
		return events.Check{Host: fmt.Sprint("h", component), Test: fmt.Sprint("t", n)}
	}
	for i, name := range []string{
		in("Shopping/Web shop", "Einkaufen/Webshop"), in("Shopping/Search", "Einkaufen/Suche"), in("Shopping/Checkout", "Einkaufen/Kasse"),
		in("Payments/Cards", "Bezahlen/Karten"), in("Payments/Invoices", "Bezahlen/Rechnungen"),
	} {
		page.Components = append(page.Components, events.Component{Name: name, Checks: []string{check(i, 0).Host}})
		for n := range 2 {
			f.Catalog.Checks[check(i, n)] = events.Definition{}
			for back := range map[bool]int{true: 60, false: 90}[i == 4] {
				f.Summaries[check(i, n)] = append(f.Summaries[check(i, n)], events.Summary{
					Period: events.Day, From: now.Add(-time.Duration(back) * day).Truncate(day), Up: events.Millis(day),
				})
			}
		}
	}
	if german {
		page.Components = append(page.Components, events.Component{Name: "Kundendienst", Title: "Telefon/Chat"})
	}
	f.Catalog.Pages = []events.StatusPage{page}
	past := now.Add(-26 * day).Truncate(day)
	f.Planned = []customer.Planned{{
		Page: "shop",
		ID:   "m", Text: in("Faster search", "Schnellere Suche"), From: past, Until: past.Add(time.Hour), Components: []string{page.Components[1].Name},
	}}
	store := func(at time.Time) {
		f.Now = at
		*f = *f.Advanced()
	}
	say := func(at time.Time, stage customer.Stage, title, text string) {
		store(at)
		u, err := f.Write(customer.Request{Incident: f.Pages()[0].Incidents[0].ID, Stage: stage, Title: title, Text: text}, "ann", text)
		if f.Updates = append(f.Updates, u); err != nil {
			t.Fatal(err)
		}
		store(at)
	}
	fail := func(back, component, checks, minutes int, stage customer.Stage, title, text string) {
		from, lasted := now.Add(-time.Duration(back)*day), time.Duration(minutes)*time.Minute
		for n := range checks {
			f.Outages = append(f.Outages, customer.Outage{ID: fmt.Sprint(back, n), Check: check(component, n), From: from, Until: from.Add(lasted)})
			s := &f.Summaries[check(component, n)][back]
			s.Down, s.Downtimes = events.Millis(lasted), []events.Downtime{{From: from, Until: from.Add(lasted), Down: events.Millis(lasted)}}
		}
		say(from.Add(time.Hour), stage, title, text)
	}
	fail(20, 0, 1, 19, customer.Resolved, in("Slow pages in some regions", "Langsame Seiten in einigen Regionen"),
		in("A network provider fixed a routing fault.", "Ein Netzbetreiber hat einen Fehler behoben."))
	fail(9, 3, 2, 41, customer.Resolved, in("Card payments were declined", "Kartenzahlungen wurden abgelehnt"),
		in("Our payment provider had an outage. Invoices were not affected.", "Unser Zahlungsdienst war ausgefallen (Bericht: https://example.com/blog/karten)."))
	if german {
		fail(5, 1, 2, 12, customer.Withdraw, "", "Das war ein Fehler in unserer Überwachung. Die Suche lief die ganze Zeit.")
	}
	fail(2, 2, 1, 26, customer.Resolved, in("Errors at checkout", "Fehler an der Kasse"),
		in("A database ran out of connections. We raised the limit.", "Eine Datenbank war überlastet. Wir haben sie vergrößert."))
	plan := func(host string, ahead time.Duration, text string) {
		from := now.Add(ahead).Truncate(day).Add(4 * time.Hour)
		f.Silences = append(f.Silences, events.Silence{ID: fmt.Sprint(host, ahead), Pattern: host, From: from, Until: from.Add(time.Hour), Because: "public: " + text})
	}
	if german {
		plan("h0", 3*day, "Umzug in ein neues Rechenzentrum")
		store(now.Add(-day))
		f.Silences = nil
		plan("h3", 8*day, "Wir erneuern unser Zahlungssystem.")
	}
	plan("h3", 7*day, in("payment system upgrade", "Wir erneuern unser Zahlungssystem."))
	store(now.Add(-time.Hour))
	f.Outages = append(f.Outages, customer.Outage{ID: "now", Check: check(2, 0), From: now.Add(-23 * time.Minute)})
	say(now.Add(-16*time.Minute), customer.Investigating, in("Some orders fail at checkout", "Einige Bestellungen schlagen fehl"),
		in("Some customers see an error when they place an order. We are looking into it.", "Manche Kunden sehen beim Bestellen einen Fehler. Wir suchen die Ursache."))
	say(now.Add(-5*time.Minute), customer.Identified, "", in(
		"A database is not accepting connections, and we are switching to its standby. If your order failed, you were not charged.",
		"Eine Datenbank antwortet nicht. Wir schalten auf den Ersatz um. Mehr dazu: https://example.com/hilfe/bestellung-fehlgeschlagen."))
	store(now)
	return f
}
