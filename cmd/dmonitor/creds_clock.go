package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// This file dates what grants or ends access: tokens, links, credentials files and revocations.

const setTheClock = "set the clock (timedatectl set-ntp true), or run the command on a node that is up and has the right time"

// askClocks asks a node for the time, and calls also with that connection. It works without an answer, too: people need tokens and
// revocations most when something is broken.
func (a *app) askClocks(e proc.Env, also func(context.Context, *bus.Bus)) access.Clocks {
	var ahead time.Duration
	var sure, answered bool
	_ = a.askAs(events.CredentialNode, func(ctx context.Context, b *bus.Bus) error { // No revocation keeps a node out.
		ahead, sure, answered = b.CompareClock(ctx)
		also(ctx, b)
		return nil
	})
	c := access.Clocks{Machine: time.Now().Round(0), Sure: sure, LastRan: lastRan(e.Data)}
	if answered {
		c.Node = c.Machine.Add(-ahead)
	}
	return c
}

// lastRan returns when a node last ran with a data folder, as its arbiter has noted it; the zero time if that isn't known.
func lastRan(data string) time.Time {
	text, _ := os.ReadFile(filepath.Join(data, "alive"))
	t, _ := time.Parse(time.RFC3339Nano, strings.TrimSpace(string(text)))
	return t
}

// issueDate returns the date for something new of a kind and name. No revocation that is known here refuses that date.
func (a *app) issueDate(e proc.Env, kind events.CredentialKind, name string) (time.Time, error) {
	sources, _ := bus.RememberedIn(e.Data)                                                             // none before the first start
	sources = slices.DeleteFunc(sources, func(c events.Contribution) bool { return c.Node == e.Node }) // The folder may be newer.
	clocks := a.askClocks(e, func(ctx context.Context, b *bus.Bus) {
		if live, err := b.Contributions(ctx); err == nil {
			sources = live
		}
	})
	if clocks.Unset() {
		return time.Time{}, unsetClock(clocks)
	}
	if here, ok := earlierRevocation(e, events.Revocation{Kind: kind, Name: name}); ok {
		sources = append(sources, events.Contribution{Revoked: []events.Revocation{here}})
	}
	now := clocks.Now()
	if r, refuses := events.Merge(sources).Revoked(kind, name, now.Truncate(time.Second)); refuses {
		wait, err := access.WaitToIssue(r, now)
		if err != nil {
			return time.Time{}, hintError{err, fmt.Sprintf("if this machine's clock is wrong, set it. If a wrong clock has dated the revocation, "+
				"correct the line before: in %s/%s, on the node that has this file. Otherwise use another name", confdir.RevokedDir, r)}
		}
		if !sleep.For(a.ctx, wait) {
			return time.Time{}, a.ctx.Err()
		}
		now = now.Add(wait)
	}
	if clocks.Doubtful() {
		a.warnOfDate(now, "set the clock and run the command again")
	}
	return now, nil
}

func unsetClock(c access.Clocks) error {
	return hintError{errors.New("this machine's clock shows " + moment(c.Machine) + ", and no node knows the time"), setTheClock}
}

// warnOfDate prints a date that may be wrong.
func (a *app) warnOfDate(now time.Time, remedy string) {
	fmt.Fprintf(a.stderr, "warning: no node has confirmed that it is %s; if it isn't, %s\n", moment(now), remedy)
}

// clockWarning says by how much this machine's clock is ahead of the cluster's time.
func clockWarning(ahead time.Duration) string {
	side := "ahead of"
	if ahead < 0 {
		side = "behind"
	}
	return fmt.Sprintf("this machine's clock is %s %s the cluster's time; set it, because times such as \"tomorrow\" are read by it",
		events.Span(ahead.Abs().Round(time.Minute)), side)
}
