package main

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// target is one check (HOST/TEST), or all checks of a host (HOST), without a test. The check isn't embedded, because the command-line
// parser would call its Validate method.
type target struct {
	check events.Check
	group string // a pattern with a group, instead of the check: @GROUP or @GROUP/TEST
}

// UnmarshalText reads HOST/TEST or HOST.
func (t *target) UnmarshalText(text []byte) error {
	if strings.HasPrefix(string(text), events.GroupPrefix) {
		t.group = string(text)
		return events.ValidatePattern(t.group)
	}
	if strings.Contains(string(text), "/") {
		var c checkArg
		err := c.UnmarshalText(text)
		t.check = c.Check
		return err
	}
	t.check.Host = string(text)
	if ascii, ok := confdir.ASCIIHost(t.check.Host); ok && events.ValidateHost(t.check.Host) != nil {
		t.check.Host = ascii
	}
	return events.ValidateHost(t.check.Host)
}

// noGroup is the error if no check matches a pattern with a group.
func noGroup(pattern string) error {
	return hintError{fmt.Errorf("no check matches %s", pattern), "dmonitor groups lists the groups"}
}

// all reports whether the target is all checks of a host, or those of a group.
func (t *target) all() bool { return t.check.Test == "" }

// printTargetJSON writes a list for all checks of a host, and a single value for one check.
func printTargetJSON[T any](w io.Writer, t *target, all []T, result error) error {
	if t.all() {
		return printJSON(w, all, result)
	}
	return printJSON(w, all[0], result)
}

// checks returns the checks of the target, with the spelling that the bus uses.
func (t *target) checks(ctx context.Context, b *bus.Bus) ([]events.Check, error) {
	if !t.all() {
		return []events.Check{view.Spelled(ctx, b, t.check)}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	contributions, err := b.Contributions(ctx)
	if err != nil {
		return nil, logGone(err)
	}
	return t.allIn(events.Merge(contributions))
}

// allIn returns all checks of the target that are configured.
func (t *target) allIn(catalog events.Catalog) ([]events.Check, error) {
	found := catalog.Matching(t.pattern())
	if err := pausedError(catalog, t.pattern()); len(found) == 0 && err != nil {
		return nil, err
	}
	if len(found) == 0 && t.group != "" {
		return nil, noGroup(t.group)
	}
	if len(found) == 0 {
		return nil, hintError{fmt.Errorf("no check is configured for host %s", t.check.Host), "each file in hosts.d/" + t.check.Host + " is a check"}
	}
	return found, nil
}

// pattern returns the pattern that matches the target.
func (t *target) pattern() string {
	switch {
	case t.group != "":
		return t.group
	case t.all():
		return t.check.Host
	default:
		return t.check.String()
	}
}

// learn returns the checks of the target, and what is known about them and the nodes. If none of them is configured, that is the whole
// configuration. The alerts of a host count as its checks, also those that have ended after a time.
func (t *target) learn(ctx context.Context, b *bus.Bus, since time.Time) ([]events.Check, view.Known, error) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	k, err := view.Learn(ctx, b, events.StatesRequest{Pattern: t.pattern()})
	if err == nil && len(k.Catalog.Checks) == 0 && k.Contributions == nil {
		nodes := k.Nodes
		k, err = view.ReadLogs(ctx, b)
		k.Nodes = nodes
	}
	if err != nil {
		return nil, k, logGone(err)
	}
	if t.all() {
		view.AddAlertsSince(ctx, b, &k.Catalog, since)
		checks, err := t.allIn(k.Catalog)
		return checks, k, err
	}
	check, configured := k.Catalog.Spelled(t.check)
	if !configured {
		check = view.SpelledBefore(t.check, k.Last)
	}
	return []events.Check{check}, k, nil
}
