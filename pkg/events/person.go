package events

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
)

// PersonRole is what a person may do on the page, by the API and with credentials. A role of a newer version is valid, and allows nothing.
type PersonRole string

// The roles.
const (
	Viewer   PersonRole = "viewer"   // reads
	Operator PersonRole = "operator" // also acknowledges, silences, and writes incidents
	Editor   PersonRole = "editor"   // also changes checks
	Admin    PersonRole = "admin"    // also applies folders, and so can do all that their files can; never limited by hosts
)

// PersonRoles lists every role. Each includes those before it.
var PersonRoles = []PersonRole{Viewer, Operator, Editor, Admin}

// Includes reports whether a role may do all that another one may.
func (r PersonRole) Includes(other PersonRole) bool {
	need := slices.Index(PersonRoles, other)
	return need >= 0 && slices.Index(PersonRoles, r) >= need
}

// MaxPeople is how many files people.d may have on one node.
const MaxPeople = 2000

// Person is a file in people.d.
type Person struct {
	Name   string     `json:"name"`
	Role   PersonRole `json:"role"`
	Hosts  []string   `json:"hosts,omitempty"` // what the person may change, or a customer may see: globs, and groups as @NAME; empty: everything
	Login  string     `json:"login,omitempty"` // the mail address at the identity provider
	Group  string     `json:"group,omitempty"` // everybody in this group of the identity provider has these rights
	Edited time.Time  `json:"edited"`
	From   string     `json:"-"` // the node whose file is in force; set by Merge

	Steps []PersonStep `json:"notify,omitempty"` // how she is notified, the earliest first
	Away  []Absence    `json:"away,omitempty"`
	Zone  string       `json:"zone,omitempty"` // in which her days and nights count; empty: UTC

	// NamedViewer is set if the file says "role: viewer". A file without a role is a viewer's, too, but doesn't limit credentials that
	// weren't made for it.
	NamedViewer bool `json:"named_viewer,omitempty"`
}

// IsCustomer reports whether the person is a viewer with hosts. She sees only the private status pages of those hosts, and changes nothing.
func (p *Person) IsCustomer() bool { return p.Role == Viewer && len(p.Hosts) > 0 }

// Validate returns an error if a field breaks the rules.
func (p *Person) Validate() error {
	if len(p.Hosts) > MaxList {
		return fmt.Errorf("hosts: %d of them, at most %d are allowed", len(p.Hosts), MaxList)
	}
	for _, h := range p.Hosts {
		if err := ValidatePattern(h); err != nil {
			return err
		}
	}
	return cmp.Or(ValidateCredential(CredentialOperator, p.Name), validateWord("role", string(p.Role), MaxNodeLen, false),
		validateText("login", p.Login, maxShortText), validateText("group", p.Group, maxShortText), validateTime("edited", p.Edited),
		validateSteps(p.Steps), validateChanges(nil, p.Away), validateText("zone", p.Zone, MaxNodeLen))
}

// ProviderSecret is the name under which the client secret of login.yaml is among a node's secrets. No check may use it.
const ProviderSecret = "login.yaml"

// Provider is login.yaml: the identity provider for single sign-on.
type Provider struct {
	Issuer      string    `json:"issuer"`
	ClientID    string    `json:"client_id"`
	HasSecret   bool      `json:"has_secret,omitempty"` // see ProviderSecret
	Secrets     []string  `json:"secrets,omitempty"`    // those that the client secret names as {{secret.NAME}}, sorted
	Name        string    `json:"name,omitempty"`       // for the button
	Scopes      []string  `json:"scopes,omitempty"`     // besides openid and email
	GroupsClaim string    `json:"groups_claim,omitempty"`
	TrustClaim  string    `json:"trust_claim,omitempty"` // has the address, which then counts without email_verified
	Edited      time.Time `json:"edited"`
	From        string    `json:"-"` // the node whose file is in force; set by Merge
}

// Validate returns an error if a field breaks the rules.
func (p *Provider) Validate() error {
	return cmp.Or(validateText("issuer", p.Issuer, maxGlob), validateText("client_id", p.ClientID, maxGlob), validateText("name", p.Name, maxShortText),
		validateText("scopes", strings.Join(p.Scopes, " "), maxGlob), validateText("groups_claim", p.GroupsClaim, maxShortText), validateTime("edited", p.Edited),
		validateText("trust_claim", p.TrustClaim, maxShortText), validateNamed(p.Secrets))
}

// Logins is who may log in, and how.
type Logins struct {
	People   []Person  `json:"people,omitempty"` // by name
	Provider *Provider `json:"provider,omitempty"`

	// Removed says by name when an apply removed a person's file while another source had a copy.
	Removed map[string]time.Time `json:"removed,omitempty"`
}

// Empty reports whether there is neither a person nor a provider.
func (l Logins) Empty() bool { return len(l.People) == 0 && l.Provider == nil }

// Person returns the file with a name.
func (l Logins) Person(name string) (Person, bool) {
	i := slices.IndexFunc(l.People, func(p Person) bool { return p.Name == name })
	if i < 0 {
		return Person{}, false
	}
	return l.People[i], true
}

func (l Logins) validate() error {
	if len(l.People) > MaxPeople {
		return fmt.Errorf("people: %d of them, at most %d are allowed", len(l.People), MaxPeople)
	}
	for i := range l.People {
		if err := l.People[i].Validate(); err != nil {
			return fmt.Errorf("people: %w", err)
		}
	}
	for name, at := range l.Removed {
		if err := cmp.Or(ValidateCredential(CredentialOperator, name), validateTime("time", at)); err != nil {
			return fmt.Errorf("removed: %w", err)
		}
	}
	if l.Provider == nil {
		return nil
	}
	return l.Provider.Validate()
}

// tidied returns a copy as a reader gets it.
func (l Logins) tidied() Logins {
	l.People = omitEmpty(slices.Clone(l.People))
	for i := range l.People {
		p := &l.People[i]
		p.Hosts, p.Edited, p.From = omitEmpty(p.Hosts), stamp(p.Edited), ""
		p.Steps, p.Away = tidySteps(p.Steps), tidyAbsences(p.Away)
	}
	if l.Provider != nil {
		p := *l.Provider
		p.Scopes, p.Secrets, p.Edited, p.From = omitEmpty(p.Scopes), omitEmpty(p.Secrets), stamp(p.Edited), ""
		l.Provider = &p
	}
	return l
}

// mergeLogins returns the newest copy of each file.
func mergeLogins(sorted []Contribution) (all Logins) {
	for i := range sorted {
		c := &sorted[i]
		for _, p := range c.Logins.People {
			p.From, p.Edited = c.Node, editTime(p.Edited, c.Time)
			all.People = append(all.People, p)
		}
		for name, at := range c.Logins.Removed {
			if all.Removed == nil {
				all.Removed = map[string]time.Time{}
			}
			all.Removed[name] = moment.Later(all.Removed[name], at)
		}
		if c.Logins.Provider != nil {
			p := *c.Logins.Provider
			p.From, p.Edited = c.Node, editTime(p.Edited, c.Time)
			if all.Provider == nil || p.Edited.After(all.Provider.Edited) {
				all.Provider = &p
			}
		}
	}
	slices.SortStableFunc(all.People, func(a, b Person) int { return cmp.Or(strings.Compare(a.Name, b.Name), b.Edited.Compare(a.Edited)) })
	all.People = slices.CompactFunc(all.People, func(a, b Person) bool { return a.Name == b.Name })
	return all
}

// The audit, and what nodes share about sessions. Package store has the messages.
const (
	StreamAudit         = "AUDIT"                  // AllAudit; kept a year
	SubjectAuditActions = "dmonitor.audit.actions" // what a person did
	SubjectAuditFiles   = "dmonitor.audit.files"   // how the merged configuration changed; by compare-and-swap
	AllAudit            = "dmonitor.audit.*"       // both
	SubjectSpentTell    = "_dmonitor.spent"        // ended sessions and used login links, without a majority; each node answers with those that it knows
)
