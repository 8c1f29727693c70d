package digest

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The key of an incident is warning-FINDING-MILLISECONDS. The bulletin that ends an incident has its key with endSuffix.
const (
	incidentPrefix = "warning-"
	endSuffix      = "-end"
)

func incidentKey(f *Finding, at time.Time) string {
	return fmt.Sprintf("%s%s-%d", incidentPrefix, f.ID(), at.UnixMilli())
}

// parseKey returns the finding and the time that the key of a bulletin names. A bulletin about all that is new names no finding.
func parseKey(key string) (finding string, at time.Time, ok bool) {
	number, ok := strings.CutPrefix(key, joinedPrefix)
	if rest, one := strings.CutPrefix(key, incidentPrefix); one {
		finding, number, ok = strings.Cut(rest, "-")
	}
	ms, err := strconv.ParseInt(number, 10, 64)
	return finding, time.UnixMilli(ms).UTC(), ok && err == nil
}

// Log has the incidents that were opened according to the deliveries. A recipient's record can lack them: a rota with an incident manager in it
// opens one incident for all that is new and replaces the record, and so did mailers before 1.3. The zero value is empty.
type Log struct{ ended map[string]map[string]bool } // by recipient in lower case, and key

// Logged is an incident in the Log.
type Logged struct {
	Key   string
	Ended bool
}

// Add adds a delivery to an incident manager. Deliveries may come more than once, and in any order.
func (l *Log) Add(d events.Delivery) {
	key, ends := strings.CutSuffix(d.Bulletin, endSuffix)
	if _, _, ok := parseKey(key); !ok || !ends && d.Outcome != events.Sent {
		return
	}
	to := strings.ToLower(d.Recipient)
	if l.ended == nil {
		l.ended = map[string]map[string]bool{}
	}
	if l.ended[to] == nil {
		l.ended[to] = map[string]bool{}
	}
	l.ended[to][key] = l.ended[to][key] || ends
}

// Of returns the incidents of a recipient that are open, and all that were opened for several findings, the oldest first.
func (l *Log) Of(recipient string) (all []Logged) {
	for key, ended := range l.ended[strings.ToLower(recipient)] {
		if !ended || strings.HasPrefix(key, joinedPrefix) {
			all = append(all, Logged{key, ended})
		}
	}
	slices.SortFunc(all, func(a, b Logged) int {
		_, x, _ := parseKey(a.Key)
		_, y, _ := parseKey(b.Key)
		return cmp.Or(x.Compare(y), strings.Compare(a.Key, b.Key))
	})
	return all
}

// adopt adds the open incidents of the log that a record lacks. One for all that was new is taken to be about the findings that had begun
// by then, and that were noted after the one before.
func (v *View) adopt(known []events.WarningIncident, log []Logged) []events.WarningIncident {
	all, has := slices.Clone(known), map[string]bool{}
	for _, in := range known {
		has[in.Key] = true
	}
	var from time.Time
	for _, l := range log {
		finding, until, _ := parseKey(l.Key)
		if !l.Ended && !has[l.Key] && len(all) < events.MaxWarningIncidents {
			in := events.WarningIncident{Key: l.Key, Sent: true, Findings: []string{finding}}
			if finding == "" {
				in.Findings = v.between(from, until)
			}
			all = append(all, in)
		}
		if finding == "" {
			from = until
		}
	}
	return all
}

func (v *View) between(from, until time.Time) (ids []string) {
	for i := range v.Findings {
		f := &v.Findings[i]
		if !f.Unwanted && f.Ended.IsZero() && f.Noted.After(from) && !f.Since.After(until) && len(ids) < events.MaxWarningIncidents {
			ids = append(ids, f.ID())
		}
	}
	return ids
}
