package cover

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// After a power cut, a router may forward again although its own check stays down. The hosts behind it aren't cut off then, and people must
// hear of a database that didn't start. So a parent that stands for the way to a host stops covering when that host answers.

const (
	// AnswersAfter is how long one of a host's checks has to be up while its parents are down.
	AnswersAfter = 10 * time.Minute
	// slowestWitness is the longest interval with which a check runs twice in that time.
	slowestWitness = AnswersAfter / 2
)

// Witnesses lists the checks of a host that can only be up if the way there works. It lists none if all parents are dependencies.
func Witnesses(catalog *events.Catalog, host string, checksOf func(host string) []events.Check) (all []events.Check) {
	file := catalog.Hosts[host]
	if !slices.ContainsFunc(file.Parents, isWay) {
		return nil
	}
	for _, c := range checksOf(host) {
		def := catalog.Checks[c]
		if def.Interval.Duration() <= slowestWitness && needsHost(def.Run, file.Address) {
			all = append(all, c)
		}
	}
	return all
}

// isWay reports whether a parent is named as a host, or by its ping. Any other check is a dependency, such as a database.
func isWay(parent string) bool {
	_, test, isCheck := strings.Cut(parent, "/")
	return !isCheck || test == PingTest
}

// Answer says from when on a host isn't cut off, and which check shows that.
type Answer struct {
	Check events.Check
	At    time.Time
}

// FirstAnswer returns when the first witness has been up for AnswersAfter while all parents were down. If they still are, that moment may be
// yet to come. notUp returns when a check was down or didn't run, in any order.
func FirstAnswer(witnesses []events.Check, parents Down, notUp func(events.Check) []Down) (first Answer, found bool) {
	for _, c := range witnesses {
		at, answers := answersAt(parents.From, notUp(c))
		parentsAreBack := !parents.Until.IsZero() && at.After(parents.Until)
		if !answers || parentsAreBack {
			continue
		}
		if !found || at.Before(first.At) {
			first = Answer{Check: c, At: at}
			found = true
		}
	}
	return first, found
}

// answersAt returns when a check has first been up for AnswersAfter without a break, counted from a given time.
func answersAt(upSince time.Time, notUp []Down) (at time.Time, answers bool) {
	for _, d := range slices.SortedFunc(slices.Values(notUp), func(a, b Down) int { return a.From.Compare(b.From) }) {
		if d.From.Sub(upSince) >= AnswersAfter {
			break
		}
		if d.Until.IsZero() {
			return time.Time{}, false
		}
		upSince = moment.Later(upSince, d.Until)
	}
	return upSince.Add(AnswersAfter), true
}

// Released reports whether the mailers have suppressed an outage because of its parents, and have then notified people all the same.
// The remarks are that outage's. Views go by this, since they don't have the past of the host's other checks.
func Released(remarks []events.Remark) bool {
	byParent := func(r events.Remark) bool { return r.Cause == events.ByParent }
	notifies := func(r events.Remark) bool { return r.Kind == events.Reminded }
	return slices.ContainsFunc(remarks, byParent) && slices.ContainsFunc(remarks, notifies)
}
