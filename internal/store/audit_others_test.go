package store

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// everyKind returns a folder with a file of every kind that the audit follows, after some edits. Its secrets are encrypted with a key.
func everyKind(key string, edits ...func(*events.Contribution)) []events.Contribution {
	at := time.Date(2026, 1, 5, 9, 0, 0, 0, time.UTC)
	c := events.Contribution{
		Node: "fra", Time: at,
		Checks:     []events.Definition{{Host: "a", Test: "ssh", Plugin: "ssh", Interval: events.Millis(time.Minute), Edited: at}},
		Recipients: []events.Recipient{{Address: "slack/ops", Sealed: key + ".hush", Edited: at}},
		Rotas:      []events.Rota{{Name: "ops", Edited: at, Turns: []events.Turn{{Days: 7, First: "2020-01-06", At: "09:00", People: []string{"ann@example.com"}}}}},
		Pages:      []events.StatusPage{{Name: "shop", Title: "Shop", Edited: at}},
		Secrets:    []events.Secret{{Name: "db", Sealed: key + ".hush", Edited: at}, {Name: events.ProviderSecret, Sealed: key + ".hush", Edited: at}},
		Cluster:    &events.Cluster{MailFrom: "a@example.com", Edited: at},
		Logins: events.Logins{
			People:   []events.Person{{Name: "ann", Role: events.Viewer, Edited: at}},
			Provider: &events.Provider{Issuer: "https://id.example.com", ClientID: "dm", HasSecret: true, Edited: at},
		},
	}
	for _, edit := range edits {
		edit(&c)
	}
	return []events.Contribution{c}
}

func editAll(c *events.Contribution) {
	c.Recipients[0].After, c.Rotas[0].Turns[0].People = events.Millis(time.Minute), []string{"eve@example.com"}
	c.Pages[0].Title, c.Cluster.MailFrom = "Store", "b@example.com"
}

func TestOtherFilesAreRecordedOnce(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, first := faketime.Member(t).Bus(0), everyKind("key1")
		node := func(known []events.Contribution) *FileAudit { return NewFileAudit(b, known, time.Now()) }
		one, two, slow, off := node(nil), node(nil), node(first), node(first)
		secrets := func(c *events.Contribution) { c.Secrets[0].Sealed += "2"; c.Secrets[1].Sealed += "2" }
		old := func(c *events.Contribution) { c.Source = events.Source{Kind: events.SourceOld, Name: "fra.old"} }
		steps := [][]events.Contribution{
			first, everyKind("key1", editAll), everyKind("key1", editAll, old), everyKind("key2", editAll), everyKind("key2", editAll, secrets),
		}
		for _, step := range steps {
			see(t, step, one, two)
		}
		for _, step := range steps {
			see(t, step, slow)
		}
		see(t, steps[3], off) // It has missed the change of the key.
		rota := "file on fra changed oncall.d/ops: on call today: eve@example.com instead of ann@example.com; not in the rota any more: ann@example.com"
		wantAudit(t, b, AuditFilter{}, "file on fra changed alert.d/slack/ops: after from 0s to 1m0s", rota,
			"file on fra changed status.d/shop: title from Shop to Store", "file on fra changed cluster.yaml: mail_from from a@example.com to b@example.com",
			"file on fra changed secrets.d/db", "file on fra changed login.yaml: client_secret")
		wantAudit(t, b, AuditFilter{Kind: AuditRota}, rota)
		for _, kind := range otherKinds {
			if !slices.Contains(AuditKinds, AuditKind(kind)) {
				t.Errorf("no filter for %s", kind)
			}
		}
	})
}

// The same edit counts again after the file was removed and added.
func TestLoginFileComesBack(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		one := NewFileAudit(b, everyKind("k"), time.Now())
		named := everyKind("k", func(c *events.Contribution) { c.Logins.Provider.Name = "ID" })
		for _, step := range [][]events.Contribution{named, everyKind("k", func(c *events.Contribution) { c.Logins.Provider = nil }), everyKind("k"), named} {
			see(t, step, one)
		}
		const renamed = "file on fra changed login.yaml: name from none to ID"
		wantAudit(t, b, AuditFilter{}, renamed, "file on fra removed login.yaml", "file on fra added login.yaml: issuer https://id.example.com, client_id dm", renamed)
	})
}

// A cluster.yaml with heartbeat_url has more settings than one without. The audit names the key, and never has its value.
func TestHeartbeatURLComesAndGoes(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		one := NewFileAudit(b, everyKind("k"), time.Now())
		with := func(address string) []events.Contribution {
			return everyKind("k", func(c *events.Contribution) {
				c.Cluster.Heartbeat = events.HeartbeatSecret
				c.Secrets = append(c.Secrets, events.Secret{Name: events.HeartbeatSecret, Sealed: "sealed.k." + address})
			})
		}
		for _, step := range [][]events.Contribution{with("first"), with("second"), everyKind("k")} {
			see(t, step, one)
		}
		const changed = "file on fra changed cluster.yaml: heartbeat_url"
		wantAudit(t, b, AuditFilter{}, changed, changed, changed+"; nodes without DMONITOR_HEARTBEAT_URL stop their outgoing heartbeat")
	})
}

// An apply is somebody's. What only follows from another source's edit, or from dropping the source, is not.
func TestEditsOfAnAppliedSource(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		source := func(name, title string, minute int, s events.Source) events.Contribution {
			return events.Contribution{Node: name, Source: s, Pages: []events.StatusPage{{Name: "shop", Title: title, Edited: time.Unix(int64(60*minute), 0)}}}
		}
		git := func(version int, by, title string) events.Contribution {
			return source("x", title, version, events.Source{Kind: events.SourceApplied, Name: "git", Version: version, By: by})
		}
		withCheck := git(2, "bob", "B")
		withCheck.Checks = everyKind("k")[0].Checks
		one := NewFileAudit(b, filesOf(nil), time.Now())
		for _, step := range [][]events.Contribution{{git(1, "ann", "A")}, {withCheck}, {withCheck, source("fra", "C", 9, events.Source{})}, {withCheck}, nil} {
			see(t, step, one)
		}
		wantAudit(t, b, AuditFilter{Kind: AuditPage}, "ann (source git) added status.d/shop", "bob (source git) changed status.d/shop: title from A to B",
			"file on fra changed status.d/shop: title from B to C", "file on fra changed status.d/shop: title from C to B",
			"source git removed status.d/shop: the status page shop is not served any more")
		wantAudit(t, b, AuditFilter{Kind: AuditCheck}, "bob (source git) added a/ssh", "source git removed a/ssh")
	})
}

// Nodes of format 3 read and write the same subject. These are the fingerprints that they compute.
func TestFingerprintsOfFormat3(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		see(t, everyKind("k"), NewFileAudit(b, filesOf(nil), time.Now()))
		see(t, everyKind("k", editAll), NewFileAudit(b, everyKind("k"), time.Now()))
		var got []string
		err := b.Entries(t.Context(), events.StreamAudit, events.SubjectAuditFiles, 0, time.Time{}, func(e bus.Entry) {
			var m auditMessage
			if json.Unmarshal(e.Data, &m) == nil {
				got = append(append(got, m.State), m.Sums...)
			}
		})
		if want := []string{"3kkfumxqwaqwj", "5p7ed4cyckxz", "16n0qvlhueyey", "2887pe7w3j7jm"}; err != nil || !slices.Equal(got, want) {
			t.Errorf("%q, %v; want %q", got, err, want)
		}
	})
}
