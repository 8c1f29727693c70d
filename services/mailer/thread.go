package mailer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/backlog"
	"github.com/dmonitor/dmonitor/services/mailer/letter"
)

// thread is all notices about one outage, or one trouble, for one recipient. They go in one mail: if an outage began and ended
// while nothing could be sent, the recipient gets one message.
type thread struct {
	notices []heldNotice
	end     lastEvent // how the outage or trouble ended, if no notice in the thread says so
	// opening is the notice of the outage's beginning, if it is unsent and elsewhere. The mail shows it, and its holder settles it.
	opening *events.Notice
}

// threads groups the notices for one recipient by outage or trouble, and adds those that wait as records about the same. If the
// notice of the end covers a thread, it settles that thread and leaves it out. It also returns all records that it has added: the
// caller ends their sending.
func (m *Mailer) threads(ctx context.Context, all []heldNotice) (out []thread, records []heldNotice) {
	by := map[string]int{}
	for _, p := range slices.Concat(all, m.waitingForHost(ctx, all)) {
		id, _ := backlog.Thread(&p.Notice)
		i, known := by[id]
		if !known {
			i = len(out)
			by[id] = i
			out = append(out, thread{})
		}
		out[i].notices = append(out[i].notices, p)
	}
	answers := true // If the log doesn't answer, wait for it once, not for each notice.
	for i := range out {
		if answers {
			var more []heldNotice
			more, answers = m.waitingAbout(ctx, out[i].notices)
			out[i].notices = append(out[i].notices, more...)
		}
		if answers {
			out[i].opening, answers = m.unsentOpening(ctx, out[i])
		}
	}
	records = slices.DeleteFunc(noticesOf(out), func(p heldNotice) bool { return !p.isRecord() })
	over := m.readEnds(ctx, out)
	left := out[:0]
	for _, t := range out {
		id, role := backlog.Thread(&t.notices[0].Notice)
		end, ended := over[id]
		if ended && role != backlog.Alone && answers {
			var done bool
			if done, answers = m.leaveToEndNotice(ctx, t, end); done {
				continue
			}
		}
		t.end = end
		left = append(left, t)
	}
	return left, records
}

// waitingAbout reads the waiting notices of the same thread. It reports whether the log answers.
func (m *Mailer) waitingAbout(ctx context.Context, all []heldNotice) (more []heldNotice, answers bool) {
	for _, id := range m.retries.others(&all[0].Notice) {
		if slices.ContainsFunc(all, func(p heldNotice) bool { return p.ID == id }) {
			continue
		}
		p, err := m.waitingNotice(ctx, id)
		if errors.Is(err, context.DeadlineExceeded) {
			return more, false
		}
		if err != nil {
			continue // It is in the queue, was sent, or will come by itself.
		}
		more = append(more, p)
	}
	return more, true
}

// unsentOpening returns the notice of an outage's beginning, if a thread retries the notice of the end without it, and it is still
// unsent. That happens when both are in the queue at the same moment. It reports whether the log answers.
func (m *Mailer) unsentOpening(ctx context.Context, t thread) (opening *events.Notice, answers bool) {
	end := t.has(backlog.Ends)
	if end == nil || end.Trouble != nil || end.attempt <= 1 || t.has(backlog.Begins) != nil {
		return nil, true
	}
	ctx, cancel := context.WithTimeout(ctx, m.timing.courtesy)
	defer cancel()
	for range 2 { // A search misses a notice that leaves the queue meanwhile.
		f, err := m.bus.FindNotice(ctx, events.NoticeID(end.Outage.Outage, events.Opened, end.Recipient))
		switch {
		case err != nil || f.Delivered != nil:
			return nil, !errors.Is(err, context.DeadlineExceeded)
		case f.Notice != nil:
			return f.Notice, true
		}
	}
	return nil, true
}

// waitingNotice reads a notice that waits as a record, to send it with another one, and begins its sending. If it is being sent
// in another way, the error is bus.ErrNotFound, as for one that was sent.
func (m *Mailer) waitingNotice(ctx context.Context, id string) (heldNotice, error) {
	if !m.sending.beginRecord(id) {
		return heldNotice{}, bus.ErrNotFound
	}
	w, err := m.readUnsent(ctx, id)
	if err != nil {
		m.sending.endRecord(id)
		return heldNotice{}, err
	}
	return heldNotice{
		Notice: w.Notice, queued: w.Notice.Waited.Since, attempt: w.Notice.Waited.Attempts + 1, taken: time.Now(), task: record{m, w.Seq},
	}, nil
}

// readUnsent returns the record of a notice that waits. If the notice was delivered, it deletes the record and returns
// bus.ErrNotFound: a mailer that was frozen may store a record after another one has sent the notice.
func (m *Mailer) readUnsent(ctx context.Context, id string) (bus.WaitingRecord, error) {
	ctx, cancel := context.WithTimeout(ctx, m.timing.courtesy)
	defer cancel()
	w, err := m.bus.WaitingNotice(ctx, id)
	if err != nil {
		return w, err
	}
	d, err := m.bus.FindDelivery(ctx, id)
	if err != nil || d == nil {
		return w, err
	}
	m.retries.with(func(b *backlog.Book, now time.Time) { b.Remove(id, 0, now) })
	if err := m.bus.DeleteRecord(ctx, w.Seq); err != nil {
		return w, err
	}
	return w, bus.ErrNotFound
}

// record is the task of a notice that stays a record until its mail is sent.
type record struct {
	m   *Mailer
	seq uint64
}

// Held returns true: a mailer that queues this notice meanwhile finds out that it was sent.
func (r record) Held() bool { return true }

// Done deletes the record.
func (r record) Done(ctx context.Context) error { return r.m.bus.DeleteRecord(ctx, r.seq) }

// Retry leaves the record as it is.
func (r record) Retry(time.Duration) error { return nil }

// Postpone replaces the record.
func (r record) Postpone(ctx context.Context, w events.Waiting) error {
	return r.m.bus.PutWaiting(ctx, w)
}

// has returns the newest notice with a role; nil if there is none.
func (t thread) has(role backlog.Role) *heldNotice {
	var found *heldNotice
	for i := range t.notices {
		p := &t.notices[i]
		if _, r := backlog.Thread(&p.Notice); r == role && (found == nil || letter.Decided(p.Notice).After(letter.Decided(found.Notice))) {
			found = p
		}
	}
	return found
}

// shown returns the notices that the mail shows. A reminder adds nothing to the beginning or the end.
func (t thread) shown() []heldNotice {
	begins, ends := t.has(backlog.Begins), t.has(backlog.Ends)
	switch {
	case begins != nil && ends != nil && begins.Trouble == nil:
		return []heldNotice{*begins, *ends}
	case t.opening != nil:
		return []heldNotice{{Notice: *t.opening, attempt: ends.attempt}, *ends}
	case ends != nil:
		return []heldNotice{*ends}
	case begins != nil:
		return []heldNotice{*begins}
	case t.has(backlog.Repeats) != nil:
		return []heldNotice{*t.has(backlog.Repeats)}
	default:
		return t.notices
	}
}

// readEnds returns which threads without a notice of the end have ended by now, by thread id. It doesn't ask for a new notice.
// If the log can't be read the mails go out as they are: they must not wait for an answer that only makes them better.
func (m *Mailer) readEnds(ctx context.Context, threads []thread) map[string]lastEvent {
	out := map[string]lastEvent{}
	now := time.Now()
	var ask []*events.Notice
	for _, t := range threads {
		p := t.notices[0]
		if announcementOf(&p.Notice).ends() || t.has(backlog.Ends) != nil {
			continue
		}
		if p.attempt > 1 || p.delayed || p.Waited != nil || letter.IsLate(p.Notice, now) || !p.Due.IsZero() || len(threads) > 1 || p.Remark != nil {
			ask = append(ask, &p.Notice)
		}
	}
	if len(ask) == 0 {
		return out
	}
	ctx, cancel := context.WithTimeout(ctx, m.timing.courtesy)
	defer cancel()
	if len(ask) == 1 {
		if l, err := m.readLastEvent(ctx, announcementOf(ask[0])); err == nil && !l.ended.IsZero() {
			id, _ := backlog.Thread(ask[0])
			out[id] = l
		}
		return out
	}
	all, err := m.bus.LastOutages(ctx)
	if err != nil {
		return out
	}
	for _, n := range ask {
		if got, ok := all[n.Outage.Check]; ok {
			if l := lastEventOf(got, n.Outage); !l.ended.IsZero() {
				id, _ := backlog.Thread(n)
				out[id] = l
			}
		}
	}
	return out
}

// leaveToEndNotice settles a thread that has ended, if the notice of the end was sent or will be: that one says everything. It
// returns false if there is no such notice, or the log doesn't answer: then this thread has to be sent.
func (m *Mailer) leaveToEndNotice(ctx context.Context, t thread, end lastEvent) (done, answers bool) {
	ask, cancel := context.WithTimeout(ctx, m.timing.courtesy)
	f, err := m.bus.FindNotice(ask, end.notice(t.notices[0].Recipient))
	cancel()
	switch {
	case err != nil:
		return false, !errors.Is(err, context.DeadlineExceeded)
	case f.Delivered != nil && f.Delivered.Outcome == events.Sent:
		m.each(t.notices, func(p heldNotice) {
			why := fmt.Sprintf(notSentSeparately+": the notification at %s said that it had ended", f.Delivered.Time.UTC().Format(time.RFC3339))
			m.settleSent(ctx, p, why)
		})
		return true, true
	case f.Delivered != nil:
		return false, true
	case f.Waits > 0 || f.Queued > 0 || time.Since(end.ended) < m.timing.end:
		m.each(t.notices, func(p heldNotice) {
			p.attempt--
			m.postpone(ctx, p, wait{what: events.ForTime, delay: m.timing.first})
		})
		return true, true
	default:
		return false, true
	}
}

// items returns what the letter is written from.
func (m *Mailer) items(all []thread) (out []letter.Item) {
	for _, t := range all {
		for _, p := range t.shown() {
			i := letter.Item{Notice: p.Notice, Attempt: p.attempt, Closed: t.end.ended, Removed: t.end.removed}
			if i.Failure, _ = m.failures.get(p.ID); i.Failure == "" && p.Waited != nil {
				i.Failure = p.Waited.Failure
			}
			if len(all) == 1 && p.Bulletin == nil && p.Trouble == nil && p.Outage.Event == events.Opened {
				i.Warned = m.warningBefore(p.Outage)
			}
			out = append(out, i)
		}
	}
	return out
}

// tried returns the mail servers that notices have waited for.
func tried(all []heldNotice) (servers []string) {
	for _, p := range all {
		if p.Waited != nil && p.Waited.Server != "" && !slices.Contains(servers, p.Waited.Server) {
			servers = append(servers, p.Waited.Server)
		}
	}
	return servers
}

// noticesOf returns the notices of all threads.
func noticesOf(all []thread) (out []heldNotice) {
	for _, t := range all {
		out = append(out, t.notices...)
	}
	return out
}

// isRecord reports whether a notice waits as a record, instead of being in the queue, and goes out with another one.
func (p heldNotice) isRecord() bool { _, ok := p.task.(record); return ok }
