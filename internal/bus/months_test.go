package bus_test

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The first totals of a month count: a late or repeated write changes nothing. Operators may read them, and other records aren't among them.
func TestMonthIsWrittenOnce(t *testing.T) {
	t.Parallel()
	member, operator := memberAndOperator(t)
	c := check("www.example.com")
	put := func(month, by string) {
		t.Helper()
		must(t, member.PutMonth(within(t), events.Month{
			Month: month, Part: events.MonthPart(c), By: by, Checks: []events.MonthTotal{{Check: c, Up: events.Millis(time.Hour)}},
		}))
	}
	read := func(month string) (by []string) {
		t.Helper()
		must(t, operator.Month(within(t), month, func(m events.Month) error {
			by = append(by, m.By)
			return nil
		}))
		return by
	}
	if got := read("2026-11"); len(got) > 0 {
		t.Errorf("before they are written: %v", got)
	}
	put("2026-11", "fra")
	put("2026-11", "nyc")
	put("2026-12", "nyc")
	if got := read("2026-11"); !slices.Equal(got, []string{"fra"}) {
		t.Errorf("written by %v, want only fra", got)
	}
	if got := read("2025-11"); len(got) > 0 {
		t.Errorf("another year: %v", got)
	}
}
