// Package rights decides which changes a role and a list of hosts allow. The web page and the API ask it through package access, and the
// bus asks it for commands with credentials. So a person has the same rights on every way in. The package is pure.
package rights

import (
	"path"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Everything is the pattern for a change that concerns no single host. Only people without a limit may make it.
const Everything = "*"

// Grant is what one person may change.
type Grant struct {
	Name    string
	Role    events.PersonRole
	Hosts   []string        // empty: everything
	Catalog *events.Catalog // nil: it has no groups and no parents
}

// deny says to a person which right she lacks.
func deny(format string, args ...any) error { return refusal.Newf(refusal.Forbidden, format, args...) }

// May returns nil if the person has a role, and may change all that the patterns match, now and later. A pattern is a host, a check, or
// any other that events.ValidatePattern accepts. A customer counts as having no role.
func (g Grant) May(role events.PersonRole, patterns ...string) error {
	if g.IsCustomer() {
		return deny("%s is a customer, and may see only her status pages.", g.Name)
	}
	if !g.Role.Includes(role) {
		return deny("This needs the role %s, and %s has the role %s.", role, g.Name, g.Role)
	}
	for _, pattern := range patterns {
		if g.hasPattern(pattern) {
			continue
		}
		if pattern == Everything {
			return deny("%s may change only %s.", g.Name, strings.Join(g.Hosts, ", "))
		}
		return deny("%s may change only %s, and %q is not within that.", g.Name, strings.Join(g.Hosts, ", "), events.Excerpt(pattern))
	}
	return nil
}

// hasPattern reports whether all that a pattern can ever match is within the person's hosts.
func (g Grant) hasPattern(pattern string) bool {
	host, _, _ := strings.Cut(strings.ToLower(pattern), "/")
	covers := func(limit string) bool { return g.within(host, strings.ToLower(limit)) }
	return len(g.Hosts) == 0 || slices.ContainsFunc(g.Hosts, covers)
}

func (g Grant) operates(pattern string) bool { return g.May(events.Operator, pattern) == nil }

// MaySilence is May for a silence, for its removal, and, without a reason, for an acknowledgement. A reason that customers get to see needs a
// person without a limit. The hosts behind a parent must be within the limit, too.
func (g Grant) MaySilence(pattern, because string) error {
	if _, public := events.PublicReason(because); public && g.operates(pattern) && !g.operates(Everything) {
		return deny("Only people without a limit of hosts may announce maintenance to customers. Write the reason without public:.")
	}
	if labels, err := events.ParseLabelPattern(pattern); err == nil {
		return g.maySilenceAlerts(labels)
	}
	if err := g.May(events.Operator, pattern); err != nil || len(g.Hosts) == 0 || g.Catalog == nil {
		return err
	}
	for _, host := range behind(g.Catalog, pattern) {
		if !g.operates(host) {
			return deny("%s may change only %s. %s is behind %s, so its outages would be suppressed, too. Name a check that is no parent.",
				g.Name, strings.Join(g.Hosts, ", "), host, events.Excerpt(pattern))
		}
	}
	return nil
}

// MayOrder is May for a valid order. Silence finds the silence that an order removes; its error is returned as it is.
func (g Grant) MayOrder(o events.Order, silence func(id string) (events.Silence, error)) error {
	if err := g.May(events.Operator); err != nil || g.operates(Everything) {
		return err
	}
	switch o.Kind {
	case events.OrderSilence, events.OrderPlan:
		return g.MaySilence(o.Pattern, o.Because)
	case events.OrderLift:
		s, err := silence(o.Silence)
		if err != nil {
			return err
		}
		return g.MaySilence(s.Pattern, s.Because)
	case events.OrderTry:
		return g.May(events.Operator, o.Check.Host)
	default:
		return g.MaySilence(o.Check.String(), "")
	}
}

// within reports whether every host that a pattern can ever match is within a limit. If that is hard to tell, the answer is no.
func (g Grant) within(hosts, limit string) bool {
	switch {
	case limit == Everything || limit == hosts:
		return true
	case events.GroupOf(hosts) != "": // The group may get other hosts tomorrow.
		return false
	case events.GroupOf(limit) != "":
		return g.Catalog != nil && g.Catalog.Groups.Has(events.GroupOf(limit), hosts)
	case strings.ContainsAny(hosts, `[\`), strings.ContainsAny(hosts, "*?") && strings.ContainsAny(limit, `?[\`):
		return false
	}
	ok, _ := path.Match(limit, hosts) // Only a star of the limit can match a wildcard, and so it matches all that the wildcard stands for.
	return ok
}
