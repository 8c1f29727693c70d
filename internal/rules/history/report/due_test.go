package report_test

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/report"
)

// A report is sent on the first at 08:00 by the recipient's clock, but not before the month is over in UTC and its totals are stored.
func TestSendBetween(t *testing.T) {
	for zone, want := range map[string]string{
		"": "2026-12-01T08:00:00Z", "Europe/Berlin": "2026-12-01T07:00:00Z", "America/New_York": "2026-12-01T13:00:00Z",
		"Asia/Tokyo": "2026-12-01T01:00:00Z", "Nowhere/Else": "2026-12-01T08:00:00Z",
	} {
		if from, until := report.SendBetween("2026-11", zone); from.Format(time.RFC3339) != want || until.Sub(from) != 7*24*time.Hour {
			t.Errorf("%s: from %v until %v, want %s", zone, from, until, want)
		}
	}
}

// The last months are right on every day of a month, and at the turn of the year.
func TestLastMonths(t *testing.T) {
	for now, want := range map[time.Time][]string{
		time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC):     {"2026-12", "2026-11", "2026-10"},
		time.Date(2026, 5, 31, 23, 59, 59, 0, time.UTC): {"2026-04", "2026-03", "2026-02"},
		time.Date(2026, 3, 31, 12, 0, 0, 0, time.UTC):   {"2026-02", "2026-01", "2025-12"},
	} {
		if got := report.LastMonths(now, 3); !slices.Equal(got, want) {
			t.Errorf("%v: %v, want %v", now, got, want)
		}
	}
}
