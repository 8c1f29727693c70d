package outbox

import (
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// stage is how far an effect gets.
type stage uint8

const (
	before  stage = iota // nothing has happened
	checked              // the permit of a Send was checked, and its message is on its way
	done                 // it has happened, and only its result is missing
)

// fault holds effects at a stage, or gives them another result there.
type fault struct {
	w      *world
	is     func(Action) bool
	stage  stage
	result *Result
	node   *node // nil: any
	left   int   // how many more effects it hits; negative: all
	hits   int
	held   []func()
}

func every[A Action](a Action) bool { _, ok := a.(A); return ok }

func sendTo(address string) func(Action) bool {
	return func(a Action) bool { s, ok := a.(Send); return ok && s.Items[0].Recipient == address }
}

func (w *world) hold(s stage, is func(Action) bool) *fault {
	f := &fault{w: w, is: is, stage: s, left: -1}
	w.faults = append(w.faults, f)
	return f
}

func (w *world) answer(s stage, is func(Action) bool, r Result) *fault {
	f := w.hold(s, is)
	f.result = &r
	return f
}

// fail makes effects fail, and lose makes them happen without an answer.
func (w *world) fail(is func(Action) bool) *fault {
	return w.answer(before, is, Result{Error: "timeout"})
}

func (w *world) lose(is func(Action) bool) *fault {
	return w.answer(done, is, Result{Error: "timeout", Failure: &Failure{Text: "no reply", Waits: events.ForServer, Unclear: true}})
}

func (w *world) refuse(is func(Action) bool, f Failure) *fault {
	f.Text = "refused"
	return w.answer(before, is, Result{Outcome: Refused, Failure: &f})
}

// serverAway makes all mails fail, and putOff those to one recipient.
func (w *world) serverAway() *fault {
	isMail := func(a Action) bool { s, ok := a.(Send); return ok && !isChannel(s.Items[0].Recipient) }
	return w.refuse(isMail, Failure{Waits: events.ForServer})
}

func (w *world) putOff(to string) *fault {
	return w.refuse(sendTo(to), Failure{Waits: events.ForRecipient})
}

func (f *fault) once() *fault      { f.left = 1; return f }
func (f *fault) on(n *node) *fault { f.node = n; return f }

// end ends the fault. What it has held goes on.
func (f *fault) end() {
	f.w.t.Helper()
	if f.hits == 0 {
		f.w.t.Error("the fault has hit nothing")
	}
	f.left, f.w.todo, f.held = 0, append(f.w.todo, f.held...), nil
	f.w.wait(0)
}

// pass lets an effect pass a stage, unless a fault hits it.
func (n *node) pass(e Effect, s stage, goOn func()) {
	i := slices.IndexFunc(n.w.faults, func(f *fault) bool {
		return f.left != 0 && f.stage == s && (f.node == nil || f.node == n) && f.is(e.Do)
	})
	if i < 0 {
		goOn()
		return
	}
	f := n.w.faults[i]
	switch f.left, f.hits = f.left-1, f.hits+1; {
	case f.result != nil:
		n.reply(e, *f.result)
	case s == checked:
		f.held = append(f.held, goOn)
	default:
		f.held = append(f.held, func() { n.soon(goOn) })
	}
}

func (n *node) reply(e Effect, r Result) {
	if r.ID = e.ID; e.ID != 0 {
		n.give(r)
	}
}

func (n *node) carryOut(e Effect) {
	w := n.w
	m, isSend := e.Do.(Send)
	if isSend {
		w.attempts++
	}
	n.pass(e, before, func() {
		switch {
		case !isSend:
			r := n.perform(e)
			n.pass(e, done, func() { n.reply(e, r) })
		case m.Items[0].Recipient == n.lacks:
			n.reply(e, Result{Outcome: Refused, Failure: &Failure{Fault: BadSettings, Text: "no program", NoRoute: true}})
		case !n.Permitted(e.ID, w.now) || slices.ContainsFunc(m.Tasks, func(id uint64) bool { return !w.holds(id) }):
			n.reply(e, Result{Outcome: Refused, Failure: &Failure{Fault: Withdrawn}})
		default:
			n.pass(e, checked, func() {
				r := Result{Outcome: Done, Answer: w.arrive(m, n.Node)}
				n.pass(e, done, func() { n.reply(e, r) })
			})
		}
	})
}

func (n *node) freeze() {
	n.frozen = true
	n.w.after(ackWait, func() {
		if n.frozen {
			n.w.takeAway(n)
		}
	})
}

func (n *node) thaw() {
	n.frozen = false
	for _, do := range n.backlog {
		n.soon(do)
	}
	n.backlog = nil
	n.give(Tick{})
	n.w.wait(0)
}

func (n *node) kill() {
	n.dead = true
	n.w.after(ackWait, func() { n.w.takeAway(n) })
}

func (n *node) restart() {
	n.kill()
	n.w.start(n.Node, n.disk)
}
