package rotatext

import (
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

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
