package sim

import (
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

var putBack = flag.Bool("faults", false, "put each old fault back into the mailer, and play up to 300 stories with it")

// oldFault is a fault that a mailer once had, as changes of today's packages outbox and oncall.
type oldFault struct {
	name    string
	breaks  string // a pattern for what the judge must say
	changes []change
}

// change replaces a text that a file has once.
type change struct{ file, text, by string }

// oncallDir leads from package outbox to package oncall.
const oncallDir = "../../../internal/rules/oncall/"

var oldFaults = []oldFault{
	{"a record joins a message without a claim", `promise 10: .* is doubled`, []change{{
		"parcel.go", "p.claims++\n",
		"if r != p.rows[0] { h.seq, h.until = f.Seq, s.now.Add(time.Hour); continue }; p.claims++\n",
	}}},
	{"a task doesn't wait for the turn of another mailer", `promise 10: .* is doubled`, []change{{
		"parcel.go", "s.now.Sub(p.since) < told.ClaimFor", "false",
	}}},
	{"a task that meets a turn counts as taken, and goes back into the queue", `promise 10: no notification of \w+ without a majority`, []change{{
		"permit.go", "r.hand.tasks, r.hand.handed = append(r.hand.tasks, t), s.now\n",
		`if r.hand.turn == nil { r.hand.tasks, r.hand.handed = append(r.hand.tasks, t), s.now; return }
		for _, taken := range s.toldOf(r, r.hand) { taken.Queued = true; s.told.Told(taken, s.now); s.do(Publish{&taken}) }
		s.do(GiveBack{t.ID, s.Timing.First})
		`,
	}}},
	{"a notice that has waited doesn't ask whether its outage has ended", `promise 5: DOWN of \w+, which has ended`, []change{
		{"compose.go", "return r.story.over() && (r.role() == begins || r.role() == repeats || r.role() == flaps && r.story.removed)", "return r == nil"},
		{"compose.go", "if x.over() && r.role().opens() {", "if false {"},
	}},
	{"a record is sent although its notice was delivered", `promise 10: .* is doubled`, []change{
		{"learn.go", "case r.final() && r.hand == nil:\n", "case r.final() && r.hand == nil && !w.Read && !isClaim(&w.Waiting): s.wait(r, &w.Waiting)\ncase r.final() && r.hand == nil:\n"},
		{"read.go", "if f.Delivery != nil {", "if f.Delivery != nil && f.Record == nil {"},
	}},
	{"a correction seems older than what it corrects, again and again", `promise 11: `, []change{
		{"doubt.go", ">= mostCorrections {", "< 0 {"},
		{"../../../internal/base/moment/date.go", "if d.Given.IsZero() {", "if d.Given.IsZero() || !now.IsZero() {"},
	}},
	{"a storm has no pauses", `promise 12: `, []change{{"storm.go", "if p.leads || until.IsZero() {", "if true {"}}},
	{"a pause waits for the majority", `promise 10: no notification of \w+ without a majority`, []change{
		{"storm.go", "return r.state == waiting && (r.waits.storm ||", "return r == nil && (r.waits.storm ||"},
	}},
	{"a missed call ends at a plain address", `promise 8: the call about \w+ is missed`, []change{{
		oncallDir + "fallback_walk.go", "addressSuffices := !s.missed && !personFailed", "addressSuffices := !personFailed",
	}}},
	{"a missed call falls back to a step that was sent", `promise 8: the call about \w+ is missed`, []change{
		{oncallDir + "fallback_list.go", "if s.After <= file.Steps[failed].After {", "if false {"},
		{oncallDir + "fallback_steps.go", "if missed && w.wasSent(address, at) {", "if false {"},
	}},
	{"a fallback that everybody has missed is over", `promise 8: everybody has missed`, []change{{
		"owed_fallback.go", "if len(relief.AllMissed) == 0 {", "if len(relief.AllMissed) >= 0 {",
	}}},
}

// The simulator is worth something only if it finds faults. Without the flag, this makes sure only that they can still be put back.
func TestOldFaultsAreFound(t *testing.T) {
	for _, f := range oldFaults {
		t.Run(f.name, func(t *testing.T) {
			overlay := f.overlay(t)
			if !*putBack {
				return
			}
			pattern := `seed \d+: ` + f.breaks
			out, _ := exec.CommandContext(t.Context(), "go", "test", "-overlay", overlay, "-vet=off", "-timeout=0", "-run", "^TestStories$", ".",
				"-seeds", "300", "-until", pattern).CombinedOutput()
			found := regexp.MustCompile(pattern).Find(out)
			if found == nil {
				t.Fatalf("300 stories don't find it; want %q in:\n%s", f.breaks, out)
			}
			t.Logf("found by %s", found)
		})
	}
}

// overlay writes the changed files, and returns the file that makes the compiler use them.
func (f oldFault) overlay(t *testing.T) string {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir, replace := t.TempDir(), map[string]string{}
	for _, c := range f.changes {
		original, err := filepath.Abs(filepath.Join("../../services/mailer/outbox", c.file))
		must(err)
		from := original
		if changed, ok := replace[original]; ok {
			from = changed
		}
		code, err := os.ReadFile(from)
		must(err)
		if n := strings.Count(string(code), c.text); n != 1 {
			t.Fatalf("%s has %q %d times, want once: adapt the fault to today's code", c.file, c.text, n)
		}
		replace[original] = filepath.Join(dir, filepath.Base(c.file))
		must(os.WriteFile(replace[original], []byte(strings.Replace(string(code), c.text, c.by, 1)), 0o600))
	}
	list, err := json.Marshal(struct{ Replace map[string]string }{replace})
	must(err)
	file := filepath.Join(dir, "overlay.json")
	must(os.WriteFile(file, list, 0o600))
	return file
}
