package access

import (
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Role is what a person may do.
type Role = events.PersonRole

// The roles. Each includes those before it.
const (
	Viewer   = events.Viewer
	Operator = events.Operator
	Editor   = events.Editor
	Admin    = events.Admin
)

// Everything is the pattern for a change that concerns no single host. Only people without a limit may make it.
const Everything = "*"

// Person is who sent a request. The zero value is nobody, and may do nothing.
type Person struct {
	Name  string   // valid as events.Order.By
	Role  Role     // the highest
	Hosts []string // what the person may change with that role; empty: everything
	// Classic says that the person came with an operator's token. Only such a person may use the form that writes to hosts.d.
	Classic bool
	// Since is when the person logged in; zero without a session.
	Since time.Time

	files   []events.Person // whose rights add up; nil: Role and Hosts say all
	catalog *events.Catalog // nil: it has no groups and no parents
	warning string          // that the person's token expires soon
}

// WarningHeader is the header of a reply that says that the request's token expires soon.
const WarningHeader = "Dmonitor-Warning"

// Warn adds that header to a reply if the person's token expires soon.
func (p Person) Warn(h http.Header) {
	if p.warning != "" {
		h.Set(WarningHeader, p.warning)
	}
}

// limit returns what the person may change with one of her roles; empty: everything.
func (p Person) limit(role Role) (hosts []string) {
	if p.files == nil {
		return p.Hosts
	}
	for _, f := range p.files {
		if !f.Role.Includes(role) {
			continue
		}
		if len(f.Hosts) == 0 {
			return nil
		}
		hosts = append(hosts, f.Hosts...)
	}
	return hosts
}

// Is reports whether the person has a role, or a higher one.
func (p Person) Is(role Role) bool { return p.Role.Includes(role) }

// Can reports whether May returns nil. It is for templates.
func (p Person) Can(role Role, patterns ...string) bool { return p.May(role, patterns...) == nil }

// May returns nil if the person has a role, and may change all that the patterns match, now and later. A pattern is a host, a check, or
// any other that events.ValidatePattern accepts. The error is a refusal.
func (p Person) May(role Role, patterns ...string) error {
	switch {
	case p.Name == "":
		return ErrNobody
	case !p.Is(role):
		return refusal.Newf(refusal.Forbidden, "This needs the role %s, and %s has the role %s.", role, p.Name, p.Role)
	}
	hosts := p.limit(role)
	for _, pattern := range patterns {
		host, _, _ := strings.Cut(strings.ToLower(pattern), "/")
		if len(hosts) == 0 || slices.ContainsFunc(hosts, func(limit string) bool { return p.within(host, strings.ToLower(limit)) }) {
			continue
		}
		text := fmt.Sprintf("%s may change only %s", p.Name, strings.Join(hosts, ", "))
		if pattern != Everything {
			text += fmt.Sprintf(", and %q is not within that", events.Excerpt(pattern))
		}
		return refusal.New(refusal.Forbidden, text+".")
	}
	return nil
}

// MaySilence is May for a silence, for its removal, and, without a reason, for an acknowledgement. A reason that customers get to see needs a
// person without a limit. The hosts behind a parent must be within the limit, too.
func (p Person) MaySilence(pattern, because string) error {
	if _, public := events.PublicReason(because); public && p.Can(Operator, pattern) && !p.Can(Operator, Everything) {
		return refusal.New(refusal.Forbidden,
			"Only people without a limit of hosts may announce maintenance to customers. Write the reason without public:.")
	}
	if labels, err := events.ParseLabelPattern(pattern); err == nil {
		return p.maySilenceAlerts(labels)
	}
	if err := p.May(Operator, pattern); err != nil || len(p.limit(Operator)) == 0 || p.catalog == nil {
		return err
	}
	for _, host := range behind(p.catalog, pattern) {
		if !p.Can(Operator, host) {
			return refusal.Newf(refusal.Forbidden,
				"%s may change only %s. %s is behind %s, so its outages would be suppressed, too. Name a check that is no parent.",
				p.Name, strings.Join(p.limit(Operator), ", "), host, events.Excerpt(pattern))
		}
	}
	return nil
}

// within reports whether every host that a pattern can ever match is within a limit. If that is hard to tell, the answer is no.
func (p Person) within(hosts, limit string) bool {
	switch {
	case limit == Everything || limit == hosts:
		return true
	case events.GroupOf(hosts) != "": // The group may get other hosts tomorrow.
		return false
	case events.GroupOf(limit) != "":
		return p.catalog != nil && p.catalog.Groups.Has(events.GroupOf(limit), hosts)
	case strings.ContainsAny(hosts, `[\`), strings.ContainsAny(hosts, "*?") && strings.ContainsAny(limit, `?[\`):
		return false
	}
	ok, _ := path.Match(limit, hosts) // Only a star of the limit can match a wildcard, and so it matches all that the wildcard stands for.
	return ok
}
