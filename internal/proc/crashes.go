package proc

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A process that is killed or panics can't say so. The next one finds the file runningFile, which a proper end removes. That works on a
// full disk, too.

const (
	runningFile = "running"
	crashesFile = "crashes.json"
	crashesKey  = "crashes" // of the problem

	// A node keeps dying after tooManyCrashes within crashWindow, until it has run for steadyAfter.
	tooManyCrashes = 3
	crashWindow    = 10 * time.Minute
	steadyAfter    = 5 * time.Minute
)

// crashes is what a node knows of its improper ends.
type crashes struct {
	Latest []time.Time `json:"latest"`         // each is dated by the start that followed it
	Since  time.Time   `json:"since,omitzero"` // when the node began to keep dying; zero: it doesn't

	started time.Time // of this process
}

// after returns the state after one more improper end.
func (c crashes) after(now time.Time) crashes {
	isOld := func(end time.Time) bool { return now.Sub(end).Abs() > crashWindow } // The clock may have been set back.
	c.Latest = append(slices.DeleteFunc(slices.Clone(c.Latest), isOld), now)
	c.Latest = c.Latest[max(0, len(c.Latest)-tooManyCrashes):]
	if len(c.Latest) == tooManyCrashes && !c.keepsDying() {
		c.Since = now
	}
	return c
}

func (c crashes) keepsDying() bool { return !c.Since.IsZero() }

// problem returns the problem of a node that keeps dying.
func (c crashes) problem() events.Problem {
	return problem.New(problem.NodeKeepsDying, events.Problem{
		Urgent: true, Since: c.Since,
		Text: "dmonitor keeps dying: it has crashed or was killed three times within ten minutes, so outages may go unnoticed",
		Remedy: "look for the reason in the node's log (journalctl -u dmonitor), and for a lack of memory (dmesg); " +
			"the node sends no outgoing heartbeat until it has run for five minutes",
	})
}

// noteStart finds out how the previous process has ended, and stores that this one runs.
func noteStart(data string, now time.Time, log zerolog.Logger) crashes {
	var c crashes
	if text, err := os.ReadFile(filepath.Join(data, crashesFile)); err == nil && json.Unmarshal(text, &c) != nil {
		log.Warn().Msgf("%s is damaged; earlier crashes of this node don't count", filepath.Join(data, crashesFile))
		c = crashes{}
	}
	c.started = now
	switch err := folder.Create(filepath.Join(data, runningFile), nil, 0o600); {
	case errors.Is(err, fs.ErrExist):
		log.Warn().Msg("the previous run did not end properly: it has crashed or was killed, or the machine has failed")
		c = c.after(now)
		c.store(data, log)
	case err != nil:
		log.Warn().Err(err).Msg("can't store that this node runs; a crash won't be counted")
	}
	return c
}

func noteProperEnd(data string, log zerolog.Logger) {
	if err := os.Remove(filepath.Join(data, runningFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Warn().Err(err).Msg("can't store that this node stops properly; the next start will count a crash")
	}
}

func (c crashes) store(data string, log zerolog.Logger) {
	text, err := json.Marshal(c)
	if err == nil {
		err = folder.Replace(filepath.Join(data, crashesFile), append(text, '\n'))
	}
	if err != nil {
		log.Warn().Err(err).Msg("can't store the crashes of this node")
	}
}

// awaitSteady ends the problem when this process has run for long enough, unless ctx ends first.
func (p *Process) awaitSteady(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-time.After(time.Until(p.crashes.started.Add(steadyAfter))):
		p.Problems.Resolve(crashesKey)
		p.crashes.Since = time.Time{}
		p.crashes.store(p.Env.Data, p.Log)
	}
}
