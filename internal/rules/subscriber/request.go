package subscriber

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/refusal"
)

// Limits of the form.
const (
	MostRequests = 2000           // of one page that nobody has confirmed yet
	RequestLife  = 48 * time.Hour // then the link has expired, and an unconfirmed address is deleted

	askAgainAfter = 24 * time.Hour
	mostSpellings = 3 // of one mailbox in that time
	requestTries  = 8 // to send the link, in twenty minutes
)

// Request says that somebody has entered an address into the form.
type Request struct {
	Time    time.Time `json:"time"`
	Settled bool      `json:"settled,omitempty"` // the mail with the link was sent, or given up
	Unsent  bool      `json:"unsent,omitempty"`  // it was given up, or the server refused the address
	Retry   Retry     `json:"retry,omitzero"`
}

// within reports whether there is a request, and it is recent. One that a wrong clock has put far into the future counts as old.
func (r Request) within(period time.Duration, now time.Time) bool {
	return now.Sub(r.Time).Abs() < period
}

// counts reports whether the request counts towards the limits of its mailbox. A link that was never sent has bothered nobody.
func (r Request) counts(now time.Time) bool { return !r.Unsent && r.within(askAgainAfter, now) }

// Ask notes that an address is to get the link for confirming. It returns no edit if the mailbox has had enough such mails. Whether it refuses
// doesn't depend on the address.
func (l List) Ask(s Secret, a Address, now time.Time) (Edits, error) {
	if err := l.TakesRequests(now); err != nil {
		return nil, err
	}
	e := l.Find(s.ID(a))
	if e.Request.counts(now) || l.askedSpellings(e.ID, now) >= mostSpellings {
		return nil, nil
	}
	if e.Since.IsZero() { // A stranger must not change the case of a subscriber's address.
		e.Address = a
	}
	e.Request = Request{Time: stamp(now)}
	return Edits{e}, nil
}

// TakesRequests returns a refusal if the form takes no address now.
func (l List) TakesRequests(now time.Time) error {
	open := 0
	for _, e := range l {
		if e.Request.within(RequestLife, now) {
			open++
		}
	}
	if open >= MostRequests {
		return refusal.Newf(refusal.Busy, "%d addresses were entered in two days, and not confirmed", open)
	}
	return l.roomFor(1)
}

func (l List) askedSpellings(id ID, now time.Time) (n int) {
	for _, e := range l {
		if e.ID.mailbox() == id.mailbox() && e.Request.counts(now) {
			n++
		}
	}
	return n
}

// Confirm subscribes an address whose owner has used her link. She may use it twice.
func (l List) Confirm(id ID, now time.Time) (Edits, error) {
	e := l.Find(id)
	switch {
	case e.Subscribed() && e.Request.Time.IsZero():
		return nil, nil
	case e.Subscribed():
		return Edits{subscribed(id, e.Address, e.Since)}, nil
	case !e.mayConfirm(now):
		return nil, refusal.New(refusal.NotFound, "the link has expired")
	}
	if err := l.roomFor(1); err != nil {
		return nil, err
	}
	return Edits{subscribed(id, e.Address, now)}, nil
}

func (e Entry) mayConfirm(now time.Time) bool {
	return e.Address != "" && e.Request.within(RequestLife, now)
}

func (e Entry) awaitsLink(now time.Time) bool { return e.mayConfirm(now) && !e.Request.Settled }

// NextRequest returns who is to get her link now. That is the latest one: she is probably still looking at her inbox, also after a flood.
func (l List) NextRequest(now time.Time) (next Entry, ok bool) {
	for _, e := range l {
		isDue := e.awaitsLink(now) && e.Request.Retry.isDue(now)
		if isDue && e.Request.Time.After(next.Request.Time) {
			next = e
		}
	}
	return next, next.ID != ""
}

// SettleRequest notes what has become of the mail with a link. If it may have arrived, it isn't sent again: its recipient may be a victim.
func (l List) SettleRequest(id ID, r Result, now time.Time) Edits {
	e := l.Find(id)
	if !e.awaitsLink(now) || r.Outcome.ofAccount() {
		return nil
	}
	e.Request.Unsent = r.Outcome.ofAddress() || e.Request.givesUp(r)
	e.Request.Settled = e.Request.Unsent || !r.Outcome.mayPass()
	e.Request.Retry = e.Request.Retry.failed(now)
	return Edits{e}
}

// givesUp reports whether a result is that of the last attempt, and a later one might have passed.
func (r Request) givesUp(last Result) bool {
	return last.Outcome.mayPass() && r.Retry.Tries+1 >= requestTries
}

// NoteLink is Note for the mail with a link, to an entry from NextRequest. An address that doesn't exist is a visitor's typo, and no loss.
func (m *Mailing) NoteLink(to Entry, r Result, now time.Time) time.Duration {
	if to.Request.givesUp(r) && !r.BlamesAddress {
		m.Loss.Add(1, r.Text, now)
	}
	return m.Note(to.ID, r, now)
}

// ExpiredUnsent returns how many of the requests that Expire forgets were still waiting for their link.
func (l List) ExpiredUnsent(now time.Time) (n int) {
	for _, edit := range l.Expire(now) {
		if e := l.Find(edit.ID); e.Address != "" && !e.Request.Settled {
			n++
		}
	}
	return n
}

// Expire forgets the old requests, and with them the addresses that were never confirmed.
func (l List) Expire(now time.Time) (edits Edits) {
	for _, e := range l {
		if e.Request.Time.IsZero() || e.Request.within(RequestLife, now) {
			continue
		}
		e.Request = Request{}
		if e.Since.IsZero() {
			e.Address = ""
		}
		edits = append(edits, e)
	}
	return edits
}
