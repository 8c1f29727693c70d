package oncall

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Candidate is one line of a fallback list.
type Candidate struct {
	Place     int    // from 1; candidates with the same place are notified together
	Recipient string // an address, or person/NAME; never a rota
	Why       string // for people, such as "next in the rota (ops)"
	OwnStep   bool   // it is a later step of the person whose address has failed
	Away      bool
}

// FallbackList returns who may be notified if an address fails, in order, and each once:
//
//  1. the later steps of the person whose step it is
//  2. the else of the address
//  3. the else of the person
//  4. the else of the rotas in which she is on call, or is reached by next
//  5. the operators
//  6. the other people of each rota that has her, one after the other
//
// who is that person as person/NAME. If the address was notified as itself, who is the address.
func FallbackList(c events.Catalog, recipients []events.Recipient, who, address string, at time.Time) []Candidate {
	l := fallbackList{c: c, at: at, own: Addresses(c, who)}
	l.addOwnSteps(who, address)
	l.addPlace(l.resolve(c.Recipient(address).Else, "else of "+address))
	l.addPlace(l.resolve(c.Recipient(who).Else, "else of "+who))
	var elseOfRotas []Candidate
	for _, r := range recipients {
		if isNotifiedThrough(c, &r, who, at) {
			elseOfRotas = append(elseOfRotas, l.resolve(r.Else, "else of "+r.Address)...)
		}
	}
	l.addPlace(elseOfRotas)
	l.addPlace(l.resolve(c.Operators(), "operator"))
	l.addRotas(recipients, who)
	return l.all
}

// isNotifiedThrough reports whether a recipient is a rota in which somebody is on call, or is reached by next.
func isNotifiedThrough(c events.Catalog, r *events.Recipient, who string, at time.Time) bool {
	if events.RotaOf(r.Address) == "" {
		return false
	}
	if r.Next > 0 && MayBeOnCall(c, r.Address, who) {
		return true
	}
	onCall, _ := People(c, r.Address, at)
	return has(onCall, who)
}

// fallbackList is a list while it is built.
type fallbackList struct {
	c   events.Catalog
	at  time.Time
	own []string // the addresses of whoever has failed
	all []Candidate
}

// addOwnSteps adds a person's steps after one that has failed. After a call or an SMS they share a place, and those are left out that are
// always sent together with it.
func (l *fallbackList) addOwnSteps(who, address string) {
	file, _ := l.c.PersonOf(who)
	failed := stepAt(&file, address)
	if failed < 0 {
		return
	}
	for i, s := range file.Steps[failed+1:] {
		step := Candidate{Place: i + 1, Recipient: s.To, Why: "later step of " + file.Name, OwnStep: true}
		if IsPhone(address) {
			if s.After <= file.Steps[failed].After {
				continue
			}
			step.Place = 1
		}
		l.all = append(l.all, step)
	}
}

// addRotas adds the people who follow somebody in her rotas. If she is in two, the next person of each shares the first place, and so on.
func (l *fallbackList) addRotas(recipients []events.Recipient, who string) {
	var places [][]Candidate
	for _, r := range recipients {
		if !MayBeOnCall(l.c, r.Address, who) {
			continue
		}
		rota, _ := rotaOf(l.c, r.Address)
		people := l.resolve(order(&rota, l.at, []string{who}), "next in the rota ("+rota.Name+")")
		for i, next := range slices.DeleteFunc(people, l.addsNothing) {
			if i == len(places) {
				places = append(places, nil)
			}
			next.Away = isAway(l.c, next.Recipient, l.at) // In a rota's line, also a shared address is its owner.
			places[i] = append(places[i], next)
		}
	}
	for _, place := range places {
		l.addPlace(place)
	}
}

// resolve returns the candidates that some names stand for. A rota stands for whoever is on call.
func (l *fallbackList) resolve(names []string, why string) (all []Candidate) {
	for _, name := range names {
		people, _, _ := members(l.c, name, l.at)
		for _, p := range people {
			all = append(all, Candidate{Recipient: p, Why: why, Away: !isShared(name) && isAway(l.c, p, l.at)})
		}
	}
	return all
}

// addPlace adds candidates who are notified together.
func (l *fallbackList) addPlace(candidates []Candidate) {
	place := 1
	if len(l.all) > 0 {
		place = l.all[len(l.all)-1].Place + 1
	}
	for _, one := range candidates {
		if !l.addsNothing(one) {
			one.Place = place
			l.all = append(l.all, one)
		}
	}
}

// addsNothing reports whether a candidate is listed already, or has only addresses of whoever has failed.
func (l *fallbackList) addsNothing(one Candidate) bool {
	listed := slices.ContainsFunc(l.all, func(other Candidate) bool { return events.SameRecipient(other.Recipient, one.Recipient) })
	hasOtherAddress := slices.ContainsFunc(Addresses(l.c, one.Recipient), func(address string) bool { return !has(l.own, address) })
	return listed || !hasOtherAddress
}
