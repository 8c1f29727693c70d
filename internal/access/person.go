package access

import (
	"net/http"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/rights"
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
const Everything = rights.Everything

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
	claim   claim           // what she has proved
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

// StaysAdminIn reports whether the person's session or token would make her an admin of all hosts in another configuration.
func (p Person) StaysAdminIn(c events.Catalog) bool {
	next, err := p.claim.person(c)
	return err == nil && next.Can(Admin, Everything)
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

// IsCustomer reports whether the person sees only her status pages. May refuses her everything. If she has the files of several groups,
// each must be a customer's.
func (p Person) IsCustomer() bool { return p.grant(Viewer).IsCustomer() }

// Pages returns the private status pages that a customer may see.
func (p Person) Pages() (pages []events.StatusPage) {
	for _, page := range p.catalog.Pages {
		if page.Login && p.grant(Viewer).Covers(&page) {
			pages = append(pages, page)
		}
	}
	return pages
}

// HasPage reports whether a status page is among a customer's Pages.
func (p Person) HasPage(name string) bool {
	i := slices.IndexFunc(p.catalog.Pages, func(page events.StatusPage) bool { return page.Name == name })
	return i >= 0 && p.grant(Viewer).Covers(&p.catalog.Pages[i])
}

// Can reports whether May returns nil. It is for templates.
func (p Person) Can(role Role, patterns ...string) bool { return p.May(role, patterns...) == nil }

// May returns nil if the person has a role, and may change all that the patterns match. The error is a refusal.
func (p Person) May(role Role, patterns ...string) error {
	return p.refusal(p.grant(role).May(role, patterns...))
}

// MaySilence is May for a silence, for its removal, and, without a reason, for an acknowledgement.
func (p Person) MaySilence(pattern, because string) error {
	return p.refusal(p.grant(Operator).MaySilence(pattern, because))
}

// MayOrder is May for an order. Silence finds the silence that an order removes; its error is returned as it is.
func (p Person) MayOrder(o events.Order, silence func(id string) (events.Silence, error)) error {
	return p.refusal(p.grant(Operator).MayOrder(o, silence))
}

// Narrowed returns the pattern of a silence by label that names no hosts as one within the person's hosts. Other patterns stay as they are.
func (p Person) Narrowed(pattern string) string { return p.grant(Operator).Narrowed(pattern) }

// grant returns the person's rights for the changes that need a role.
func (p Person) grant(role Role) rights.Grant {
	return rights.Grant{Name: p.Name, Role: p.Role, Hosts: p.limit(role), Catalog: p.catalog}
}

// refusal returns what the rights say, unless nobody has logged in.
func (p Person) refusal(err error) error {
	if p.Name == "" {
		return ErrNobody
	}
	return err
}
