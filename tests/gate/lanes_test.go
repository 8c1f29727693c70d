package gate

import (
	"slices"
	"strings"
	"testing"
)

// idleStages have no time-outs, so they may stand still for minutes.
var idleStages = strings.Fields("compile faults mutants cross reproducible licences sbom sim")

// await is a shell function for stand-ins: it waits until files exist, and fails after a minute.
const await = `await() { for f; do n=0; until [ -e $f ]; do [ $((n += 1)) -le 1200 ] || exit 9; sleep 0.05; done; done; }; `

// TestIdleLane: its stages have idle priority, and a limit of CPU time. By the clock they may take as long as the run. No other stage is so.
func TestIdleLane(t *testing.T) {
	t.Parallel()
	c := newClone(t, `echo "has ${PRIORITY:-usual}, $(ulimit -t), $((CLOCK_LIMIT / 3600))"`)
	program(t, c.dir, "bin/chrt", `export PRIORITY="$1 $2"; shift 2; exec "$@"`)
	program(t, c.dir, "bin/timeout", `export CLOCK_LIMIT=$2; shift 2; exec "$@"`)
	for _, name := range begun(c.must(".ci/long", 0)) {
		got := matches(`^has (.*)`, read(t, c.dir+"/.cache/long/"+name+".log"))
		if len(got) == 0 {
			continue // It doesn't call make.
		}
		want := "usual, unlimited, 0"
		switch {
		case name == "sim":
			want = "--idle 0, 2400, 2"
		case slices.Contains(idleStages, name):
			want = "--idle 0, 600, 2"
		}
		if got[0] != want {
			t.Errorf("%s: the priority, CPU seconds and whole hours by the clock are %s, want %s", name, got[0], want)
		}
	}
}

// TestIdleLaneEndsBeforeQuietStages: it runs beside real nodes. If it takes longer than they do, what needs an idle machine waits for it.
func TestIdleLaneEndsBeforeQuietStages(t *testing.T) {
	t.Parallel()
	for _, quiet := range []string{"storm", "dark", "flood", "latency", "install", ""} {
		t.Run(quiet, func(t *testing.T) {
			t.Parallel()
			c := newClone(t, await+`case $1 in
cross) touch crossing; await nodes; sleep 0.5 ;;
test-far) await crossing; touch nodes ;;
sim) touch played ;;
tidy-check) ;;
*) test -e played ;;
esac`)
			c.must(".ci/long far cross sim "+quiet, 0, "fine                 sim ", "stages are fine")
		})
	}
}

// TestInterruption: a signal ends the stages of both lanes, and no other begins. The summary follows, and --failed goes on from there.
func TestInterruption(t *testing.T) {
	t.Parallel()
	for name, signal := range map[string]string{"Ctrl-C": "-INT -$run", "kill": "$run", "kill of the group": "-TERM -$run", "hang-up": "-HUP -$run"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newClone(t, `case "$*" in cross | "test-cluster ROUNDS"*) echo $$ >$1.new; mv $1.new $1.pid; exec sleep 60; esac`)
			out := c.must(await+`set -m; .ci/long far cluster netns cross sim storm & run=$!
await cross.pid test-cluster.pid; kill `+signal+`; wait $run; echo "exit code $?"
for pid in $(cat *.pid); do test ! -e /proc/$pid || exit 1; done`, 0,
				"exit code 130", "FAIL (interrupted)   cross ", "FAIL (interrupted)   cluster ", "the run was interrupted; 4 stages were fine")
			wantStages(t, out, "cluster cross far needed programs tidy")
			c.setMake("true")
			wantStages(t, c.must(".ci/long --failed", 0), "cluster cross needed netns programs sim storm tidy")
		})
	}
}

// wantStages compares the stages that a run has begun, in the order of the alphabet.
func wantStages(t *testing.T, out, want string) {
	t.Helper()
	if got := strings.Join(slices.Sorted(slices.Values(begun(out))), " "); got != want {
		t.Errorf("it began %q, want %q; it printed:\n%s", got, want, out)
	}
}
