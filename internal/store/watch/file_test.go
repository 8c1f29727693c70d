package watch_test

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/expiry"
	"github.com/dmonitor/dmonitor/internal/store/watch"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestNobodyIsWarnedOfCredentialsThatEndedWithTheirFile(t *testing.T) {
	t.Parallel()
	now := time.Now()
	older := key.Credential{Kind: events.CredentialOperator, Name: "ann", KeyID: "k", Issued: now, Expires: now.AddDate(0, 0, 9)}
	personal := older
	personal.Basis = key.BasisPerson
	for c, want := range map[expiry.Credential]int{watch.FromFile(older): 1, watch.FromFile(personal): 0} {
		catalog := &events.Catalog{Logins: events.Logins{People: []events.Person{{Name: "ann"}}}}
		present := expiry.Present{Now: now, Catalog: catalog, Keys: []string{"k"}}
		record, _ := expiry.Record{}.Next(expiry.Facts{Present: present, Node: "fra", Uses: []expiry.Use{{Credential: c, At: now}}})
		before := len(record.Warnings(present))
		catalog.Logins.People = nil
		if after := len(record.Warnings(present)); before != 1 || after != want {
			t.Errorf("%+v: %d warnings with her file, and %d without", c, before, after)
		}
	}
}
