package sim

import (
	"fmt"
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// reword changes the text of a delivery or a remark, and the fields that say the same.
type reword func(text *string, codes ...*string)

func asWritten(*string, ...*string) {}

func toNonsense(text *string, _ ...*string) { *text = "gorble wump" }

// dropCodes does what an older node does to a message that it stores again.
func dropCodes(_ *string, codes ...*string) {
	for _, code := range codes {
		*code = ""
	}
}

func dropBoth(text *string, codes ...*string) {
	toNonsense(text)
	dropCodes(text, codes...)
}

func (change reword) apply(m events.Message) {
	switch m := m.(type) {
	case *events.Delivery:
		change(&m.Answer, &m.Code, &m.InVain)
	case *events.Remark:
		change(&m.Reason, &m.Code)
	case *events.Waiting:
		change.apply(&m.Notice)
	case *events.Notice:
		if m.Remark != nil {
			m.Remark = new(*m.Remark)
			change.apply(m.Remark)
		}
	}
}

// The same people get the same messages at the same times, the same outages are UNHEARD, and the views conclude the same, whatever the
// texts of deliveries and remarks are. So it is if only the texts are left. If both are lost, the stories must notice.
func TestNonsenseChangesNoDecision(t *testing.T) {
	if *seed != 0 || *hearingSeed != 0 {
		return
	}
	noticed := false
	for _, s := range []rewordedStory{
		{"an SMS fails after it was sent", 4, true},
		{"outages are UNHEARD", 2, true},
		{"a mailbox answers", 26, true},
		{"an end overtakes its beginning", 17, false},
		{"outages wait", waitSeeds + 7, false},
		{"calls are missed", sleeperSeeds + 1, false},
	} {
		want := s.play(asWritten)
		for name, change := range map[string]reword{"with nonsense": toNonsense, "without codes": dropCodes} {
			if difference := firstOther(s.play(change), want); difference != "" {
				t.Errorf("%s, %s: %s", s.about, name, difference)
			}
		}
		noticed = noticed || !slices.Equal(s.play(dropBoth), want)
	}
	if !noticed {
		t.Error("nothing in these stories depends on a code; choose other seeds")
	}
}

func firstOther(got, want []string) string {
	for i := range min(len(got), len(want)) {
		if got[i] != want[i] {
			return fmt.Sprintf("got\n%s\nwant\n%s", got[i], want[i])
		}
	}
	if len(got) != len(want) {
		return fmt.Sprintf("%d decisions, want %d", len(got), len(want))
	}
	return ""
}

type rewordedStory struct {
	about   string
	seed    uint64
	hearing bool
}

// play returns all that was decided, without the texts.
func (s rewordedStory) play(change reword) (lines []string) {
	if !s.hearing {
		w := New(s.seed)
		w.rewrite = change.apply
		lines = w.Run()
		return slices.Concat(w.sentAndStored(), w.viewed(), lines)
	}
	h := NewHearing(s.seed)
	h.rewrite = change.apply
	for at := start; at.Before(h.end); at = at.Add(judgeEvery) {
		h.at(at, func() { lines = append(lines, h.unheardNow()...) })
	}
	failures := h.Run()
	return slices.Concat(h.sentAndStored(), h.viewed(), lines, failures)
}

func (h *Hearing) unheardNow() (lines []string) {
	for node, x := range h.witnesses {
		if x == nil {
			continue
		}
		for _, o := range x.unheard {
			lines = append(lines, fmt.Sprintln("UNHEARD", h.now, node, o.Check))
		}
	}
	return lines
}

func (w *World) sentAndStored() (lines []string) {
	for _, m := range w.post {
		lines = append(lines, fmt.Sprintln("message", m.to, m.by.name, m.began, m.arrived, itemWords(m.items)))
	}
	for _, r := range w.bus.remarks {
		lines = append(lines, fmt.Sprintln("remark", r.at, r.message.ID, r.message.Cause, r.message.Until))
	}
	for _, d := range w.bus.deliveries {
		lines = append(lines, fmt.Sprintln("delivery", d.at, d.message.Notice, d.message.Outcome))
	}
	return lines
}

// viewed returns what the web page, dmonitor why and the report about those on call conclude from the logs.
func (w *World) viewed() (lines []string) {
	catalog := w.team(w.now).catalog
	page := board.New()
	report := w.tallyOfEverybody()
	evidence := map[events.Check]*why.Evidence{}
	for _, h := range w.hosts {
		evidence[h.check] = &why.Evidence{Check: h.check, Now: w.now, Definition: &h.def, Catalog: catalog}
	}
	for _, e := range w.bus.events {
		if o := e.message.Outage; o != nil {
			page.Outage(o)
			report.AddOutage(o)
			evidence[o.Check].Outages = append(evidence[o.Check].Outages, *o)
		}
	}
	for _, r := range w.bus.remarks {
		page.Remark(r.message)
		report.AddRemark(&r.message)
		e := evidence[r.message.Check]
		e.Remarks = append(e.Remarks, r.message)
	}
	for _, d := range w.bus.deliveries {
		page.Delivery(&d.message)
		report.AddDelivery(&d.message)
		if e := evidence[d.message.Check]; e != nil {
			e.Deliveries = append(e.Deliveries, d.message)
		}
	}
	for _, s := range page.Spans() {
		sent, failed := s.Notified()
		lines = append(lines, fmt.Sprintln("page", s.Outage, sent, failed, s.Flapping(), s.Withheld() != ""))
		e := *evidence[s.Check]
		e.At = s.Opened
		for _, g := range why.Explain(e).Gates {
			lines = append(lines, fmt.Sprintln("why", s.Outage, g.Name, g.State, len(g.Remarks), len(g.Deliveries)))
		}
	}
	for _, p := range report.Report().People {
		lines = append(lines, fmt.Sprintln("report", p.Name, p.ByDay, p.ByNight))
	}
	slices.Sort(lines)
	return lines
}

// tallyOfEverybody begins a report in which each recipient of the story is a member of one rota.
func (w *World) tallyOfEverybody() *shifts.Tally {
	rota := shifts.Record{Name: "all", From: start, Since: w.now}
	for _, m := range w.post {
		if !slices.ContainsFunc(rota.Former, func(known shifts.Member) bool { return known.Recipient == m.to }) {
			rota.Former = append(rota.Former, shifts.Member{Recipient: m.to})
		}
	}
	tally, _ := shifts.NewTally(start.Format("2006-01"), []shifts.Record{rota}, w.now) // The month is valid.
	return tally
}
