package subscriber

import (
	"fmt"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/refusal"
)

var (
	secret = Secret{1}
	start  = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	annID  = secret.ID(ann)
)

const (
	ann Address = "ann@example.com"
	day         = 24 * time.Hour
)

// book is a list with a clock.
type book struct {
	List
	t   *testing.T
	now time.Time
}

func newBook(t *testing.T) *book {
	t.Parallel()
	return &book{t: t, now: start}
}

func (b *book) after(d time.Duration) { b.now = b.now.Add(d) }

func (b *book) apply(edits Edits, err error) int {
	b.t.Helper()
	if err != nil {
		b.t.Fatal(err)
	}
	b.List = b.With(edits)
	return len(edits)
}

// enter enters addresses into the form, and returns how many mails follow.
func (b *book) enter(all ...Address) (mails int) {
	b.t.Helper()
	for _, a := range all {
		b.apply(b.Ask(secret, a, b.now))
		if e, ok := b.NextRequest(b.now); ok {
			mails += b.apply(b.SettleRequest(e.ID, Result{}, b.now), nil)
		}
	}
	return mails
}

func equal[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: %v, want %v", what, got, want)
	}
}

func reason(edits Edits, err error) refusal.Reason {
	if r, ok := refusal.As(err); ok && len(edits) == 0 {
		return r.Reason
	}
	return ""
}

func TestOnlyTheOwnerSubscribes(t *testing.T) {
	b := newBook(t)
	equal(t, "without a request", reason(b.Confirm(annID, b.now)), refusal.NotFound)
	b.enter(ann)
	equal(t, "asked", b.Counts(), Counts{Unconfirmed: 1})
	equal(t, "too late", reason(b.Confirm(annID, start.Add(RequestLife))), refusal.NotFound)
	b.apply(b.Confirm(annID, b.now))
	equal(t, "edits of a second click", b.apply(b.Confirm(annID, b.now)), 0)

	b.after(time.Hour)
	equal(t, "mails to a subscriber, as to anybody", b.enter("ANN@example.com", ann), 1)
	equal(t, "meanwhile", b.Counts(), Counts{Subscribed: 1})
	b.apply(b.Confirm(annID, b.now))
	equal(t, "her entry", b.Find(annID), Entry{ID: annID, Address: ann, Since: start})

	b.apply(b.Remove(annID), nil)
	equal(t, "entries after she has left", len(b.List), 0)
	equal(t, "edits of leaving twice", len(b.Remove(annID)), 0)
}

func TestAVictimGetsFewMails(t *testing.T) {
	b := newBook(t)
	equal(t, "one address", b.enter(ann, ann, "Ann@example.com"), 1)
	b.apply(b.Remove(annID), nil)
	equal(t, "addresses after she has unsubscribed", b.Counts(), Counts{})
	equal(t, "her link then", reason(b.Confirm(annID, b.now)), refusal.NotFound)
	equal(t, "mails then", b.enter(ann), 0)
	equal(t, "with tags", b.enter("ann+1@example.com", "ann+2@example.com", "ann+3@example.com"), 2)
	equal(t, "another person", b.enter("a.nn@example.com"), 1)
	equal(t, "at Gmail", b.enter("bob@gmail.com", "b.ob@gmail.com", "bob@googlemail.com", "bo.b+x@gmail.com"), 3)
	b.after(day)
	equal(t, "the next day", b.enter(ann, ann), 1)
}

func TestRequestsExpireWhicheverWayTheClockJumps(t *testing.T) {
	b := newBook(t)
	b.apply(b.Add(secret, []Address{ann, "cy@example.com"}, b.now))
	b.enter(ann, "bob@example.com")
	equal(t, "edits in time", len(b.Expire(start.Add(RequestLife-time.Second))), 0)
	for _, jump := range []time.Duration{RequestLife, -365 * day} {
		l := b.With(b.Expire(start.Add(jump)))
		equal(t, "entries", len(l), 2)
		equal(t, "the subscriber", l.Find(annID), Entry{ID: annID, Address: ann, Since: start})
	}
}

func TestALinkIsSentAgainOnlyIfItHasNotArrived(t *testing.T) {
	b := newBook(t)
	const minutes = 60
	for outcome, want := range map[Outcome]int{
		Accepted: 1, Unclear: 1, Refused: 1, NoMailbox: 1, PutOff: requestTries, Denied: requestTries, Unreachable: minutes, Unusable: minutes,
	} {
		b.List = nil
		b.apply(b.Ask(secret, ann, b.now))
		tries := 0
		for range minutes {
			if _, due := b.NextRequest(b.now); due {
				tries++
				b.apply(b.SettleRequest(annID, Result{Outcome: outcome}, b.now), nil)
			}
			b.after(time.Minute)
		}
		equal(t, fmt.Sprint("tries after outcome ", outcome), tries, want)
	}
	equal(t, "edits for somebody who has left", len(List{}.SettleRequest(annID, Result{}, b.now)), 0)
}

func TestTheLatestRequestGoesFirst(t *testing.T) {
	b := newBook(t)
	for _, a := range many(5) {
		b.after(time.Second)
		b.apply(b.Ask(secret, a, b.now))
		next, _ := b.NextRequest(b.now)
		equal(t, "next", next.Address, a)
	}
}

func TestAnAddressComesBackAfterItWasSetAside(t *testing.T) {
	b := newBook(t)
	equal(t, "edits for a stranger", len(b.SetAside(annID, "550", b.now)), 0)
	for range 2 {
		equal(t, "added", b.apply(b.Add(secret, []Address{ann, "ANN@example.com"}, b.now)), 1)
		equal(t, "added again", b.apply(b.Add(secret, []Address{ann}, b.now)), 0)
		b.apply(b.SetAside(annID, "550", b.now), nil)
	}
	b.enter(ann)
	equal(t, "before she confirms", b.Counts(), Counts{Aside: 1})
	b.apply(b.Confirm(annID, b.now))
	equal(t, "afterwards", b.Counts(), Counts{Subscribed: 1})
}

func many(n int) (all []Address) {
	for i := range n {
		all = append(all, Address(fmt.Sprintf("c%d@example.com", i)))
	}
	return all
}

func TestLimitsAreTheSameForEveryAddress(t *testing.T) {
	b := newBook(t)
	b.enter(ann)
	b.apply(b.Add(secret, many(Most), b.now))
	equal(t, "adding", reason(b.Add(secret, []Address{ann}, b.now)), refusal.TooMany)
	equal(t, "confirming", reason(b.Confirm(annID, b.now)), refusal.TooMany)
	for _, a := range []Address{ann, "c1@example.com", "new@example.com"} {
		equal(t, "a full list", reason(b.Ask(secret, a, b.now)), refusal.TooMany)
	}
	b.List = b.List[:MostRequests]
	for i := range b.List {
		b.List[i].Request.Time = start
	}
	for _, a := range []Address{b.List[0].Address, "new@example.com"} {
		equal(t, "a flood", reason(b.Ask(secret, a, b.now)), refusal.Busy)
	}
	equal(t, "with one less", b.List[1:].TakesRequests(b.now), nil)
	equal(t, "later", b.TakesRequests(start.Add(RequestLife)), nil)
}
