package apply

import (
	"fmt"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAFolderWithAProblemChangesNothing(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.want(Request{}, team, Applied)
		for want, more := range map[string]texts{
			"hosts.d/db1/ssh:2: ":                      {"hosts.d/db1/ssh": "\nintervall: 5m"},
			"hosts.d/db1/tcp: is a directory":          {"hosts.d/db1/tcp/a/b": ""},
			"host.d: not read; did you mean hosts.d?":  {"host.d/db2/ssh": ""},
			"cluster.key: the cluster key must not":    {"cluster.key": "x"},
			"nodes.txt: each node":                     {"nodes.txt": ""},
			"editors.yaml: each node":                  {"editors.yaml": ""},
			"plugins/check_x: an applied folder must":  {"plugins/check_x": "#!/bin/sh"},
			"groups.d/a/hosts: an applied folder must": {"groups.d/a/hosts": "#!/bin/sh\necho a", "groups.d/a/ssh": ""},
			"a revocation needs before:":               {"revoked.d/operator.bob": "because: left"},
			"is behind":                                {"hosts.d/db1/_host": "parents: web1", "hosts.d/web1/_host": "parents: db1"},
			"there is no group":                        {"hosts.d/db1/_host": `parents: "@routers"`},
			"did you mean ntfy/ops?":                   {"hosts.d/db1/ssh": "recipients: ntfy/opps"},
			"an admin can't be limited":                {"people.d/bob": "role: admin\nhosts: db1"},
		} {
			s.want(Request{Yes: true}, team.with(more), Invalid, want)
		}
		for _, wrong := range []texts{{}, {"README.md": "", "monitoring/hosts.d/db1/ssh": ""}, {"hosts.d/.gitkeep": ""}} {
			s.want(Request{Yes: true}, wrong, Invalid, "has no file that dmonitor reads", "dmonitor config drop git")
		}
		s.has(team)
		s.want(Request{}, team.with(texts{"revoked.d/operator.bob": "before: 2026-01-01T00:00:00Z", "plugins/.gitkeep": "", "alert.d/slack/.gitkeep": ""}), Applied)
	})
}

func TestRemovingMuchNeedsYes(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, ops := newStage(t), texts{"alert.d/ops@example.com": ""}
		s.want(Request{}, hosts("h", 8, "").with(ops), Applied)
		s.want(Request{}, hosts("h", 5, "").with(hosts("new", 20, "")).with(ops), Unconfirmed, "removes 3 of the 8 checks")
		s.want(Request{DryRun: true}, hosts("h", 5, "").with(ops), Unconfirmed)
		s.want(Request{}, hosts("h", 8, ""), Unconfirmed, "no recipient would be left")
		s.has(hosts("h", 8, "").with(ops))
		s.want(Request{}, hosts("h", 6, "").with(ops), Applied)
		s.want(Request{Yes: true}, ops, Applied)
		s.want(Request{}, texts{"alert.d/other@example.com": ""}, Unconfirmed, "removes every file")
		s.has(ops)
	})
}

func TestNamesOfOthersAreTaken(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.onNode("nyc", team, time.Now())
		must(t, s.Bus.PutContribution(t.Context(), events.Contribution{Node: "was", Source: events.Source{Kind: events.SourceOld, Name: "fra.old"}, Time: time.Now()}))
		folder, err := files.NewReader(treeOf(team.folder(t).files), true)
		must(t, err)
		versions := store.NewVersions(s.Bus)
		_, err = versions.Add(t.Context(), store.History{Source: "gone"}, store.Draft{Node: "gone", Time: time.Now(), Folder: folder}, s.ring())
		must(t, err)
		for name, why := range map[string]string{
			"fra": "is a node", "tokyo": "is a node", "nyc": "is a node", "gone": "was a node", "was": "fra.old", "fra.old": "no name", "*": "no name",
			events.StoreName: "reserved", events.RevokedName: "reserved",
		} {
			s.want(Request{Name: name, Yes: true}, team, Taken, why)
		}
	})
}

func TestWithoutAKeyThereAreNoSecrets(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.Key = nil
		s.want(Request{}, team, Invalid, "alert.d/ntfy/ops: has secret", "secrets.d/token: has secret", "dmonitor keygen")
		plain := texts{"hosts.d/db1/ssh": "", "cluster.yaml": "mail_from: a@example.com"}
		s.want(Request{}, plain, Applied)
		s.has(plain)
		s.want(Request{}, plain, Unchanged)
	})
}

func TestOtherSourcesCount(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.onNode("fra", texts{"hosts.d/DB1/ssh": "interval: 9m", "alert.d/ntfy/ops": "url: https://ntfy.example.com/x", "alert.d/a@example.com": "hosts: nothing"}, time.Now().Add(-time.Hour))
		own := texts{"hosts.d/db1/ssh": "recipients: ntfy/ops\nnodes: [fra, toky]", "people.d/bob": ""}
		got := s.want(Request{}, own, Applied, "{hosts.d/DB1/ssh git fra}", "did you mean tokyo?")
		if len(got.Notes) != 1 {
			t.Errorf("notes about files of others: %q", got.Notes)
		}
		s.onNode("tokyo", texts{"people.d/bob": "role: editor"}, time.Now().Add(time.Second))
		s.want(Request{}, own, Unchanged, "{people.d/bob tokyo git}")
	})
}

func TestAnAdminLearnsThatSheLocksHerselfOut(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		if got := s.want(Request{ByToken: true}, team, Applied); len(got.Notes) > 0 {
			t.Error(got.Notes)
		}
		dry := Request{ByToken: true, DryRun: true}
		s.want(dry, team.with(texts{"people.d/ann": "role: editor"}), Applied, "ann is no admin")
		s.want(dry, team.with(texts{"revoked.d/operator.ann": "before: 2026-01-01T00:00:00Z"}), Applied, "the tokens of ann from before 2026-01-01")
	})
}

// A mistyped name leaves a second source with the same files. A removal must not seem to work then.
func TestARemovalNamesTheSourceThatKeepsTheFile(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.want(Request{Name: "gti"}, hosts("h", 8, ""), Applied)
		s.want(Request{}, hosts("h", 8, ""), Applied)
		s.want(Request{}, hosts("h", 7, ""), Applied, "the source gti has 1 file that this apply removes, such as hosts.d/h7/ssh")
	})
}

// The guard sees all sources, and the result has the damage also when somebody has confirmed it.
func TestDamageNeedsYes(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.onNode("fra", texts{"alert.d/slack/ops": "url: '{{secret.slack}}'"}, time.Now())
		clone, secret := texts{"hosts.d/db1/ssh": ""}, texts{"secrets.d/slack": "https://hooks.example.com/hush"}
		s.want(Request{}, clone.with(secret), Applied)
		s.want(Request{DryRun: true, ByToken: true}, clone, Unconfirmed, "secrets.d/slack would be gone", "(and 1 more reason)")
		s.want(Request{}, clone, Unconfirmed)
		s.has(clone.with(secret))
		if got := s.want(Request{Yes: true}, clone, Applied); len(got.Damage) != 2 {
			t.Errorf("damage: %v", got.Damage)
		}
		s.want(Request{}, clone, Unchanged)
	})
}

func TestApplyListsWhatOnlyNodesHave(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		group := texts{"groups.d/web/hosts": "web1", "groups.d/web/ping": ""}
		s.onNode("fra", team.with(group), time.Now())
		s.onNode("tokyo", group.with(texts{"groups.d/web/hosts": "web2", "hosts.d/DB1/ssh": "", "hosts.d/db2/ssh": "", "hosts.d/shop/ssh": ""}), time.Now())
		s.want(Request{Name: "shop"}, texts{"hosts.d/shop/ssh": ""}, Applied)
		got := fmt.Sprint(s.want(Request{DryRun: true}, team.with(group), Applied).OnlyOnNodes)
		if want := "[{tokyo 2 [groups.d/web/hosts hosts.d/db2/ssh]}]"; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

func TestPingIsCreatedOnlyForAFolderInForceThatLacksIt(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, created := newStage(t), 0
		job := team.with(texts{"hosts.d/db1/backup": "expect: every 1h"})
		s.want(Request{ByToken: true}, job, Applied, "no source has secrets.d/ping", "dmonitor checks db1/backup")
		s.want(Request{ByToken: true, DryRun: true}, job, Unchanged, "after the apply")
		s.want(Request{ByToken: true}, job.with(texts{"inbound.d/prom": ""}), Applied, "dmonitor inbound prom")
		s.CreatePing = func() ([]string, error) {
			created++
			s.onNode("fra", texts{"secrets.d/ping": strings.Repeat("x", 32)}, time.Now())
			return []string{"created"}, nil
		}
		s.want(Request{DryRun: true}, job, Applied, "the apply creates it")
		s.want(Request{}, job.with(texts{"hosts.d/db1/ssh": "agre: 1"}), Invalid)
		s.want(Request{Name: "shop"}, texts{"hosts.d/shop/ssh": ""}, Applied)
		if created > 0 {
			t.Fatal("ping was created too early")
		}
		s.want(Request{}, job, Applied, "created")
		s.want(Request{}, job, Unchanged)
		if created != 1 {
			t.Errorf("ping was created %d times", created)
		}
	})
}

func TestAReadmeIsIgnoredInAnyFolder(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, readmes := newStage(t), texts{}
		for dir := range strings.FieldsSeq(". hosts.d hosts.d/db1 groups.d alert.d alert.d/ntfy oncall.d people.d inbound.d secrets.d revoked.d status.d plugins") {
			readmes[path.Join(dir, "README.md")] = "# What is here"
		}
		s.want(Request{}, team.with(readmes), Applied)
		s.has(team)
	})
}
