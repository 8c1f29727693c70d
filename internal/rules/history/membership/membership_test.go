package membership_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/membership"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var start = time.Date(2026, 11, 1, 0, 0, 0, 0, time.UTC)

func hour(n int) time.Time { return start.Add(time.Duration(n) * time.Hour) }

// periods returns the groups of a host, with the hours at which they changed.
func periods(h membership.History, host string) string {
	var all []string
	for _, p := range h.Periods(host) {
		if !p.From.IsZero() {
			all = append(all, fmt.Sprint(p.From.Hour()))
		}
		all = append(all, fmt.Sprint(slices.Sorted(maps.Keys(p.Groups))))
	}
	return strings.Join(all, " ")
}

func TestPeriodsFollowTheGroups(t *testing.T) {
	first, _ := membership.History{}.With(events.Groups{"acme": {"www": true, "old": true}}, hour(1))
	h, _ := first.With(events.Groups{"acme": {"new": true}, "bolt": {"www": true}}, hour(2))
	last := events.Groups{"acme": {"new": true, "www": true}, "bolt": {"www": true}}
	h, _ = h.With(last, hour(3))
	for host, want := range map[string]string{"WWW": "[acme] 2 [bolt] 3 [acme bolt]", "old": "[acme] 2 []", "new": "[] 2 [acme]", "other": "[]"} {
		if got := periods(h, host); got != want {
			t.Errorf("%s: %s, want %s", host, got, want)
		}
	}
	if _, changed := h.With(last, hour(4)); changed {
		t.Error("the same groups are a change")
	}
	if got := periods(first, "www"); got != "[acme]" {
		t.Errorf("With has changed the old history: %s", got)
	}
}

func TestARestlessGroupForgetsOnlyItsOwnPast(t *testing.T) {
	pods := map[string]bool{}
	for i := range membership.MaxEnded {
		pods[fmt.Sprint("pod", i)] = true
	}
	h, _ := membership.History{}.With(events.Groups{"acme": {"www": true}, "pods": {"first": true}}, hour(1))
	h, _ = h.With(events.Groups{"pods": pods}, hour(2))
	h, _ = h.With(nil, hour(3))
	if got := periods(h, "first") + ", " + periods(h, "pod0") + ", " + periods(h, "www"); got != "[], [] 2 [pods] 3 [], [acme] 2 []" {
		t.Error(got)
	}
	if !h.KnownSince("pods").Equal(hour(2)) || !h.KnownSince("acme").Equal(hour(1)) {
		t.Errorf("known since %v and %v", h.KnownSince("pods"), h.KnownSince("acme"))
	}
}

func TestAGroupAtItsLimitForgetsNothing(t *testing.T) {
	pods := map[string]bool{}
	for i := range membership.MaxEnded {
		pods[fmt.Sprint("pod", i)] = true
	}
	h, _ := membership.History{}.With(events.Groups{"pods": pods}, hour(1))
	h, _ = h.With(nil, hour(2))
	if got := periods(h, "pod0"); got != "[pods] 2 []" {
		t.Error(got)
	}
}
