package main

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// replayView is what `dmonitor replay --json` prints.
type replayView struct {
	From      time.Time   `json:"from"`
	To        time.Time   `json:"to"`
	Agree     int         `json:"agree,omitempty"` // sites that had to agree in the replay; left out: the recorded number
	Opened    int         `json:"opened"`          // rounds that opened an outage
	Closed    int         `json:"closed"`
	Dismissed int         `json:"dismissed"`
	Removed   int         `json:"removed"` // outages that ended because their check was removed, without a round
	NoTape    int         `json:"no_tape"` // rounds without a record of their inputs
	NoRound   int         `json:"unkept"`  // events in the log whose round isn't stored any more
	Differ    int         `json:"differ"`  // rounds with a different outcome
	Rounds    []replayRow `json:"rounds"`  // with --agree, only those with a different outcome

	outcomes   map[string]int  // with --agree
	undeclared map[string]bool // outages that would not have been opened
}

// replayRow is one round.
type replayRow struct {
	events.Check
	Round  string         `json:"round"`
	Time   time.Time      `json:"time"` // the end of the round
	Was    events.Verdict `json:"was"`
	Now    events.Verdict `json:"now"` // empty: it doesn't end with the recorded inputs
	Reason string         `json:"reason"`
	Replay string         `json:"replay"` // the difference, or why the round can't be replayed; empty: no difference

	Differs bool `json:"differs"` // although the same number of sites had to agree
}

func newReplayView(s selection) *replayView {
	return &replayView{
		From: s.from, To: s.to, Agree: s.agree, Rounds: []replayRow{}, outcomes: map[string]int{}, undeclared: map[string]bool{},
	}
}

// replay replays one round and adds its outcome. event is its message in the log; nil: there is none.
func (v *replayView) replay(r events.Round, event []byte) {
	v.count(r.Verdict)
	row := replayRow{Check: r.Check, Round: r.ID, Time: r.Ended, Was: r.Verdict, Reason: r.Reason}
	got, err := round.Replay(r, v.Agree)
	switch {
	case errors.Is(err, round.ErrNoTape):
		v.NoTape++
		row.Now, row.Replay = r.Verdict, "no tape"
	case err != nil:
		row.Replay, row.Differs = err.Error(), true
	case v.Agree > 0:
		v.whatIf(&row, r, got)
	case event == nil && r.Verdict != events.Dismissed:
		row.Replay, row.Differs = "the history has no such event", true
	default:
		row.Replay = got.Differs(r, event)
		row.Differs = row.Replay != ""
	}
	if row.Differs {
		v.Differ++
	}
	if got.Round != nil {
		row.Now = got.Round.Verdict
	}
	if v.Agree == 0 || row.Replay != "" {
		v.Rounds = append(v.Rounds, row)
	}
}

func (v *replayView) count(was events.Verdict) {
	switch was {
	case events.DeclaredDown:
		v.Opened++
	case events.DeclaredUp:
		v.Closed++
	case events.Dismissed:
		v.Dismissed++
	}
}

// The possible differences if another number of sites had to agree.
const (
	more      = "an outage more"
	notOpened = "no outage at that moment"
	opened    = "opened sooner"
	notClosed = "not closed at that moment"
	closed    = "closed sooner"
)

// whatIf describes how a round would have differed. An outage that would not have been opened can't be closed, either.
func (v *replayView) whatIf(row *replayRow, r events.Round, got round.Outcome) {
	now, sooner := events.Verdict(""), false
	if got.Round != nil {
		now, sooner = got.Round.Verdict, got.Round.Ended.Before(r.Ended)
	}
	switch {
	case r.Closing && v.undeclared[r.Outage]:
		return
	case r.Verdict == events.Dismissed && now == events.DeclaredDown:
		row.Replay = more
	case r.Verdict == events.DeclaredDown && now != events.DeclaredDown:
		row.Replay = notOpened
		v.undeclared[r.Outage] = true
	case r.Verdict == events.DeclaredUp && now != events.DeclaredUp:
		row.Replay = notClosed
	case now == events.DeclaredDown && sooner:
		row.Replay = opened
	case now == events.DeclaredUp && (sooner || r.Verdict == events.Dismissed):
		row.Replay = closed
	default:
		return
	}
	v.Differ++
	v.outcomes[row.Replay]++
}

func (v *replayView) print(w io.Writer) {
	all := v.Opened + v.Closed + v.Dismissed
	if all == 0 {
		fmt.Fprintf(w, "no rounds from %s to %s\n", moment(v.From), moment(v.To))
		return
	}
	fmt.Fprintf(w, "%s, %s opened, %d closed, %d without agreement: %s\n", events.Count(all, "round"), events.Count(v.Opened, "outage"), v.Closed, v.Dismissed, v.sum())
	if v.NoTape > 0 {
		fmt.Fprintf(w, "%s can't be replayed: too many results to store, or a restart of dmonitor during the round\n", events.Count(v.NoTape, "round"))
	}
	if v.Removed > 0 {
		fmt.Fprintf(w, "%s ended because the check was removed from the configuration; that is no decision to repeat\n", events.Count(v.Removed, "outage"))
	}
	if v.NoRound > 0 {
		fmt.Fprintf(w, "%s in the history without a stored round: it was not stored, or is too old\n", events.Count(v.NoRound, "event"))
	}
	var rows [][]string
	for _, r := range v.Rounds {
		replay := r.Replay
		switch {
		case r.Differs:
			replay = "another"
			fmt.Fprintf(w, "%s, %s: %s\n", r.Check, moment(r.Time), r.Replay)
		case replay == "":
			replay = "the same"
		}
		rows = append(rows, []string{moment(r.Time), r.Check.String(), string(r.Was), replay, r.Reason})
	}
	if len(rows) > 0 {
		fmt.Fprintln(w)
		table(w, []string{"TIME", "CHECK", "DECISION", "REPLAY", "REASON"}, rows)
	}
}

// sum summarizes the outcome in a phrase.
func (v *replayView) sum() string {
	if v.Agree == 0 {
		if v.Differ > 0 {
			return fmt.Sprintf("NOT THE SAME in %d of them", v.Differ)
		}
		return "the same decisions"
	}
	var parts []string
	say := func(outcome, format string, args ...any) {
		if v.outcomes[outcome] > 0 {
			parts = append(parts, fmt.Sprintf(format, args...))
		}
	}
	n := v.outcomes
	say(more, "%s more, the first: %s", events.Count(n[more], "outage"), v.first(more))
	say(notOpened, "%d of %s would not have been declared at that moment", n[notOpened], events.Count(v.Opened, "outage"))
	say(opened, "%d sooner", n[opened])
	say(notClosed, "%s would not have been closed at that moment", events.Count(n[notClosed], "outage"))
	say(closed, "%s closed sooner", events.Count(n[closed], "outage"))
	if len(parts) == 0 {
		parts = []string{"nothing different"}
	}
	return fmt.Sprintf("with --agree %d: %s", v.Agree, strings.Join(parts, "; "))
}

func (v *replayView) first(outcome string) string {
	for _, r := range v.Rounds {
		if r.Replay == outcome {
			return fmt.Sprintf("%s, %s", r.Check, moment(r.Time))
		}
	}
	return ""
}
