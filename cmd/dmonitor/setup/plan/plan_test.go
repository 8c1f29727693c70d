package plan

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// brief has a word for each step, such as "install:a", with "!" for a risk.
func brief(p *Plan) string {
	names := []string{
		"install", "key", "creds", "set", "list", "start", "restart", "upgrade", "restore", "mail", "recipient", "revoke", "stop", "forget", "forget", "heartbeat",
		"vars", "unagree", "copy", "ping", "files", "data",
	}
	var words []string
	for _, s := range p.Steps {
		words = append(words, names[s.Do]+":"+s.On.Name+strings.Repeat("!", min(len(s.Risk), 1)))
	}
	if p.Weakened {
		words = append(words, "weakened")
	}
	return strings.Join(words, " ")
}

func TestMake(t *testing.T) {
	t.Parallel()
	login := Mail{URL: "smtp://ann@mail.test", Login: true}
	unstored := func(w *world) { w.sources["a"] = Source{Name: "a", Kind: "node", Checks: 2, NoFiles: "too old"} }
	// namesake is a machine x with the host name c.
	namesake := func(keys ...string) func(*world) {
		return func(w *world) {
			x := w.at("x")
			x.Hostname, x.Version, x.Unit, x.Active, x.Keys = "c", "1", NodeUnit, true, keys
		}
	}
	// withoutPing leaves it to an applied source whether the cluster has the secret of jobs.
	withoutPing := func(inGit *bool) func(*world) {
		return func(w *world) {
			w.at("a").Files = []string{"alert.d/you@example.com"}
			w.publish(w.at("a"))
			applied(Source{BeatSecret: inGit})(w)
		}
	}
	wantPlans(t, []scene{
		{
			rule: "empty machines become a cluster", line: "a b", want: Want{Notify: []string{"x@y.z"}, Mail: Mail{URL: "smtp://m"}},
			steps: "install:a key:a install:b key:b list:a start:a list:b start:b ping:a mail:a recipient:a", says: "two nodes have no redundancy",
		},
		{rule: "a second run changes nothing", before: "a b c", line: "c b a", want: Want{Notify: []string{"You@example.com"}}},
		{rule: "a new node starts before the others list it", before: "a b c", line: "a b c d", steps: "install:d key:d list:d start:d list:a list:b list:c"},
		{rule: "a single node joins last, and the plan says what that costs", before: "a", line: "a b", steps: "install:b key:b list:b start:b list:a start:a!"},
		{rule: "a node that is only missing stays", before: "a b c", line: "a b", says: "also lists c.test"},
		{rule: "a new list must reach all nodes", before: "a b c", line: "a b d", refusal: "has to change on c.test"},
		{rule: "a stopped node starts", before: "a b c", change: stop("b"), line: "a b c", steps: "start:b"},
		{
			rule: "a replacement gets the old name and files", before: "a b c", line: "a b c", steps: "install:a key:a set:a copy:a list:a start:a",
			change: func(w *world) { empty("a")(w); w.at("a").Hostname = "ip-10" }, says: "set DMONITOR_NODE=a",
		},
		{
			rule: "without tar it gets them after its start: the latest ones, not those of an earlier machine", before: "a b c", line: "a b c", steps: "install:a key:a list:a start:a restore:a",
			change: func(w *world) {
				empty("a")(w)
				w.at("a").NoTar = true
				w.sources["a.old"] = Source{Name: "a.old", Kind: "old", Files: 5}
			}, says: "a.old2",
		},
		{
			rule: "replacing a majority risks the history", before: "a b c", change: empty("b", "c"), line: "a b c",
			steps: "install:b key:b install:c key:c list:b start:b! list:c start:c! weakened",
		},
		{
			rule: "machines with one host name get names from their addresses", line: "a b",
			change: func(w *world) { w.at("a").Hostname, w.at("b").Hostname = "debian", "debian" },
			steps:  "install:a key:a set:a install:b key:b set:b list:a start:a list:b start:b ping:a",
		},
		{
			rule: "the files of a removed node move first", before: "a b c d", line: "a b c d", want: Want{Remove: []string{"a"}},
			steps: "restore:b list:b list:c list:d stop:a forget:b",
		},
		{
			rule: "a dead node is removed by its line", before: "a b c", change: stop("c"), line: "a b", want: Want{Remove: []string{"c.test"}},
			steps: "list:a list:b forget:a", says: "ssh doesn't reach c",
		},
		{rule: "a node that runs must be stopped", before: "a b c", line: "a b", want: Want{Remove: []string{"c"}}, refusal: "c still runs"},
		{rule: "the last node can't be removed", before: "a", line: "a", want: Want{Remove: []string{"a"}}, refusal: "no node would be left"},
		{
			rule: "a stranger isn't stopped", before: "a b c", line: "a b c -x", want: Want{Remove: []string{"x"}}, refusal: "no such node",
			change: func(w *world) {
				x := w.at("x")
				x.Version, x.Unit, x.Active = "1", NodeUnit, true
			},
		},
		{rule: "a node of another cluster isn't taken for ours", before: "a b c", change: namesake("other"), line: "a b -x", want: remove("x"), refusal: "another cluster key"},
		{rule: "nor is a machine without a key", before: "a b c", change: namesake(), line: "a b -x", want: remove("x"), refusal: "isn't the node c"},
		{
			rule: "nor is a prober of another cluster", before: "a b c +p", change: func(w *world) { w.at("p").Creds.Key = "other" },
			line: "a b c -p", want: remove("p"), refusal: "credentials from another",
		},
		{rule: "a cluster doesn't move to empty machines in one run", before: "a b c", line: "a b c d", want: remove("a", "b", "c"), refusal: "has the history of a"},
		{rule: "nor does a single node", before: "a", line: "a d", want: remove("a"), refusal: "has the history of a"},
		{rule: "a stopped node doesn't take over from running ones", before: "a b c", change: stop("c"), line: "a b c", want: remove("a", "b"), refusal: "may be old"},
		{rule: "a running one does", before: "a b c", line: "a b c", want: remove("a", "b"), steps: "restore:c list:c stop:a forget:c stop:b forget:c"},
		{
			rule: "a node whose files aren't stored isn't forgotten", before: "a b c d", change: unstored, line: "b c d -a", want: remove("a"),
			steps: "list:b list:c list:d stop:a", says: "a isn't forgotten",
		},
		{
			rule: "plugins don't move", before: "a b c d", change: func(w *world) { w.at("d").HasPlugins = true }, line: "a b c d", want: remove("d"),
			steps: "list:a list:b list:c stop:d forget:a", says: "they don't move",
		},
		{
			rule: "a replacement while another node is down risks the history", before: "a b c", change: func(w *world) { empty("b")(w); stop("c")(w) },
			line: "a b", steps: "install:b key:b list:b start:b! weakened",
		},
		{
			rule: "it doesn't if that node starts first", before: "a b c", change: func(w *world) { empty("b")(w); stop("c")(w) },
			line: "a b c", steps: "install:b key:b start:c list:b start:b",
		},
		{rule: "one of two nodes is never a majority", before: "a b", change: empty("b"), line: "a b", steps: "install:b key:b list:b start:b!"},
		{
			rule: "no cluster.yaml is written while a replaced node's files are unknown", before: "a b c", change: func(w *world) { empty("a")(w); w.noSources = true },
			line: "a b c", want: Want{Mail: login}, steps: "install:a key:a list:a start:a ping:b", says: "a gets no files",
		},
		{
			rule: "or not stored", before: "a b c", change: func(w *world) { empty("a")(w); unstored(w) },
			line: "a b c", want: Want{Mail: login}, steps: "install:a key:a list:a start:a", says: "(too old)",
		},
		{rule: "unknown copies are only noted", before: "a b c", line: "a b c", want: upgrade("2"), steps: "upgrade:a upgrade:b upgrade:c", says: "only counts the nodes"},
		{
			rule: "a node that is down may have one of too few copies", before: "a b c d e", change: func(w *world) { stop("e")(w); w.copies = &Copies{Have: 2, Want: 3} },
			line: "a b c d", want: upgrade("2"), steps: "upgrade:a! upgrade:b! upgrade:c! upgrade:d! weakened",
		},
		{
			rule: "for a prober, the nodes restart one by one", before: "a b c", line: "a b c +p",
			steps: "set:a set:b set:c restart:a restart:b restart:c install:p creds:p set:p start:p", says: "nats://a.test:4222,nats://b.test:4222",
		},
		{rule: "a prober is removed without ssh", before: "a b c +p", line: "a b c", want: Want{Remove: []string{"p"}}, steps: "revoke:a forget:a"},
		{rule: "a node is no prober", before: "a b c", line: "a b +c", refusal: "is or was a node"},
		{rule: "another version is only noted", before: "a b c", line: "a b c", want: Want{Programs: debs("2")}, says: "--upgrade changes that"},
		{rule: "the node with the files is upgraded first", before: "a b c", line: "c b a", want: upgrade("2"), steps: "upgrade:a upgrade:c upgrade:b"},
		{rule: "two nodes lose their majority in an upgrade", before: "a b", line: "a b", want: upgrade("2"), steps: "upgrade:a! upgrade:b!"},
		{rule: "so do three if one is down", before: "a b c", change: stop("c"), line: "a b", want: upgrade("2"), steps: "upgrade:a! upgrade:b! weakened"},
		{
			rule: "a stopped node gets the program, and starts first", before: "a b c", change: stop("c"), line: "a b c", want: upgrade("2"),
			steps: "install:c start:c upgrade:a upgrade:b",
		},
		{
			rule: "an installed program that doesn't run yet is restarted", before: "a b c", change: func(w *world) { w.at("b").Stale = true }, line: "a b c",
			want: upgrade("1"), steps: "restart:b",
		},
		{rule: "a package isn't overwritten", before: "a", line: "a", want: Want{Programs: []Program{{Arch: "amd64"}}, Upgrade: true}, refusal: "from a package"},
		{rule: "a stored password stays", before: "a", line: "a", want: Want{Mail: login}, change: func(w *world) { w.at("a").Mail = &Mail{URL: login.URL, Password: true} }},
		{rule: "different keys", before: "a b", change: func(w *world) { w.at("c").Keys = []string{"other"} }, line: "a b c", refusal: "different cluster keys"},
		{
			rule: "keys in the middle of a change are the same", before: "a b", line: "a b",
			change: func(w *world) { w.at("a").Keys, w.at("b").Keys = []string{"old", "new"}, []string{"new", "old"} },
		},
		{
			rule: "two clusters with one key", before: "a b", line: "a b c d", refusal: "different clusters",
			change: func(w *world) {
				other := running("c", "d")
				w.machines["c"], w.machines["d"] = other.at("c"), other.at("d")
			},
		},
		{
			rule: "a key would split a cluster that has none", before: "a b", line: "a b c", refusal: "has no key",
			change: func(w *world) { w.at("a").Keys, w.at("b").Keys = nil, nil },
		},
		{rule: "another architecture", change: func(w *world) { w.at("a").Arch = "arm64" }, line: "a", refusal: "architecture arm64"},
		{rule: "no systemd", change: func(w *world) { w.at("a").Systemd = false }, line: "a", refusal: "doesn't run systemd"},
		{rule: "an unreachable machine", change: func(w *world) { w.at("b").Unreachable = "timed out" }, line: "a b", refusal: "b: timed out"},
		{rule: "a forwarded port is no address", change: func(w *world) { w.at("a").Address = "127.0.0.1:2929" }, line: "a b", refusal: "can't reach a as 127.0.0.1"},
		{
			rule: "a removed node brings its old files back", before: "a b c d", change: withoutA, line: "a b c d",
			steps: "start:a list:b list:c list:d", says: "deleted: hosts.d/www/ping. To avoid",
		},
		{rule: "a removal can be repeated", before: "a b c d", change: withoutA, line: "b c d", want: remove("a", "a.test"), says: "removed already"},
		{rule: "a mistyped name is an error", before: "fra nyc", line: "fra nyc", want: remove("nyx"), refusal: "did you mean nyc?"},
		{rule: "a machine under two names", change: func(w *world) { w.at("a").Identity, w.at("b").Identity = "1", "1" }, line: "a b", refusal: "the same machine"},
		{
			rule: "missing variables are named on every run", before: "a b c", line: "a b c", says: "a lacks DMONITOR_PUBLIC_LISTEN, which",
			change: func(w *world) {
				w.at("b").Env["DMONITOR_PUBLIC_LISTEN"], w.at("c").Env["DMONITOR_PUBLIC_LISTEN"] = ":1", ":1"
			},
		},
		{rule: "the advice fits any installation", before: "a b c", line: "a b +c", refusal: "#how-do-i-uninstall-it"},
		{rule: "a silent node may be gone", before: "a b c", change: func(w *world) { w.at("b").Unreachable, w.at("b").Silent = "x", true }, line: "a b c", refusal: "--remove"},
		{rule: "one that answers isn't", before: "a b c", change: func(w *world) { w.at("b").Unreachable = "sudo" }, line: "a b c", refusal: "sudo; nothing was"},
		{rule: "one machine decides alone", line: "a", steps: "install:a key:a start:a ping:a"},
		{rule: "one with a remote prober", line: "a +p", steps: "install:a key:a set:a start:a ping:a install:p creds:p set:p start:p"},
		{
			rule: "it only has to let a later prober in", before: "a", line: "a +p",
			steps: "set:a restart:a! install:p creds:p set:p start:p",
		},
		{rule: "a prober that isn't named still counts", before: "a +p", line: "a"},
		{rule: "nor when the prober leaves", before: "a +p", line: "a", want: remove("p"), steps: "revoke:a forget:a"},
		{
			rule: "a second machine at the same site is no second site", before: "a", line: "a b",
			change: func(w *world) { w.at("b").Env[siteVar] = "a" }, steps: "install:b key:b list:b start:b list:a start:a!",
		},
		{
			rule: "people's own line stays", before: "a", line: "a b", change: func(w *world) { byPeople(w, "a") },
			steps: "install:b key:b list:b start:b list:a start:a!", says: "remove DMONITOR_AGREE=1 from /etc/default/dmonitor on a,",
		},
		{rule: "a cluster without the secret of jobs gets it", before: "a b c", line: "a b c", change: withoutPing(new(false)), steps: "ping:a"},
		{rule: "not if a source has it", before: "a b c", line: "a b c", change: withoutPing(new(true))},
		{rule: "nor if an older node doesn't say", before: "a b c", line: "a b c", change: withoutPing(nil)},
		{rule: "nor if its node isn't named", before: "a b c", line: "b c"},
		{
			rule: "a new cluster.yaml doesn't hide the one in git", before: "a b c", line: "a b c", change: applied(Source{ClusterFile: true}),
			want: Want{Mail: login}, says: "cluster.yaml is in the source git",
		},
		{rule: "a machine twice", line: "a a", refusal: "both have the address"},
	})
}

func TestCopiesComplete(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		rule    string
		copies  Copies
		up, all int
		want    bool
	}{
		{"all are there", Copies{MayFail: 1, Have: 3, Want: 3}, 3, 3, true},
		{"all nodes are up, and one is being added", Copies{MayFail: 1, Have: 4, Want: 5}, 5, 5, false},
		{"a node that is down can't have its copy", Copies{MayFail: 1, Have: 4, Want: 5}, 4, 5, true},
		{"of three nodes, one must be free to fail", Copies{MayFail: 0, Have: 2, Want: 3}, 2, 3, false},
		{"of two, none ever is", Copies{MayFail: 0, Have: 2, Want: 2}, 2, 2, true},
	} {
		if got := c.copies.Complete(c.up, c.all); got != c.want {
			t.Errorf("%s: got %v", c.rule, got)
		}
	}
}

// The address in nodes.txt stays, by whichever name ssh reaches the machine.
func TestOtherAddress(t *testing.T) {
	t.Parallel()
	machines := running("a", "b", "c").look("a b c")
	machines[0].Address = "10.0.0.1:2929"
	if p, err := Make(machines, Want{}); err != nil || len(p.Steps) > 0 || p.Nodes[0].Listed != address("a") {
		t.Errorf("%+v, %v", p, err)
	}
}

// However often a run is interrupted, it ends as one that wasn't, and no step costs the majority unless the plan says so.
func TestInterruptions(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		names := []string{"a", "b", "c", "d", "e", "f", "g"}
		had := rapid.IntRange(0, 5).Draw(t, "nodes")
		line := slices.Clone(names[:max(had+rapid.IntRange(0, 2).Draw(t, "new"), 1)])
		want := Want{Programs: debs("1"), Notify: []string{"you@example.com"}}
		if want.Upgrade = rapid.Bool().Draw(t, "upgrade"); want.Upgrade {
			want.Programs = debs("2")
		}
		fate, one := "", ""
		if had > 1 {
			fate = rapid.SampledFrom([]string{"", "stopped", "replaced", "removed", "dead and removed", "dead"}).Draw(t, "fate")
			one = rapid.SampledFrom(names[:had]).Draw(t, "of")
		}
		if fate == "dead" { // The list can't change then.
			line = line[:had]
		}
		if strings.HasSuffix(fate, "removed") {
			want.Remove = []string{one}
		}
		if strings.HasPrefix(fate, "dead") {
			line = slices.DeleteFunc(line, func(name string) bool { return name == one })
		}
		if rapid.Bool().Draw(t, "prober") {
			line = append(line, "+p")
		}
		run := func(w *world, steps int) *Plan {
			p, err := w.carryOut(strings.Join(line, " "), want, steps)
			if err != nil {
				t.Fatalf("%v\n%s", err, w)
			}
			return p
		}
		straight, broken := running(names[:had]...), running(names[:had]...)
		for _, w := range []*world{straight, broken} {
			for _, m := range w.machines {
				m.Env["DMONITOR_PUBLIC_LISTEN"] = ":8081"
				m.Running["DMONITOR_PUBLIC_LISTEN"] = ":8081" // Setup restarts no node for a variable that people have set.
			}
			if fate == "replaced" {
				delete(w.machines, one)
			} else if fate == "stopped" || strings.HasPrefix(fate, "dead") {
				w.at(one).Active = false
			}
		}
		whole := run(straight, -1)
		for _, steps := range rapid.SliceOfN(rapid.IntRange(0, len(whole.Steps)), 1, 4).Draw(t, "interrupted after") {
			run(broken, steps)
		}
		run(broken, -1)
		if straight.String() != broken.String() {
			t.Fatalf("without interruptions:\n%s\nwith them:\n%s", straight, broken)
		}
		if again := run(broken, -1); len(again.Steps) > 0 {
			t.Fatalf("one more run has the steps %s\n%s", brief(again), broken)
		}
		secrets := 0
		for _, p := range whole.Nodes {
			m := broken.at(p.Target)
			secrets += count(m.Files, func(path string) bool { return path == BeatSecretFile })
			if had > 0 && m.Env["DMONITOR_PUBLIC_LISTEN"] == "" {
				t.Fatalf("%s doesn't listen for jobs\n%s", p.Name, broken)
			}
			if alone := len(whole.List)+len(whole.Probers) == 1; alone && m.Running[AgreeVar] != "" {
				t.Fatalf("%s runs with %v\n%s", p.Name, m.Running, broken)
			}
		}
		if secrets != 1 && fate != "dead" || len(broken.warned) > 0 {
			t.Fatalf("want one secret for jobs, and no old source\n%s", broken)
		}
		for _, name := range names[:had] {
			if len(whole.List) > 1 && slices.Contains(whole.List, address(name)) == slices.Contains(want.Remove, name) {
				t.Fatalf("the list is %v after --remove %v", whole.List, want.Remove)
			}
		}
	})
}
