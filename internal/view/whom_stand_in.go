package view

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// whyStandIn returns the reasons for a step that replaces somebody who is away. Each person has only one first step, so it also names the
// rotas in which the stand-in is on call: those of the check, and those from which stand-ins come.
func whyStandIn(c events.Catalog, check events.Check, s *oncall.Step) []string {
	absent := s.Recipient.Address
	reasons := []string{oncall.Absent([]string{absent})}
	names := slices.Concat(c.Recipient(c.Whose(absent)).Else, c.Recipient(absent).Else, c.Operators())
	for _, r := range oncall.Recipients(c, check) {
		names = append(names, r.Address)
	}
	isNotified := func(person string) bool {
		isHerStep := s.Name != "" && strings.EqualFold(events.PersonName(person), s.Name)
		return isHerStep || slices.ContainsFunc(s.To, func(to string) bool { return events.SameRecipient(to, person) })
	}
	for _, name := range oncall.Once(names) {
		rota, exists := c.Rotas[strings.ToLower(events.RotaOf(name))]
		if shift := rota.On(s.Due); exists && slices.ContainsFunc(shift.People, isNotified) {
			parts := append([]string{fmt.Sprintf("on call (%s)", rota.Name)}, oncall.ShiftChanges(&shift)...)
			reasons = append(reasons, strings.Join(parts, ", "))
		}
	}
	return reasons
}
