package why

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/series"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// headStart returns by how much the outages just before this one have shortened its delays.
func (m *incident) headStart() time.Duration {
	about := map[string][]*events.Remark{}
	for i := range m.Remarks {
		r := &m.Remarks[i]
		about[r.Outage] = append(about[r.Outage], r)
	}
	var outages []series.Outage
	for _, o := range slices.Concat(m.Earlier, m.Outages) {
		if o.Event.Ends() && o.Opened.Before(m.began) {
			outages = append(outages, series.Outage{Opened: o.Opened, Closed: o.Time, Removed: o.Event == events.Removed, Remarks: about[o.Outage]})
		}
	}
	outages = append(outages, series.Outage{Opened: m.began, Remarks: about[m.outage()]})
	return series.HeadStart(outages, series.Plans{Catalog: m.Catalog, Silences: m.Silences, Windows: m.Windows, Check: m.Check}, m.end)
}

// addedUp says what the outages just before this one mean for its delays, if it has any.
func (m *incident) addedUp() []string {
	isDelayed := func(s oncall.Step) bool { return s.Delay+s.Wait > 0 }
	if !slices.ContainsFunc(m.steps(), isDelayed) {
		return nil
	}
	if by := m.earlierAnswer(); by != nil {
		return []string{fmt.Sprintf("it counts alone, because %s acknowledged an earlier crash at %s", by.By, m.clock(by.Time))}
	}
	sum := m.headStart()
	if sum == 0 {
		return nil
	}
	return []string{fmt.Sprintf("delays include %s of the outages just before it, and start anew after %s up", events.Span(sum), events.Span(series.PauseLimit))}
}

// earlierAnswer returns an acknowledgement of an earlier outage in the series that still holds; nil: there is none.
func (m *incident) earlierAnswer() *events.Remark {
	ends := series.Ends{}
	for _, o := range slices.Concat(m.Earlier, m.Outages) {
		if !o.Opened.After(m.began) {
			ends.Add(o)
		}
	}
	all := ends.Acknowledgements(m.Check, m.outage(), m.Remarks, m.began)
	if len(all) == 0 || all[0].Outage == m.outage() {
		return nil
	}
	return all[0]
}

// lostFlapNews says, after a semicolon, who lacks the news that the check is flapping. That was sent during earlier outages.
func (m *incident) lostFlapNews() string {
	var lost []events.Delivery
	for _, d := range m.Deliveries {
		saysFlapping := strings.Contains(d.Remark, "-"+string(events.Flapping)+"-")
		if !saysFlapping || d.Time.After(m.end) {
			continue
		}
		lost = slices.DeleteFunc(lost, func(before events.Delivery) bool { return before.Recipient == d.Recipient })
		if d.Outcome == events.Failed {
			lost = append(lost, d)
		}
	}
	if len(lost) == 0 || m.flapCover() == nil {
		return ""
	}
	return "; but FLAPPING did not reach " + alike.Few(recipients(lost)) + aside(lost[len(lost)-1].Answer)
}

// flapCover returns the last remark that has suppressed the outage, if its cause is flapping; otherwise nil.
func (m *incident) flapCover() *events.Remark {
	for _, r := range slices.Backward(m.Remarks) {
		if r.Outage != m.outage() || r.Event != events.Opened {
			continue
		}
		if r.Cause != events.ByFlapping {
			return nil
		}
		return &r
	}
	return nil
}
