package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type replayCmd struct {
	Check checkArg `arg:"" optional:"" name:"host/test" help:"Only this check."`
	From  string   `default:"7d" help:"Start: \"2026-12-17 03:00\", 03:00, or 2h for two hours ago (default: ${default})."`
	To    string   `default:"0s" help:"End (default: now)."`
	Agree int      `help:"Decide as if this many sites had to agree, and show the differences."`
	JSON  bool     `name:"json" help:"Print as JSON."`
}

// Help explains rounds and the limits of a replay.
func (replayCmd) Help() string {
	return `When a node reports DOWN, all nodes run the check at once: a round. Its results are stored for some 90 days. This command feeds
them to the same decision again. Without --agree the verdict and the votes must be the same. With --agree each round is decided on
its own: nothing is known of what would have followed from another decision, or of results after the end of a round.`
}

// replayTimeout is the time limit for the whole replay. A hundred thousand rounds have 200 MB.
const replayTimeout = 5 * time.Minute

func (c replayCmd) Run(a *app) error {
	which, err := c.parse(time.Now())
	if err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	b, _, err := a.connect()
	if err != nil {
		return err
	}
	defer closeBus(b)
	if which.check != (events.Check{}) {
		which.check = view.Spelled(a.ctx, b, which.check)
		if err := view.RefuseAlert(a.ctx, b, which.check, "it has no votes to replay"); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(a.ctx, replayTimeout)
	defer cancel()
	v, err := which.replay(ctx, b)
	if err != nil {
		return fmt.Errorf("%w: read the rounds: %w", errBusGone, err)
	}
	differ := c.Agree == 0 && v.Differ > 0
	if c.JSON {
		return printJSON(a.stdout, v, exitIf(differ))
	}
	v.print(a.stdout)
	return exitIf(differ)
}

// selection selects the rounds to replay, and the number of sites that have to agree.
type selection struct {
	check    events.Check // the zero value selects all
	from, to time.Time
	agree    int // 0: the recorded number
}

func (c replayCmd) parse(now time.Time) (s selection, err error) {
	s.check = c.Check.Check
	if s.from, err = view.ParseMoment(c.From, now); err != nil {
		return s, fmt.Errorf("--from: %w", err)
	}
	if s.to, err = view.ParseMoment(c.To, now); err != nil {
		return s, fmt.Errorf("--to: %w", err)
	}
	if s.to.Before(s.from) {
		return s, errors.New("--to is before --from")
	}
	s.agree = c.Agree
	if c.Agree < 0 || c.Agree > events.MaxAgree {
		return s, fmt.Errorf("--agree %d: want 1 to %d", c.Agree, events.MaxAgree)
	}
	return s, nil
}

// replay reads the rounds, and replays each one at once.
func (s selection) replay(ctx context.Context, b *bus.Bus) (*replayView, error) {
	v := newReplayView(s)
	log := map[string][]byte{}      // by the event's id
	since := s.from.Add(-time.Hour) // The log uses the clock of its leader, which may differ.
	err := b.OutageMessages(ctx, since, func(c bus.Committed, data []byte) error {
		switch {
		case !s.wants(c.Check, c.Time), c.Alert != nil:
		case c.Event == events.Removed: // The configuration ended this outage, not a round.
			v.Removed++
		default:
			log[c.ID] = data
		}
		return nil
	})
	if err != nil {
		return v, err
	}
	take := func(r events.Round) error {
		if s.wants(r.Check, r.Ended) {
			id := events.EventID(r.Outage, eventOf(r.Verdict))
			v.replay(r, log[id])
			delete(log, id)
		}
		return nil
	}
	if s.check == (events.Check{}) {
		err = b.Rounds(ctx, since, take)
	} else {
		err = b.RoundsOf(ctx, s.check, since, take)
	}
	v.NoRound = len(log)
	return v, err
}

func (s selection) wants(c events.Check, at time.Time) bool {
	return (s.check == events.Check{} || s.check == c) && !at.Before(s.from) && !at.After(s.to)
}

func eventOf(v events.Verdict) events.Event {
	switch v {
	case events.DeclaredDown:
		return events.Opened
	case events.DeclaredUp:
		return events.Closed
	default:
		return "" // there is none
	}
}
