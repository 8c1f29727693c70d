package graph

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// limit is one threshold.
type limit struct {
	at      float64
	status  events.Status // of a number beyond it
	side    string        // where that is: above or below; from or to, if the range between two limits is bad
	reaches bool          // the number at the limit is beyond it, too
}

func (l limit) class() string {
	if l.status == events.Fail {
		return "down"
	}
	return "warn"
}

func (l limit) words(u unit) string {
	what, side := "Warning ", l.side
	if l.status == events.Fail {
		what = "Fails "
	}
	if l.reaches && side == "above" {
		side = "from"
	} else if l.reaches && side == "below" || side == "to" {
		side = "up to"
	}
	return what + side + " " + u.text(l.at)
}

// rules returns thresholds in words.
func rules(limits []limit, unitName string) string {
	var all []string
	for _, l := range limits {
		all = append(all, l.words(unitFor(unitName, math.Abs(l.at))))
	}
	return strings.Join(all, " · ")
}

// judge returns the status of a number by its thresholds; empty if there are none.
func judge(limits []limit, v float64) (status events.Status) {
	if len(limits) > 0 {
		status = events.OK
	}
	for i, l := range limits {
		beyond := l.side == "above" && v > l.at || l.side == "below" && v < l.at || l.reaches && v == l.at ||
			l.side == "from" && v >= l.at && v <= limits[i+1].at
		if beyond && status != events.Fail {
			status = l.status
		}
	}
	return status
}

// limitsOf returns the thresholds of a value, that of a failure first.
func limitsOf(v events.ValueSummary) []limit {
	// Some plugins write single numbers for values that must not fall, such as free space. Then the warning is the larger one.
	warn, okWarn := number(v.Warn)
	if crit, okCrit := number(v.Crit); okWarn && okCrit && crit < warn {
		return []limit{{at: crit, status: events.Fail, side: "below"}, {at: warn, status: events.Warning, side: "below"}}
	}
	return append(parseRange(v.Crit, events.Fail), parseRange(v.Warn, events.Warning)...)
}

// parseRange reads a range of the Monitoring Plugins: 10, 10:, ~:10 or 10:20 are good, @10:20 is bad. It returns nothing for other text.
func parseRange(text string, status events.Status) (all []limit) {
	text, inside := strings.CutPrefix(text, "@")
	first, last, both := strings.Cut(text, ":")
	if !both {
		first, last = "", first
	}
	low, hasLow := number(first)
	high, hasHigh := number(last)
	switch {
	case !hasLow && first != "" && first != "~" || !hasHigh && last != "" || hasLow && hasHigh && low > high:
		return nil
	case inside && hasHigh && first != "~":
		return []limit{{at: low, status: status, side: "from"}, {at: high, status: status, side: "to"}}
	case inside && hasHigh:
		return []limit{{high, status, "below", true}}
	case inside && hasLow:
		return []limit{{low, status, "above", true}}
	}
	if hasHigh {
		all = append(all, limit{at: high, status: status, side: "above"})
	}
	if hasLow && (low != 0 || !hasHigh) {
		all = append(all, limit{at: low, status: status, side: "below"})
	}
	return all
}

func number(text string) (float64, bool) {
	v, err := strconv.ParseFloat(text, 64)
	return v, err == nil && drawable(v)
}

// limitsOfConditions returns the thresholds that a web check's conditions set for a value: "$.queue < 100" has one for $.queue.
func limitsOfConditions(v events.ValueSummary, steps []board.WebStep) (all []limit) {
	for i, s := range steps {
		subject := v.Label
		if len(steps) > 1 {
			var numbered bool
			if subject, numbered = strings.CutPrefix(subject, "step "+strconv.Itoa(i+1)+" "); !numbered {
				continue
			}
		}
		for _, c := range s.Conditions {
			rest, about := strings.CutPrefix(c.Rule, subject+" ")
			op, operand, _ := strings.Cut(rest, " ")
			at, ok := number(operand)
			if d, err := time.ParseDuration(operand); err == nil && v.Unit == "s" {
				at, ok = d.Seconds(), true
			}
			l := limit{at, events.Fail, map[string]string{"<": "above", "<=": "above", ">": "below", ">=": "below"}[op], len(op) == 1}
			if c.Warns {
				l.status = events.Warning
			}
			if about && ok && l.side != "" && !slices.Contains(all, l) {
				all = append(all, l)
			}
		}
	}
	return all
}
