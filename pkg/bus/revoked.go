package bus

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/key"
)

// followRevoked makes this member refuse the credentials that the configuration revokes, until the bus is closed. Every member
// does so by itself, even without a scheduler. Otherwise a revoked client would connect to another member.
func (m *member) followRevoked() {
	if m.o.Key == nil {
		return // nobody has a credential
	}
	_ = m.FollowCatalog(m.closing, func(c events.Catalog) { m.srv.SetRefuses(refuses(c)) }) // it ends when the bus closes
}

// refuses returns a function that returns an error if a configuration revokes a credential.
func refuses(c events.Catalog) func(key.Credential) error {
	return func(cred key.Credential) error {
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
