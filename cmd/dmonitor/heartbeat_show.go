package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// outputShown is how many lines of the last output are printed.
const outputShown = 20

// beatsView is the part of `dmonitor checks HOST/TEST` about a heartbeat check.
type beatsView struct {
	view.Beats
	Fallbacks []string `json:"fallbacks,omitempty"` // the address on the other nodes
	note      string   // about the address
}

// heartbeat returns what a heartbeat check expects, and what came; nil for any other check. Whoever can read the secret of the addresses
// could change the check, too.
func (i *inventory) heartbeat(a *app, d events.Definition, now time.Time) (*beatsView, error) {
	if !beat.Is(d.Run) {
		return nil, nil //nolint:nilnil // as the comment says
	}
	ctx, cancel := context.WithTimeout(a.ctx, askTimeout)
	defer cancel()
	var b *bus.Bus
	var all []events.Contribution
	at := func() []beat.Entrance { return nil }
	if i.Board != nil {
		var err error
		if b, _, err = a.connect(); err != nil {
			return nil, err
		}
		defer closeBus(b)
		found := make(chan []beat.Entrance, 1)
		go func() { found <- entrances(ctx, b, d.Check) }()
		at = func() []beat.Entrance { return <-found }
		all, _ = b.Contributions(ctx) // Without them, the secret in this host's folder counts.
	}
	beats, err := view.Heartbeat(ctx, b, d.Run, nil, now)
	if err != nil {
		return nil, err
	}
	v := &beatsView{Beats: beats}
	ring, _ := i.env.LoadKey() // as above
	secret, unknown := proc.OpenSecret(events.Merge(all), events.BeatSecret, ring, i.env.Config)
	addresses, note := beatAddresses(&i.env, at(), secret, unknown, d.Check)
	if len(addresses) > 0 {
		v.Address, v.Fallbacks = addresses[0], addresses[1:]
	}
	v.note = note
	if v.OwnID {
		if v.Address == "" {
			v.note = ""
		}
		v.note = strings.TrimSuffix("the job can report to /ping/ID and /api/push/ID, with the id in the check's file; "+v.note, "; ")
	}
	return v, nil
}

// beatSettings returns the settings of a heartbeat check, and then those that all checks have, which begin with the interval.
func beatSettings(o origin, d events.Definition, common []checkSetting) []checkSetting {
	spec, err := beat.SpecOf(d.Run)
	if err != nil {
		return common
	}
	common = slices.DeleteFunc(common, func(s checkSetting) bool { return s.Name == "retries" })
	if common[0].Line == 0 && d.Interval.Duration() == min(spec.Expect.Period(), spec.Grace, spec.Runtime) {
		common[0].Source = "no longer than period, grace and runtime"
	}
	usual := beat.Spec{Expect: spec.Expect}.Filled()
	if spec.Methods != "" {
		common = append([]checkSetting{o.of("methods", strings.ReplaceAll(spec.Methods, ",", ", "), "", "")}, common...)
	}
	return append([]checkSetting{
		o.of("expect", spec.Expect.Words(), "", ""),
		o.of("grace", confdir.Duration(spec.Grace), confdir.Duration(usual.Grace), ""),
		o.of("runtime", confdir.Duration(spec.Runtime), confdir.Duration(spec.Grace), ""),
		o.of("failures", strconv.Itoa(spec.Failures), "1", ""),
	}, common...)
}

func (v *beatsView) print(w io.Writer, now time.Time) {
	clock := func(t time.Time) string { return v.Spec.Expect.Clock(t, now) }
	if v.Address != "" {
		fmt.Fprintf(w, "\nThe job reports to: %s\n", v.Address)
		printFallbacks(w, v.Fallbacks)
	}
	if v.note != "" {
		fmt.Fprintf(w, "note: %s\n", v.note)
	}
	var rows [][]string
	for _, d := range v.Deadlines {
		rows = append(rows, []string{clock(d.Due), clock(d.By)})
	}
	fmt.Fprintln(w)
	table(w, []string{"DUE", "DEADLINE"}, rows)
	if v.NoHistory {
		fmt.Fprintln(w, "\nnote: the history of beats can't be read now, so some may be missing")
	}
	if len(v.Runs) == 0 {
		fmt.Fprintln(w, "\nNo beat of the job is known.")
		return
	}
	rows = nil
	var last *view.Run // with output
	for i, r := range v.Runs {
		rows = append(rows, []string{clock(r.Time), r.Result(), r.Took(), r.Node, r.LastLine()})
		if last == nil && r.Output != "" {
			last = &v.Runs[i]
		}
	}
	fmt.Fprintln(w)
	table(w, []string{"RECEIVED", "RESULT", "TOOK", "NODE", "LAST LINE"}, rows)
	if last != nil && strings.Contains(last.Output, "\n") {
		lines := strings.Split(last.Output, "\n")
		fmt.Fprintf(w, "\nOutput of %s (--json has all of it):\n  %s\n", clock(last.Time), strings.Join(lines[max(0, len(lines)-outputShown):], "\n  "))
	}
}
