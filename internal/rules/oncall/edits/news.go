package edits

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/effects"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostText limits a notification, in bytes.
const mostText = 2 << 10

// letter collects what one address is notified of. Several people may share it, such as a chat.
type letter struct {
	to      string
	people  []string
	effects []effects.Effect
}

// newsOf returns a notification for each address whose people gain or lose time on call, without its key and time.
func newsOf(c *events.Catalog, before, after Files, now time.Time) (all []News) {
	compared := effects.Comparison{Before: before.in(*c), After: after.in(*c), From: now, Until: now.Add(Ahead)}
	doubles := compared.DoublesAmong(before.Peers, after.Peers)
	followRenames(compared.Before, before, after)
	changes := compared.All()
	unaware := compared.Unaware(changes)
	for _, l := range lettersOf(c, compared, changes) {
		all = append(all, News{To: l.to, Title: l.title(compared), Text: l.text(compared, doubles, unaware)})
	}
	return all
}

// followRenames gives a rota of the old configuration its new name, if it is gone and an added one has the same lines.
func followRenames(old *events.Catalog, before, after Files) {
	for _, gone := range slices.Sorted(maps.Keys(before.Rotas)) {
		if _, stays := after.Rotas[gone]; stays {
			continue
		}
		for _, added := range slices.Sorted(maps.Keys(after.Rotas)) {
			if _, existed := old.Rotas[added]; !existed && sameJSON(before.Rotas[gone].Turns, after.Rotas[added].Turns) {
				old.Rotas[added] = old.Rotas[gone]
				delete(old.Rotas, gone)
				break
			}
		}
	}
}

func lettersOf(c *events.Catalog, compared effects.Comparison, changes []effects.Effect) (all []*letter) {
	letters := map[string][]*letter{} // by person, under whichever name
	gaining := compared.Gaining(changes)
	for _, e := range changes {
		var added []*letter
		for _, person := range compared.Concerned(e) {
			key := strings.ToLower(compared.Whose(person))
			if letters[key] == nil {
				addresses := []string{effects.Address(c, person)}
				if compared.Has(gaining, person) {
					addresses = effects.Addresses(c, person)
				}
				all, letters[key] = withReader(all, addresses, person)
			}
			for _, l := range letters[key] {
				if !slices.Contains(added, l) {
					l.effects = append(l.effects, e)
					added = append(added, l)
				}
			}
		}
	}
	return slices.DeleteFunc(all, func(l *letter) bool { return !canBeNotified(c, l.to) })
}

// withReader adds somebody to the letters for some addresses, and returns these letters, too.
func withReader(all []*letter, addresses []string, person string) (_, hers []*letter) {
	for _, address := range addresses {
		i := slices.IndexFunc(all, func(l *letter) bool { return events.SameRecipient(l.to, address) })
		if i < 0 {
			i = len(all)
			all = append(all, &letter{to: address})
		}
		all[i].people = append(all[i].people, person)
		hers = append(hers, all[i])
	}
	return all, hers
}

// canBeNotified reports whether news may go to an address. An edit rings no phone. And whoever has left the team may have lost her file in
// people.d, or that of her channel, by the same edit.
func canBeNotified(c *events.Catalog, address string) bool {
	if channel, _ := events.ChannelOf(address); channel == "" {
		return true
	}
	hasFile := slices.ContainsFunc(c.Recipients, func(r events.Recipient) bool { return events.SameRecipient(r.Address, address) })
	return hasFile && events.PersonName(address) == "" && !oncall.Rings(address)
}

// title puts first what can't wait: that somebody is on call now.
func (l *letter) title(compared effects.Comparison) string {
	for _, e := range l.effects {
		if e.Rota == "" || e.From.After(compared.From) {
			continue
		}
		for _, person := range l.people {
			if compared.Has(e.Is, person) && !compared.Has(e.Was, person) {
				return fmt.Sprintf("%s is on call now (%s), because of an edit", oncall.Names([]string{person}), e.Rota)
			}
		}
	}
	return "An edit has changed the turns of " + oncall.Names(l.people)
}

func (l *letter) text(compared effects.Comparison, doubles []effects.Double, unaware []string) string {
	listed := slices.Clone(l.effects)
	slices.SortStableFunc(listed, func(a, b effects.Effect) int { return a.From.Compare(b.From) })
	own := slices.DeleteFunc(slices.Clone(doubles), func(d effects.Double) bool {
		return !slices.ContainsFunc(d.People, func(person string) bool { return compared.Has(l.people, person) })
	})
	lines := slices.Concat(effects.Lines(listed), l.ownTimes(compared, listed[0]))
	for _, warning := range slices.Concat(firstOf(compared.Gaps(listed)), effects.FirstDoubles(own), unaware) {
		lines = append(lines, "Warning: "+warning)
	}
	return "An edit of the configuration has changed who is on call in the next two weeks.\n\n" +
		events.CleanText(strings.Join(lines, "\n"), mostText) + "\n\nThe next turns: dmonitor oncall\nThe edit: dmonitor audit\n"
}

// ownTimes returns the time of the first effect for each reader whose clock differs from the rota's.
func (l *letter) ownTimes(compared effects.Comparison, first effects.Effect) (lines []string) {
	for _, person := range l.people {
		p, known := compared.After.PersonOf(compared.Whose(person))
		own := effects.Zone(compared.After, p.Name)
		if known && oncall.Moment(first.From, own) != oncall.Moment(first.From, first.Zone) {
			lines = append(lines, fmt.Sprintf("For %s, the first line means %s.", p.Name, effects.Between(first.From, first.Until, own)))
		}
	}
	return lines
}

func firstOf(lines []string) []string { return lines[:min(len(lines), 1)] }
