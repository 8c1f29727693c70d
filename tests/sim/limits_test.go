package sim

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// gateSeeds is how many stories the gate plays, from seed 1 on. Only those count against a ceiling, so other seeds can't reach one by chance.
const gateSeeds = 300

// ceiling is how often the judge may accept a limit: in the stories of the gate, and in those that failed once.
type ceiling struct{ gate, failedOnce int }

// ceilings are the counts that the stories had. Lower one if its count falls. If you raise one, say in the commit why the mailer is no worse.
var ceilings = map[limit]ceiling{
	doubleLostReply: {49, 138},
	doubleStopped:   {24, 49},
	doubleThawed:    {0, 1},
	doubleCutOff:    {0, 3},
	doubleUnaware:   {0, 2},
	doubleSplit:     {55, 173},
	doubleSilent:    {0, 0},
	doubleOtherID:   {0, 4},

	orderDouble:      {5, 30},
	orderLostReply:   {0, 0},
	orderStopped:     {0, 3},
	orderSplit:       {3, 26},
	orderSilent:      {0, 0},
	orderEdit:        {0, 1},
	orderUncommitted: {0, 0},
	orderEnd:         {0, 0},
	orderNext:        {2, 7},
	orderFault:       {5, 17},

	deadSender:     {0, 1},
	unansweredTurn: {0, 0},
	noJournal:      {0, 2},
	noDisks:        {0, 0},
	staleWarning:   {0, 1},

	lateNews:       {165, 421},
	lateEnd:        {54, 165},
	lateCorrection: {0, 1},
	waitingRetry:   {0, 0},
	waitingSplit:   {0, 0},
	unreadEdit:     {0, 2},
	missedRemoval:  {0, 0},

	needlessCorrection: {20, 87},
	bareEndByTurn:      {0, 0},
	bareEndLostReply:   {0, 0},
	secondIncident:     {0, 0},
	oldWords:           {7, 25},
	missedSilence:      {4, 9},
	missedAck:          {0, 0},
	missedAttempt:      {0, 4},
	earlyByTurn:        {29, 125},
	uncheckedRetry:     {0, 1},
	uncheckedWaking:    {0, 1},
	apartOutages:       {1, 2},
	apartReminders:     {0, 0},
	apartInFault:       {1, 14},
}

// tally has the seed of a story for each time that the judge has accepted a limit.
type tally map[limit][]uint64

func (all tally) add(seed uint64, w *World) {
	for l, n := range w.excuses {
		all[l] = append(all[l], slices.Repeat([]uint64{seed}, n)...)
	}
}

func (all tally) String() string {
	var text strings.Builder
	for _, l := range slices.Sorted(maps.Keys(all)) {
		fmt.Fprintf(&text, "%7d %s\n", len(all[l]), l)
	}
	return text.String()
}

// check fails for each count that is above its ceiling.
func (all tally) check(t *testing.T, stories string, most func(ceiling) int) {
	t.Helper()
	for _, l := range slices.Sorted(maps.Keys(all)) {
		if n, want := len(all[l]), most(ceilings[l]); n > want {
			t.Errorf("%s need the limit %q %d times, want at most %d; their seeds: %v", stories, l, n, want, slices.Compact(slices.Sorted(slices.Values(all[l]))))
		}
	}
}

// The comment of package outbox names the limits that the judge accepts, and no others. Each has a ceiling.
func TestLimitsAreDocumented(t *testing.T) {
	names := func(file, pattern string) (all []limit) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(pattern).FindAllSubmatch(text, -1) {
			all = append(all, limit(m[1]))
		}
		return all
	}
	accepted := names("limits.go", `limit = "(.+)"`)
	for where, listed := range map[string][]limit{
		"outbox/doc.go": names("../../services/mailer/outbox/doc.go", `(?m)^//   - ([^:\n]+):`),
		"ceilings":      slices.Collect(maps.Keys(ceilings)),
	} {
		for _, l := range slices.Concat(accepted, listed) {
			if judge, list := slices.Contains(accepted, l), slices.Contains(listed, l); judge != list {
				t.Errorf("the limit %q is in limits.go: %v; in %s: %v", l, judge, where, list)
			}
		}
	}
}
