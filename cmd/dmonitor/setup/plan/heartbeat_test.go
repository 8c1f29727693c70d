package plan

import (
	"strings"
	"testing"
)

func TestHeartbeat(t *testing.T) {
	t.Parallel()
	git := func(heartbeat bool) func(*world) {
		return func(w *world) {
			w.sources["git"] = Source{Name: "git", Kind: "applied", ClusterFile: true, Heartbeat: heartbeat}
		}
	}
	replaced := func(heartbeat bool) func(*world) {
		return func(w *world) {
			w.sources["a"] = Source{Name: "a", Kind: "node", Files: 3, ClusterFile: true, Heartbeat: heartbeat}
			delete(w.machines, "a")
		}
	}
	written := func(then func(*world)) func(*world) {
		return func(w *world) {
			w.take(w.at("a"), Step{Do: WriteHeartbeat}, Want{})
			then(w)
		}
	}
	for _, c := range []struct {
		rule   string
		change func(*world)
		asks   bool
		note   string // without an address
		given  string // with one: the end of the steps, or a part of the refusal
	}{
		{rule: "a cluster without one is asked", change: func(*world) {}, asks: true, given: "heartbeat:a"},
		{rule: "so are empty machines", change: func(w *world) { *w = *newWorld() }, asks: true, given: "heartbeat:a"},
		{rule: "one in a node's file is enough", change: func(w *world) { w.at("a").HasHeartbeat = true }, given: "heartbeat:a"},
		{rule: "so is a variable", change: func(w *world) { w.at("b").Env[HeartbeatVar] = "x" }, given: "heartbeat:a"},
		{rule: "so is one in git", change: git(true), given: "cluster.yaml is in the source git"},
		{rule: "a new file would hide the one in git", change: git(false), note: "in the source git", given: "cluster.yaml is in the source git"},
		{rule: "a file that has lost doesn't count", change: written(git(false)), note: "in the source git", given: "cluster.yaml is in the source git"},
		{rule: "a cluster that doesn't answer can be repaired", change: written(func(w *world) { w.noSources = true })},
		{rule: "a replaced node gets its address back", change: replaced(true), given: "copy:a list:a start:a heartbeat:a"},
		{rule: "a replaced node gets its file before the new line", change: replaced(false), asks: true, given: "copy:a list:a start:a heartbeat:a"},
		{rule: "unknown sources may have the file", change: func(w *world) { w.noSources = true }, given: "no node says which source"},
		{rule: "the address must reach all nodes", note: "without a cluster key", given: "without a cluster key", change: func(w *world) {
			for _, m := range w.machines {
				m.Keys = nil
			}
		}},
	} {
		t.Run(c.rule, func(t *testing.T) {
			w := running("a", "b", "c")
			c.change(w)
			p, err := Make(w.look("a b c"), Want{Programs: debs("1")})
			if err != nil {
				t.Fatal(err)
			}
			notes := strings.Join(p.Notes, "\n")
			if p.LacksHeartbeat != c.asks || p.Has(WriteHeartbeat) {
				t.Errorf("asks: %v; steps: %s", p.LacksHeartbeat, brief(p))
			}
			if !strings.Contains(notes, c.note) || strings.Contains(notes, "no outgoing heartbeat") != (c.note != "") {
				t.Errorf("notes: %s", notes)
			}
			want := Want{Programs: debs("1"), Heartbeat: true}
			p, err = w.carryOut("a b c", want, -1)
			if err != nil {
				if c.given == "" || !strings.Contains(err.Error(), c.given) {
					t.Errorf("refused: %v", err)
				}
				return
			}
			if !strings.HasSuffix(brief(p), c.given) {
				t.Errorf("steps: %s", brief(p))
			}
			if again, err := Make(w.look("a b c"), want); err != nil || len(again.Steps) > 0 {
				t.Errorf("a second run: %v, %v", again, err)
			}
		})
	}
}

func TestWhereTheHeartbeatIsWritten(t *testing.T) {
	t.Parallel()
	beat := Want{Heartbeat: true}
	inForce := func(name string) func(*world) {
		return func(w *world) { w.sources[name] = Source{Name: name, Kind: "node", Files: 3, ClusterFile: true} }
	}
	wantPlans(t, []scene{
		{
			rule: "into the cluster.yaml that is in force", before: "a b c", line: "a b c", want: beat, steps: "heartbeat:b", not: "wins over",
			change: all(inForce("b"), func(w *world) { w.at("b").Mail = &Mail{} }),
		},
		{
			rule: "which may come from a node that leaves", before: "a b c d", change: inForce("d"), line: "a b c d",
			want: Want{Heartbeat: true, Remove: []string{"d"}}, steps: "restore:a list:a list:b list:c stop:d forget:a heartbeat:a",
		},
		{
			rule: "the files of one that leaves don't stand for those of one that isn't there", before: "a b c d", change: inForce("x"), line: "a b c d",
			want: Want{Heartbeat: true, Remove: []string{"a"}}, refusal: "cluster.yaml is in the source x",
		},
		{
			rule: "a node's variable wins over it", before: "a b c", change: setEnv(HeartbeatVar, "x", "b"), line: "a b c", want: beat,
			steps: "heartbeat:a", says: "b has DMONITOR_HEARTBEAT_URL in /etc/default/dmonitor, which wins",
		},
		{
			rule: "a remote prober must not keep it going", before: "a b c +p", change: func(w *world) { w.at("p").SharesHeartbeat = true },
			line: "a b c +p", says: "p has the address of the cluster's outgoing heartbeat",
		},
	})
}
