package sim

import (
	"fmt"
	"strings"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// describe writes down how the story is set up.
func (w *World) describe() {
	w.logf("real arbiters: %v; flapping after %d; replies are lost from %.0f", w.real, w.flapping, max(0, second(w.bus.shaky.from)))
	for _, n := range w.nodes {
		w.logf("the clock of %s is %v ahead", n.name, n.skew)
	}
	for _, h := range w.hosts {
		w.logf("%s: every %v, reminders every %v", h.check, h.def.Interval.Duration(), h.def.Remind.Duration())
	}
	for _, f := range w.hostFiles {
		w.logf("%s: parents %v, maintenance %v", f.Host, f.Parents, windows(f.Windows))
	}
	for _, f := range w.servers {
		w.logf("server fault %v for %q (one node: %v), share %v: refuses %v, slow %v, thinks %v, mute %v",
			f.span, f.recipient, f.node != nil, f.share, f.refusal, f.slow, f.thinks, f.mute)
	}
	w.describeTeam()
}

func (w *World) describeTeam() {
	t := w.team(w.now)
	for _, r := range t.entries {
		w.logf("%s: operator %v, after %v, next %v, else %v, hours %v", r.Address, r.Operator, r.After.Duration(), r.Next.Duration(), r.Else, windows(r.When))
	}
	if c := t.crew; c != nil {
		w.logf("%s is on call until %.0f", c.members[c.first].name, second(c.handOver))
		for _, s := range c.swaps {
			w.logf("%s takes over %v", s.Person, span{s.From, s.Until})
		}
		for _, a := range c.absences {
			w.logf("%s is away %v", a.Person, span{a.From, a.Until})
		}
		return
	}
	w.logf("turns last %v; %s is on call", t.shift, inRota[t.onCall(w.now)])
}

func (s span) String() string { return fmt.Sprintf("%.0f..%.0f", second(s.from), second(s.until)) }

func noticeWords(n *events.Notice) string {
	text := n.ID[:6] + " " + about(&letter.Item{Notice: *n}).id + " to " + n.Recipient
	if n.Remark != nil {
		text += fmt.Sprintf(" %s-%d", n.Remark.Kind, n.Remark.Step)
	}
	if n.Instead != "" {
		text += " instead of " + n.Instead
	}
	if n.Waited != nil {
		text += fmt.Sprintf(" round %d", n.Waited.Round)
	}
	return text
}

// itemWords are items for the trace. They are only written if somebody reads that.
type itemWords []letter.Item

func (items itemWords) String() string {
	var parts []string
	for _, i := range items {
		text := noticeWords(&i.Notice)
		if i.Correction {
			text += " correction"
		}
		if i.Incident != "" || len(i.Closes) > 0 {
			text += fmt.Sprintf(" incident %s %v", i.Incident, i.Closes)
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, " + ")
}

func (w *World) traceInput(n *node, in outbox.Input) {
	if w.trace == nil {
		return
	}
	switch in := in.(type) {
	case outbox.Gap:
		w.logf("  %s < Gap %+v", n.name, in)
	case outbox.Task:
		w.logf("  %s < Task %d: %s, attempt %d", n.name, in.ID, noticeWords(&in.Notice), in.Attempt)
	case outbox.Handed:
		w.logf("  %s < Handed %d: %s", n.name, in.ID, factOf(in.Event).id)
	case outbox.HeldUp:
		w.logf("  %s < HeldUp: %s", n.name, factOf(in.Event).id)
	case outbox.Result:
		w.logf("  %s < #%d %s %s", n.name, in.ID, []string{"unknown", "done", "refused"}[in.Outcome], in.Error)
	}
}

func (w *World) traceEffect(n *node, e outbox.Effect) {
	if w.trace == nil {
		return
	}
	var text string
	switch a := e.Do.(type) {
	case outbox.Queue:
		text = noticeWords(&a.Notice)
	case outbox.Store:
		text = fmt.Sprintf("%s for %s until %.3f, task %d, expects %d", noticeWords(&a.Waiting.Notice), a.Waiting.For, second(a.Waiting.Due), a.Task, a.Expect)
	case outbox.Send:
		text = fmt.Sprintf("%s, turn %v", itemWords(a.Items), a.Turn)
	case outbox.Record:
		for _, d := range a.Deliveries {
			text += fmt.Sprintf("%.6s %s %s; ", d.Notice, d.Outcome, d.Answer)
		}
	case outbox.Remark:
		text = a.Remark.ID
	case outbox.Find:
		text = fmt.Sprintf("%v%v %.6s", a.Check, a.Trouble, a.Notices)
	case outbox.RunCheck:
		text = fmt.Sprint(a.Run.Check, a.Nodes)
	case outbox.Note:
		text = a.Text + " " + a.Error
	case outbox.Publish:
		if t, ok := a.Message.(*events.Told); ok {
			text = fmt.Sprintf("Told %s %v, claim %v, queued %v", t.Event, t.Recipients, t.Claim, t.Queued)
		} else {
			text = fmt.Sprintf("%T", a.Message)
		}
	case outbox.Journal, outbox.ReadEvents, outbox.ReadRest, outbox.Report:
	default:
		text = fmt.Sprintf("%+v", a)
	}
	w.logf("  %s > #%d %s %s", n.name, e.ID, strings.TrimPrefix(fmt.Sprintf("%T", e.Do), "outbox."), text)
}
