package view

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Patience is how long a question waits for answers from the logs.
const Patience = 10 * time.Second

// ErrNoGroup is returned for a pattern with a group that doesn't exist.
var ErrNoGroup = errors.New("there is no such group")

// groupsFor returns the groups of hosts, if a pattern names one.
func groupsFor(ctx context.Context, b *bus.Bus, pattern string) (events.Groups, error) {
	host, _, _ := strings.Cut(pattern, "/")
	name := events.GroupOf(host)
	if name == "" {
		return nil, nil
	}
	k, err := Learn(ctx, b, events.StatesRequest{List: true, Wrong: true}) // A list comes with the groups.
	if err != nil {
		return nil, err
	}
	if k.Catalog.Groups[name] == nil {
		return nil, fmt.Errorf("%s: %w", host, ErrNoGroup)
	}
	return k.Catalog.Groups, nil
}

// Matcher returns a function that reports whether a pattern matches a check. The empty pattern matches all.
func Matcher(ctx context.Context, b *bus.Bus, pattern string) (func(events.Check) bool, error) {
	groups, err := groupsFor(ctx, b, pattern)
	return func(c events.Check) bool { return pattern == "" || groups.Match(pattern, c) }, err
}

// Reason returns a text with a colon before it, or "" for none.
func Reason(text string) string {
	if text == "" {
		return ""
	}
	return ": " + text
}

// list returns an empty list instead of nil, for JSON.
func list[T any](some []T) []T { return append([]T{}, some...) }
