package plan

import (
	"errors"
	"strings"
	"testing"
)

// backupOf returns a backup in which a has the secret of jobs, b has a recipient, and git has the checks.
func backupOf() *Backup {
	return &Backup{
		Sum: "sum", Keys: []string{"key"}, Todo: []string{"whatever the backup says"},
		Sources: []Source{
			{Name: "a", Kind: "node", BeatSecret: new(true)},
			{Name: "b", Kind: "node", BeatSecret: new(false)},
			{Name: "git", Kind: "applied", BeatSecret: new(false), Checks: 2},
		},
		Files: map[string]Folder{"a": {BeatSecretFile: "1"}, "b": {"alert.d/you@example.com": "2"}, "git": {"hosts.d/www/ping": "3"}},
	}
}

func TestRestore(t *testing.T) {
	t.Parallel()
	const whole = "install:a key:a files:a install:b key:b files:b data:a list:a start:a list:b start:b"
	restore := func(w *world, b *Backup) { _, _ = w.carryOut("a b", Want{Programs: debs("1"), Backup: b}, -1) } // The first case has its steps.
	for _, c := range []struct {
		rule, line     string
		change         func(*world, *Backup)
		steps, refusal string
		says           string
	}{
		{rule: "files and history are in place before a node starts", line: "a b", steps: whole, says: "whatever the backup says"},
		{
			rule: "a machine gets its old name from its address", line: "a b", change: func(w *world, _ *Backup) { w.at("b").Hostname = "ip-10" },
			steps: strings.Replace(whole, "key:b", "key:b set:b", 1),
		},
		{
			rule: "a new name gets the files of a lost one", line: "a x",
			steps: "install:a key:a files:a install:x key:x files:x data:a list:a start:a list:x start:x forget:a",
		},
		{rule: "one machine gets all, and decides alone", line: "a", steps: "install:a key:a files:a files:a data:a start:a forget:a"},
		{
			rule: "files that clash stay in force", line: "a", change: func(_ *world, b *Backup) { b.Files["b"][BeatSecretFile] = "other" },
			steps: "install:a key:a files:a data:a start:a", says: "b doesn't come back",
		},
		{
			rule: "so do files that aren't stored", line: "a", steps: "install:a key:a files:a data:a start:a", says: "b doesn't come back",
			change: func(_ *world, b *Backup) { b.Files["b"], b.Sources[1].NoFiles, b.Sources[1].Checks = nil, "too old", 1 },
		},
		{
			rule: "or if the node had only recipients", line: "a", steps: "install:a key:a files:a data:a start:a", says: "b doesn't come back",
			change: func(_ *world, b *Backup) {
				b.Files["b"], b.Sources[1].NoFiles, b.Sources[1].Recipients = nil, "too old", 1
			},
		},
		{
			rule: "a node that had nothing to store is forgotten", line: "a", steps: "install:a key:a files:a data:a start:a forget:a",
			change: func(_ *world, b *Backup) { b.Files["b"], b.Sources[1].NoFiles = nil, "too old" },
		},
		{
			rule: "so is one whose checks are stored", line: "a", steps: "install:a key:a files:a files:a data:a start:a forget:a",
			change: func(_ *world, b *Backup) { b.Sources[1].Checks = 1 },
		},
		{
			rule: "but not if its files have left their new node since the restore", line: "a", steps: "start:a", says: "b doesn't come back",
			change: func(w *world, b *Backup) {
				_, _ = w.carryOut("a", Want{Programs: debs("1"), Backup: b}, 5) // up to data:a
				w.at("a").Files = []string{BeatSecretFile}
			},
		},
		{
			rule: "nor if it runs again, and isn't named", line: "a", says: "also lists b.test",
			change: restore,
		},
		{
			rule: "a host name from the backup wins over the address", line: "a b",
			change: func(w *world, _ *Backup) { w.at("a").Hostname, w.at("b").Hostname = "b", "x" },
			steps:  "install:b key:b files:b install:x key:x files:x data:b list:b start:b list:x start:x forget:b",
		},
		{
			rule: "so does the name that people have set", line: "a b", change: func(w *world, _ *Backup) { w.at("b").Env[NodeVar] = "x" },
			steps: "install:a key:a files:a install:x key:x files:x data:a list:a start:a list:x start:x forget:a",
		},
		{
			rule: "an address that the backup doesn't know names nobody", line: "a x", change: func(w *world, _ *Backup) { w.at("x").Hostname = "y" },
			steps: "install:a key:a files:a install:y key:y files:y data:a list:a start:a list:y start:y forget:a",
		},
		{rule: "a backup without the secret of jobs gets it", line: "a b", change: func(_ *world, b *Backup) { b.Sources[0].BeatSecret = new(false) }, steps: whole + " ping:a"},
		{
			rule: "a remote prober has survived", line: "a +p", steps: "install:a key:a set:a files:a files:a data:a start:a forget:a",
			change: func(w *world, _ *Backup) { w.machines["p"] = running("a", "+p").at("p") },
		},
		{rule: "a second run changes nothing", line: "a b", change: restore, says: "an earlier run has restored"},
		{rule: "another backup doesn't replace it", line: "a b", change: func(w *world, b *Backup) { restore(w, b); b.Sum = "other" }, refusal: "a has data"},
		{rule: "a running cluster is refused", line: "a b", change: func(w *world, _ *Backup) { *w = *running("a", "b") }, refusal: "a has data"},
		{rule: "so is a stopped node", line: "a b", change: func(w *world, _ *Backup) { w.at("b").HasData = true }, refusal: "b has data"},
		{
			rule: "also beside a restored one", line: "a b x", refusal: "x has data",
			change: func(w *world, b *Backup) { restore(w, b); w.machines["x"] = running("x").at("x") },
		},
		{rule: "so are other files", line: "a b", change: func(w *world, _ *Backup) { w.at("b").write("hosts.d/db/ssh") }, refusal: "such as hosts.d/db/ssh"},
		{
			rule: "a file with other content", line: "a b", refusal: "a has other content than the backup in secrets.d/ping",
			change: func(w *world, _ *Backup) { w.at("a").put(Folder{BeatSecretFile: "left over"}) },
		},
		{rule: "or that can't be read", line: "a b", change: func(w *world, _ *Backup) { w.at("a").write(BeatSecretFile) }, refusal: "other content"},
		{
			rule: "the files of a run with the wrong backup", line: "a b", refusal: "b has other content",
			change: func(w *world, b *Backup) {
				wrong := backupOf()
				wrong.Sum, wrong.Files["b"] = "wrong", Folder{"alert.d/you@example.com": "wrong"}
				_, _ = w.carryOut("a b", Want{Programs: debs("1"), Backup: wrong}, 6) // up to files:b
			},
		},
		{
			rule: "a file that would win over that of another source", line: "a b", refusal: "such as secrets.d/ping",
			change: func(w *world, _ *Backup) { w.at("b").put(Folder{BeatSecretFile: "left over"}) },
		},
		{
			rule: "but a file with the same content gets its owner and its time", line: "a b", steps: whole,
			change: func(w *world, b *Backup) { w.at("a").put(b.Files["a"]) },
		},
		{
			rule: "and people may change it after the restore", line: "a b", steps: "list:a start:a list:b start:b",
			change: func(w *world, b *Backup) {
				_, _ = w.carryOut("a b", Want{Programs: debs("1"), Backup: b}, 7) // up to data:a
				w.at("b").put(Folder{"alert.d/you@example.com": "changed"})
			},
		},
		{rule: "another key", line: "a b", change: func(w *world, _ *Backup) { w.at("b").Keys = []string{"new"} }, refusal: "another cluster key (new)"},
		{rule: "and an old list", line: "a b", change: func(w *world, _ *Backup) { w.at("b").List = []string{"x:1", "y:1"} }, refusal: "has a list"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			w, b := newWorld(), backupOf()
			if c.change != nil {
				c.change(w, b)
			}
			p, err := Make(w.look(c.line), Want{Programs: debs("1"), Backup: b})
			if r, _ := errors.AsType[Refusal](err); err != nil || c.refusal != "" {
				if c.refusal == "" || !strings.Contains(r.Why, c.refusal) {
					t.Fatalf("got the refusal %v, want %q", err, c.refusal)
				}
				return
			}
			says := strings.Join(p.Notes, "\n") + strings.Join(p.Todo, "\n")
			if brief(p) != c.steps || !strings.Contains(says, c.says) || p.NewKey || p.LacksHeartbeat {
				t.Errorf("got  %s\nwant %s\nand %q in\n%s", brief(p), c.steps, c.says, says)
			}
		})
	}
}

// Wherever a restore is interrupted, the same command ends it, and restores the history only once.
func TestRestoreGoesOn(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"a", "b a", "a b c", "x y z", "x +p"} {
		want := Want{Programs: debs("1"), Backup: backupOf()}
		run := func(w *world, steps int) *Plan {
			p, err := w.carryOut(line, want, steps)
			if err != nil {
				t.Fatalf("%s: %v\n%s", line, err, w)
			}
			return p
		}
		straight := newWorld()
		for steps := range len(run(straight, -1).Steps) + 1 {
			broken := newWorld()
			run(broken, steps)
			restored := broken.at(line[:1]).Restored != ""
			if rest := run(broken, -1); rest.Has(RestoreData) == restored {
				t.Errorf("%s, after %d steps: %s", line, steps, brief(rest))
			}
			if again := run(broken, -1); len(again.Steps) > 0 || broken.String() != straight.String() {
				t.Errorf("%s, after %d steps: left are %q\n%s\nwithout the interruption:\n%s", line, steps, brief(again), broken, straight)
			}
		}
	}
}

func TestRestoreNamesProbers(t *testing.T) {
	t.Parallel()
	want := Want{Backup: backupOf()}
	want.Backup.Probers = []string{"home", "office"}
	probersAfterA := func(all []Machine) {
		for i := 1; i < len(all); i++ {
			all[i].Role = Prober
		}
	}
	wantPlans(t, []scene{
		{rule: "both are left out", line: "a", want: want, steps: anySteps, says: "leaves out (home, office)"},
		{rule: "one is named", line: "a home", seen: probersAfterA, want: want, steps: anySteps, says: "leaves out (office)"},
		{rule: "both are named", line: "a home office", seen: probersAfterA, want: want, steps: anySteps, not: "leaves out"},
	})
}
