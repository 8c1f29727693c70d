// Package view answers people's questions, for the command line and the page alike.
package view

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// How much of a heartbeat check is shown.
const (
	deadlinesShown = 3
	runsShown      = 10
	historyWait    = 3 * time.Second
)

// Beats is what a heartbeat check expects, and what came.
type Beats struct {
	Expects   string          `json:"expects"`
	OwnID     bool            `json:"own_id"`            // its file has an address, which nobody else knows
	Address   string          `json:"address,omitempty"` // the caller sets it for people who may change the check
	Deadlines []beat.Deadline `json:"deadlines"`
	Runs      []Run           `json:"runs"`                 // newest first
	NoHistory bool            `json:"no_history,omitempty"` // it can't be read now, so runs and their output are missing

	Spec    beat.Spec `json:"-"`
	Guessed bool      `json:"-"` // the caller has guessed the beginning of Address
}

// Run is a beat with what the job sent.
type Run struct {
	beat.Beat
	Output string `json:"output,omitempty"`
}

// Result returns what the beat reports, for people.
func (r Run) Result() string {
	words := map[beat.Kind]string{beat.Start: "started", beat.Succeeded: "OK", beat.Warned: "WARNING", beat.Failed: "FAIL", beat.Unsure: "UNKNOWN", beat.Log: "log"}
	if r.Exit != 0 {
		return fmt.Sprintf("%s, exit code %d", words[r.Kind], r.Exit)
	}
	return words[r.Kind]
}

// Took returns the run time for people.
func (r Run) Took() string {
	if r.Elapsed == 0 {
		return "-"
	}
	return events.Span(r.Elapsed.Duration())
}

// LastLine returns the beginning of the last line of the output.
func (r Run) LastLine() string {
	return events.Excerpt(beat.OneLine(r.Output[strings.LastIndexByte(r.Output, '\n')+1:]))
}

// Heartbeat asks the nodes about a heartbeat check, and reads its history. nodes are those whose answers it waits for. Without a bus it
// returns what a check would expect that is added now.
func Heartbeat(ctx context.Context, b *bus.Bus, run events.Run, nodes []string, now time.Time) (Beats, error) {
	spec, err := beat.SpecOf(run)
	if err != nil {
		return Beats{}, err
	}
	v := Beats{Expects: spec.Words(), OwnID: spec.ID != "", Spec: spec, Runs: []Run{}}
	record := beat.Record{Schedule: spec.Expect.String(), Since: now}
	if b != nil {
		beats := store.NewBeats(b)
		for _, a := range beats.Ask(ctx, run.Check, nodes) {
			record.Merge(a.Record, now)
		}
		ctx, stop := context.WithTimeout(ctx, historyWait)
		defer stop()
		v.NoHistory = beats.History(ctx, run.Check, func(n beat.Note) {
			if len(n.Beats) == 1 && n.Beats[0].Kind != beat.Start { // The record has the starts that haven't ended.
				v.Runs = append(v.Runs, Run{n.Beats[0], n.Text})
			}
		}) != nil
	}
	for _, b := range record.Beats {
		v.Runs = append(v.Runs, Run{b, b.Summary})
	}
	slices.SortStableFunc(v.Runs, func(a, b Run) int { return b.Time.Compare(a.Time) })
	v.Runs = slices.CompactFunc(v.Runs, func(a, b Run) bool { return a.Time.Equal(b.Time) && a.Node == b.Node })
	v.Runs = v.Runs[:min(len(v.Runs), runsShown)]
	v.Deadlines = append([]beat.Deadline{}, spec.Deadlines(&record, deadlinesShown, now)...)
	return v, nil
}
