// Package rotatext words people, their steps and their absences for commands, pages and notifications. It is pure.
package rotatext

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Names writes people as a rota's file has them: ann, ntfy/bob.
func Names(people []string) string {
	all := make([]string, len(people))
	for i, p := range people {
		all[i] = cmp.Or(events.PersonName(p), p)
	}
	return strings.Join(all, ", ")
}

// Absent says that some people are away.
func Absent(people []string) string {
	if len(people) == 1 {
		return Names(people) + " is away"
	}
	return Names(people) + " are away"
}

// Changes says why other people are on call in a shift than the rota's file says.
func Changes(s *events.Shift) (all []string) {
	if s.Swap != nil {
		all = append(all, "swapped by "+s.Swap.By)
	}
	if len(s.Away) > 0 {
		all = append(all, Absent(s.Away))
	}
	return all
}

// Step names an address, with the person whose step it is, if any: ntfy/ann (ann, step 1).
func Step(address, person string, number int) string {
	if person == "" {
		return address
	}
	return fmt.Sprintf("%s (%s, step %d)", address, person, number)
}
