package mailer

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestBadAddressNamesItsFiles: the admin is sent to the files that have the address, and to no other.
func TestBadAddressNamesItsFiles(t *testing.T) {
	t.Parallel()
	c := events.Merge([]events.Contribution{{
		Recipients: []events.Recipient{{Address: "ops@example.com", Else: []string{"boss@example.com"}}},
		Rotas:      []events.Rota{{Name: "db", Turns: []events.Turn{{People: []string{"boss@example.com"}}}}},
		Logins:     events.Logins{People: []events.Person{{Name: "ann", Steps: []events.PersonStep{{To: "ann@example.com"}}}}},
	}})
	m := &Mailer{}
	m.catalog.Store(&c)
	for address, want := range map[string]string{
		"ann@example.com": "people.d/ann", "ops@example.com": "alert.d/ops@example.com", "boss@example.com": "alert.d/ops@example.com, oncall.d/db",
		"shop@example.com": "recipients in the checks and in inbound.d",
	} {
		if got := m.badAddress(address); !strings.Contains(got, "(see "+want+")") {
			t.Errorf("%s: %q, want %q", address, got, want)
		}
	}
}
