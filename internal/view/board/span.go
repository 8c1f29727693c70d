package board

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Span is one outage from its beginning to its end, with its notifications and remarks.
type Span struct {
	Outage string `json:"outage"` // its id
	events.Check
	Opened        time.Time         `json:"opened"`
	Closed        time.Time         `json:"closed,omitzero"`   // zero: it is still open
	Removed       bool              `json:"removed,omitempty"` // it ended because its check was removed
	Agree         int               `json:"agree"`             // number of sites that had to agree
	Able          int               `json:"able"`              // sites able to judge
	Votes         []events.NodeVote `json:"votes"`             // of the round that opened it
	Reason        string            `json:"reason"`
	Notifications []Notification    `json:"told"`            // sent and failed ones
	Remarks       []events.Remark   `json:"remarks"`         // oldest first
	Quiet         *Quiet            `json:"quiet,omitempty"` // why people are not notified now
	Note          string            `json:"note,omitempty"`  // what to do about it, from the check's file
	Runbook       string            `json:"runbook,omitempty"`
	Behind        []events.Check    `json:"behind,omitempty"`     // checks that are down and without which the host can't be reached
	Where         *events.Where     `json:"where,omitempty"`      // of its diagnosis, or else of the event that opened it
	WaitsUntil    time.Time         `json:"waits_until,omitzero"` // nobody is notified before, because of `for`
	Report

	Failing []events.NodeVote `json:"-"` // of an open outage: the latest results of the nodes that report DOWN now

	Together         int  `json:"-"` // how many outages of the host a button acknowledges; 0: there is no such button
	WaitIgnored      bool `json:"-"` // it would wait, but there is no majority
	DeliveriesUnread bool `json:"-"` // people may have been notified, although it lists nobody

	diagnosed uint64 // the sequence of the diagnosis; 0: none is known
	inNet     bool   // see oncall.InNet
}

// Notification is one notification about an outage, and its result.
type Notification struct {
	Recipient string         `json:"recipient"`
	Event     events.Event   `json:"event"`
	Remark    string         `json:"remark,omitempty"` // id of the remark that it is about, such as a reminder
	Outcome   events.Outcome `json:"outcome"`
	Time      time.Time      `json:"time"`
	Attempts  int            `json:"attempts"`
	Answer    string         `json:"answer,omitempty"` // reply of the mail server
	Reply     string         `json:"-"`                // see delivery.Reply

	noCall bool // no phone has rung for it
}

// Quiet is the reason why people are not notified of a check for a while.
type Quiet struct {
	Cause   events.Cause `json:"cause"`
	Until   time.Time    `json:"until,omitzero"`
	Because string       `json:"because,omitempty"`
	By      string       `json:"by,omitempty"`
	Silence string       `json:"silence,omitempty"` // its id
}

// SharedOutput is a plugin output that some nodes have in common.
type SharedOutput struct {
	Nodes  []string `json:"nodes"`
	Output string   `json:"output"`
}

// addOutput adds the output of a node.
func addOutput(all []SharedOutput, node, output string) []SharedOutput {
	i := slices.IndexFunc(all, func(o SharedOutput) bool { return o.Output == output })
	if i < 0 {
		i, all = len(all), append(all, SharedOutput{Output: output})
	}
	all[i].Nodes = append(all[i].Nodes, node)
	slices.Sort(all[i].Nodes)
	return all
}

// Outputs lists the outputs of the nodes that reported DOWN, each text once.
func (s Span) Outputs() []SharedOutput {
	var out []SharedOutput
	for _, v := range s.Votes {
		if v.Vote == events.Down {
			out = addOutput(out, v.Node, v.Output)
		}
	}
	return out
}

// For returns how long the outage lasted, or has lasted until now.
func (s Span) For(now time.Time) time.Duration {
	if s.Closed.IsZero() {
		return now.Sub(s.Opened)
	}
	return s.Closed.Sub(s.Opened)
}

// Acknowledged returns the remark that acknowledges the outage; nil: nobody has.
func (s Span) Acknowledged() *events.Remark { return events.AcknowledgedBy(s.Outage, s.Remarks) }

// Flapping reports whether the check is flapping, according to the remarks.
func (s Span) Flapping() bool { return s.last(events.Flapping) != nil && s.last(events.Steady) == nil }

func (s Span) last(k events.RemarkKind) *events.Remark {
	for i := range slices.Backward(s.Remarks) {
		if s.Remarks[i].Kind == k {
			return &s.Remarks[i]
		}
	}
	return nil
}

// Notified lists the recipients who were notified that the check is down, and those for whom every notification failed.
func (s Span) Notified() (sent, failed []string) {
	for _, t := range s.Notifications {
		switch {
		case t.Event != events.Opened, t.noCall:
		case t.Outcome == events.Sent:
			sent = append(sent, t.Recipient)
		default:
			failed = append(failed, t.Recipient)
		}
	}
	failed = slices.DeleteFunc(failed, func(r string) bool { return slices.Contains(sent, r) }) // for them, only a reminder failed
	slices.Sort(sent)
	slices.Sort(failed)
	return slices.Compact(sent), slices.Compact(failed)
}

// Withheld returns why people are not notified that the check is down. It is empty if somebody was notified, if Quiet or WaitsUntil has
// the reason, or if no mailer has decided yet.
func (s Span) Withheld() string {
	sent, failed := s.Notified()
	r := s.last(events.Suppressed)
	if r == nil || r.Event != events.Opened || r.Cause == events.ByFor || s.Quiet != nil || len(sent)+len(failed) > 0 {
		return ""
	}
	return r.Reason
}

func (b *Board) span(outage string) *Span {
	s := b.spans[outage]
	if s == nil {
		s = &Span{Outage: outage, Notifications: []Notification{}, Remarks: []events.Remark{}, Votes: []events.NodeVote{}}
		b.spans[outage] = s
	}
	return s
}

// Outage adds a committed event. The event that ends an outage also has some data about its beginning, which is used if the opening
// event is unknown.
func (b *Board) Outage(o *events.Outage) {
	s := b.span(o.Outage)
	paired, ends := past.Outage{Until: s.Closed, Removed: s.Removed}.With(o)
	s.Check, s.Opened, s.Closed, s.Removed = paired.Check, paired.From, paired.Until, paired.Removed
	s.NoteWait(b.HasMajority())
	if o.Event == events.Opened || s.Alert == nil {
		s.Report = ReportOf(o)
	}
	if o.Event == events.Opened {
		s.Agree, s.Able, s.Reason, s.Votes = o.Agree, o.Able, o.Reason, cutOutputs(o.Votes)
		s.inNet = oncall.InNet(o)
		if s.diagnosed == 0 {
			s.Where = o.Where
		}
	} else if ends {
		s.Reason = cmp.Or(s.Reason, o.Reason)
		s.Agree, s.Able = cmp.Or(s.Agree, o.Agree), cmp.Or(s.Able, o.Able)
	}
}

// Diagnosis sets where an outage breaks, by a diagnosis with a sequence; nil: it allows no conclusion. It reports whether that
// diagnosis is newer than the known one.
func (b *Board) Diagnosis(outage string, where *events.Where, seq uint64) (news bool) {
	s := b.span(outage)
	if news = seq > s.diagnosed; news {
		s.Where, s.diagnosed = where, seq
	}
	return news
}

// WhereNow returns where an open outage breaks, marked as old if the present results don't support it.
func (b *Board) WhereNow(s *Span, now time.Time) *events.Where {
	if s.Where == nil {
		return nil
	}
	return cause.AsOfNow(s.Where, b.Latest(s.Check, now), s.Agree)
}

// Remark adds a remark.
func (b *Board) Remark(r events.Remark) {
	s := b.span(r.Outage)
	if slices.ContainsFunc(s.Remarks, func(old events.Remark) bool { return old.ID == r.ID }) {
		return
	}
	s.Remarks = append(s.Remarks, r)
	slices.SortStableFunc(s.Remarks, func(a, b events.Remark) int { return a.Time.Compare(b.Time) })
	s.NoteWait(b.HasMajority())
}

// NoteWait sets WaitsUntil and WaitIgnored after a new event or remark, and when the majority is lost or back.
func (s *Span) NoteWait(hasMajority bool) {
	r := cover.Waiting(s.Outage, s.Remarks)
	waits := r != nil && s.Closed.IsZero()
	s.WaitIgnored = waits && !hasMajority
	s.WaitsUntil = time.Time{}
	if waits && hasMajority {
		s.WaitsUntil = r.Until
	}
}

// HasWait reports whether the outage waits, or would with a majority.
func (s Span) HasWait() bool { return s.WaitIgnored || !s.WaitsUntil.IsZero() }

// BrokenWait says what has kept an outage quiet since it waited because of `for`; empty if nothing has.
func BrokenWait(outage string, remarks []events.Remark) string {
	switch by := cover.AcknowledgedInWait(outage, remarks); {
	case by == nil:
		return ""
	case by.By == "dmonitor": // A mailer acknowledges an outage that was removed, or has expired.
		return "it ended while it waited: " + by.Reason
	default:
		return by.By + " acknowledged it while it waited"
	}
}

// BrokenWait is the function of that name for this outage.
func (s Span) BrokenWait() string { return BrokenWait(s.Outage, s.Remarks) }

// afterWait returns when an open outage's wait because of `for` ends, or has ended; its beginning if it had none.
func (s *Span) afterWait() time.Time {
	var end time.Time
	for _, r := range s.Remarks {
		switch {
		case r.Cause == events.ByFor:
			end = r.Until
		case r.Kind == events.Reminded && !end.IsZero():
			return r.Time
		}
	}
	return cmp.Or(end, s.Opened)
}

// Delivery adds the result of a notification. It ignores notifications about troubles of dmonitor itself.
func (b *Board) Delivery(d *events.Delivery) {
	if d.Outage == "" {
		return
	}
	s := b.span(d.Outage)
	t := Notification{Recipient: d.Recipient, Event: d.Event, Remark: d.Remark, Outcome: d.Outcome, Time: d.Time, Attempts: d.Attempts, Answer: cutOutput(d.Answer)}
	if delivery.NoCall(d) {
		t.noCall = true
		t.Answer = phone.NoCall
	}
	if delivery.Reply(*d) != "" || t.noCall {
		t.Reply = t.Answer
	}
	same := func(old Notification) bool {
		return old.Recipient == t.Recipient && old.Event == t.Event && old.Remark == t.Remark
	}
	if i := slices.IndexFunc(s.Notifications, same); i >= 0 {
		if t.Time.After(s.Notifications[i].Time) {
			s.Notifications[i] = t
		}
		return
	}
	if len(s.Notifications) < maxNotifications {
		s.Notifications = append(s.Notifications, t)
	}
}

// Quiet returns why people are not notified of a check now; nil: they are. Without a test, it is about the host.
func (b *Board) Quiet(c events.Check, now time.Time) *Quiet {
	var open Report
	if c.AlertID() != "" && len(b.silences) > 0 {
		open = b.openReport(c)
	}
	return b.quietWith(open, c, now)
}

// quietWith is quiet for a caller that has the alert's report, whose labels a silence may name.
func (b *Board) quietWith(r Report, c events.Check, now time.Time) *Quiet {
	var q *Quiet
	catalog := r.In(events.Catalog{Groups: b.catalog.Groups}, c)
	for _, s := range b.silences {
		if catalog.Silenced(&s, c, now) && (q == nil || s.Until.After(q.Until)) {
			q = &Quiet{Cause: events.BySilence, Until: s.Until, Because: s.Because, By: s.By, Silence: s.ID}
		}
	}
	if q != nil {
		return q
	}
	if w, until, ok := b.catalog.Maintenance(c.Host, now); ok {
		return &Quiet{Cause: events.ByMaintenance, Until: until, Because: w.Because}
	}
	return nil
}
