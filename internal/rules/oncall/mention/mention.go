// Package mention decides whom a chat mentions, and when to ask the chat for a person's id.
//
// A target is rota/NAME, person/NAME or a mail address. The chat finds people by their mail addresses. Everybody who may be on call is looked up
// ahead, so neither a notification nor a hand-over waits for the chat.
package mention

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// IsTarget reports whether a text has the form of a target.
func IsTarget(s string) bool {
	if events.ValidateRecipient(s) != nil {
		return false
	}
	channel, _ := events.ChannelOf(s)
	return slices.Contains([]string{"", events.RotaChannel, events.PersonChannel}, channel)
}

// OnCall returns the people for whom targets stand at a moment. A rota that doesn't exist stands for itself, and has no address.
func OnCall(c events.Catalog, targets []string, at time.Time) (people []string) {
	for _, target := range targets {
		if _, exists := rotaOf(c, target); events.RotaOf(target) != "" && !exists {
			people = append(people, target)
			continue
		}
		now, _ := oncall.People(c, target, at)
		people = append(people, now...)
	}
	return oncall.Once(people)
}

// Everybody returns the people whom targets name, whether they are on call or not.
func Everybody(c events.Catalog, targets []string) (people []string) {
	for _, target := range targets {
		if rota, exists := rotaOf(c, target); exists {
			people = append(people, rota.Everybody()...)
		} else {
			people = append(people, target)
		}
	}
	return oncall.Once(people)
}

func rotaOf(c events.Catalog, target string) (events.Rota, bool) {
	rota, exists := c.Rotas[strings.ToLower(events.RotaOf(target))]
	return rota, exists
}

// Addresses returns the mail addresses by which a chat may know somebody: her login first, then her steps.
func Addresses(c events.Catalog, who string) (all []string) {
	candidates := []string{who}
	if p, exists := c.Logins.Person(events.PersonName(who)); exists {
		candidates = []string{p.Login}
		for _, s := range p.Steps {
			candidates = append(candidates, s.To)
		}
	}
	for _, address := range candidates {
		address = strings.ToLower(address)
		if strings.Contains(address, "@") && !slices.Contains(all, address) {
			all = append(all, address)
		}
	}
	return all
}
