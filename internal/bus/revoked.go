package bus

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// followRevoked makes this member refuse the credentials that the configuration revokes, until the bus is closed. Every member
// does so by itself, even without a scheduler. Otherwise a revoked client would connect to another member.
func (m *member) followRevoked() {
	if m.o.Key == nil {
		return // nobody has a credential
	}
	_ = m.FollowCatalog(m.closing, func(c events.Catalog) { m.srv.SetRefuses(m.refuses(c)) }) // it ends when the bus closes
}

// refuses returns a function that returns an error if a configuration revokes a credential, or has ended it.
func (b *Bus) refuses(c events.Catalog) func(key.Credential) error {
	return func(cred key.Credential) error {
		if cred.Basis == key.BasisPerson && b.hasLeft(c.Logins, cred) {
			return fmt.Errorf("the credential has ended with the file people.d/%s", cred.Name)
		}
		if file, _ := c.Logins.Person(cred.Name); cred.Kind == events.CredentialOperator && file.IsCustomer() { // She could read everything.
			return fmt.Errorf("people.d/%s is a customer's file, and customers can't use the bus", cred.Name)
		}
		r, ok := c.Revoked(cred.Kind, cred.Name, cred.Issued)
		if !ok {
			return nil
		}
		why := ""
		if r.Because != "" {
			why = ": " + r.Because
		}
		return fmt.Errorf("revoked, if issued until %s%s", r.Before.UTC().Format(time.RFC3339), why)
	}
}

// hasLeft reports whether the file for which a credential was made is gone.
func (b *Bus) hasLeft(l events.Logins, cred key.Credential) bool {
	if _, hasFile := l.Person(cred.Name); !hasFile {
		return true
	}
	removed := b.removedSince.Load()
	return removed != nil && (*removed)(cred.Name, cred.Issued)
}

// KnowRemovals gives a member a function that reports whether a person's file was removed since a time. Her credentials then stay ended
// when somebody else gets a file of that name. The function must not block.
func (b *Bus) KnowRemovals(removedSince func(name string, since time.Time) bool) {
	b.removedSince.Store(&removedSince)
}
