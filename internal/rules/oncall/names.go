package oncall

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Names writes people as a rota's file has them: ann, ntfy/bob; or nobody.
func Names(people []string) string {
	all := make([]string, len(people))
	for i, p := range people {
		all[i] = cmp.Or(events.PersonName(p), p)
	}
	return cmp.Or(strings.Join(all, ", "), "nobody")
}

// Absent says that some people are away.
func Absent(people []string) string {
	if len(people) == 1 {
		return Names(people) + " is away"
	}
	return Names(people) + " are away"
}

// ShiftChanges says why other people are on call in a shift than the rota's file says.
func ShiftChanges(s *events.Shift) (all []string) {
	if s.Swap != nil {
		all = append(all, "swapped by "+s.Swap.By)
	}
	if len(s.Away) > 0 {
		all = append(all, Absent(s.Away))
	}
	return all
}

// StepName names an address, with the person whose step it is, if any: ntfy/ann (ann, step 1).
func StepName(address, person string, number int) string {
	if person == "" {
		return address
	}
	return fmt.Sprintf("%s (%s, step %d)", address, person, number)
}

// WithoutRota says who is notified in place of a rota that doesn't exist. An operator that is such a rota counts as none.
func WithoutRota(c events.Catalog) string {
	for _, operator := range c.Operators() {
		rota := events.RotaOf(operator)
		if _, exists := c.Rotas[strings.ToLower(rota)]; exists || rota == "" {
			return "the operators are notified"
		}
	}
	return "everybody is notified, because there is no operator"
}
