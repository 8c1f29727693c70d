package dashboard

import (
	"net/http"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
	"github.com/dmonitor/dmonitor/internal/store"
	views "github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// slowReads has the answers that take long with many checks.
type slowReads struct {
	totals    slow[*views.Totals]
	hours     slow[views.Unstored]
	outages   slow[[]views.Outage]
	months    slow[*month]
	served    slow[*shifts.Report]
	audit     slow[[]store.AuditEntry]
	expiries  slow[views.Expiries]
	timelines slow[sharedTimeline]
}

// filter is the form above a list: which checks, and since when.
type filter struct {
	Pattern string
	Since   string // one of Periods
	Problem string // what is wrong with the form; then nothing is listed
	Reading bool   // the list isn't there yet

	groups events.Groups
	now    time.Time
}

// choice is an option of a form.
type choice struct{ Value, Name string }

var periods = map[string]int{"1d": 1, "7d": 7, "30d": 30, "90d": 90, "365d": 365}

// Periods lists the values of Since.
func (filter) Periods() []choice {
	return []choice{{"1d", "24 hours"}, {"7d", "7 days"}, {"30d", "30 days"}, {"90d", "90 days"}, {"365d", "1 year"}}
}

// HasForm keeps a browser without scripts from emptying the form.
func (filter) HasForm() {}

// filterOf returns the filter in a request's address.
func (d *Dashboard) filterOf(r *http.Request) filter {
	f := d.filterWithAnyGroups(r)
	f.refuseUnknownGroups(func(string) bool { return false })
	return f
}

// filterWithAnyGroups is filterOf for a page that also knows former groups.
func (d *Dashboard) filterWithAnyGroups(r *http.Request) filter {
	f := filter{Pattern: strings.TrimSpace(r.URL.Query().Get("pattern")), Since: r.URL.Query().Get("since"), now: d.now()}
	d.watch.withBoard(r.Context(), func(b *board.Board) { f.groups = b.Known().Groups })
	if f.Since == "" {
		f.Since = "30d"
	}
	if periods[f.Since] == 0 {
		f.Problem = "Choose one of the periods in the list."
	}
	for pattern := range strings.FieldsSeq(f.Pattern) {
		if err := events.ValidatePattern(pattern); err != nil {
			f.Problem = sentence(err.Error())
		}
	}
	return f
}

// refuseUnknownGroups sets Problem if a pattern names a group that doesn't exist, and didn't either.
func (f *filter) refuseUnknownGroups(existed func(pattern string) bool) {
	for pattern := range strings.FieldsSeq(f.Pattern) {
		host, _, _ := strings.Cut(pattern, "/")
		group := events.GroupOf(host)
		isUnknown := group != "" && f.groups[group] == nil && !existed(pattern)
		if isUnknown && f.Problem == "" {
			f.Problem = "There is no group " + host + "."
		}
	}
}

func (f filter) since() time.Time { return f.now.AddDate(0, 0, -periods[f.Since]) }

// matcher returns a function that reports whether one of the patterns matches a check.
func (f filter) matcher() func(events.Check) bool {
	patterns := strings.Fields(f.Pattern)
	return func(c events.Check) bool {
		for _, p := range patterns {
			if f.groups.Match(p, c) {
				return true
			}
		}
		return len(patterns) == 0
	}
}
