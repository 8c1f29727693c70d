package letter

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A notice has sentences that were true when it was queued, perhaps by an earlier release. The letter says what is true when it is sent.

// stateAcknowledged is the state in a notification that only says that somebody has acknowledged an outage.
const stateAcknowledged = "ACKNOWLEDGED"

const nobodyAcknowledged = `(?:(?:nobody|no one)(?: has| had)? acknowledged|(?:not|n't)(?: been| yet)* acknowledged|unacknowledged)`

var (
	// nobodyClause matches the end of a sentence that says that nobody has acknowledged an outage.
	nobodyClause = regexp.MustCompile(`(?i)(?:,? and|,? but|;) ` + nobodyAcknowledged + `.*`)
	saysNobody   = regexp.MustCompile(`(?i)` + nobodyAcknowledged)
)

// withoutNobody removes from a text that nobody has acknowledged an outage.
func withoutNobody(text string) string {
	if !saysNobody.MatchString(line(text)) {
		return text
	}
	var kept []string
	for sentence := range strings.SplitAfterSeq(line(text), ". ") {
		sentence, stop := strings.CutSuffix(strings.TrimSpace(sentence), ".")
		if sentence = nobodyClause.ReplaceAllString(sentence, ""); saysNobody.MatchString(sentence) {
			continue
		}
		if stop {
			sentence += "."
		}
		kept = append(kept, sentence)
	}
	return strings.Join(kept, " ")
}

// current returns a copy of the items without what is no longer true.
func current(items []Item) []Item {
	items = slices.Clone(items)
	acknowledged := map[string]*events.Remark{}
	for _, i := range items {
		if i.Acknowledged != nil {
			acknowledged[i.Outage.Outage] = i.Acknowledged
		} else if i.isAcknowledgement() {
			acknowledged[i.Outage.Outage] = i.Remark
		}
	}
	for at := range items {
		i := &items[at]
		if i.Correction && i.Due.IsZero() { // It isn't late because its event is old.
			i.Due = i.Created
		}
		if len(acknowledged) > 0 { // This sentence stands above all outages of a letter, so it seems to be about each.
			i.Because = withoutNobody(i.Because)
		}
		i.Acknowledged = acknowledged[i.Outage.Outage]
		if i.Acknowledged != nil && i.Remark != nil && !i.isAcknowledgement() {
			r := *i.Remark
			r.Reason = withoutNobody(r.Reason)
			if r.Reason == "" {
				r.Reason = "it is still down"
			}
			i.Remark = &r
		}
	}
	return items
}

// isAcknowledgement reports whether the item's only news is that somebody has acknowledged its outage.
func (i *Item) isAcknowledgement() bool {
	return i.Remark != nil && i.Remark.Kind == events.Acknowledged
}

// acknowledgement says who acknowledged an outage and when: "acknowledged by ann at 2026-03-01 12:04:00 UTC".
func acknowledgement(r *events.Remark) string {
	text := fmt.Sprintf("acknowledged by %s at %s", events.Cut(line(r.By), maxFirstLine), stamp(r.Time))
	if !r.Ends.IsZero() {
		text += ", until " + stamp(r.Ends)
	}
	return text
}

// corrects says why a letter repeats what people may know, if it does.
func corrects(o Options) []string {
	if !o.correction {
		return nil
	}
	return []string{fmt.Sprintf("This %s repeats the current state, because an outdated %[1]s may have reached you after the newer one.", o.message())}
}
