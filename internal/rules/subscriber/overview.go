package subscriber

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Tally is the numbers of a page's list. It has no address, so everybody in the team may see it.
type Tally struct {
	Subscribed  int `json:"subscribed"`
	Aside       int `json:"set_aside"`
	Unconfirmed int `json:"unconfirmed"`
	Waiting     int `json:"waiting_mails"`

	Failing bool `json:"failing,omitempty"` // the page's account gets no mail out
}

// TallyOf counts a list, and the mails that it waits for.
func TallyOf(l List, m Mailing, now time.Time) Tally {
	n := l.Counts()
	return Tally{Subscribed: n.Subscribed, Aside: n.Aside, Unconfirmed: n.Unconfirmed, Waiting: m.Waiting(l, now), Failing: m.Failure.IsProblem(now)}
}

// Overview is what an admin sees of a list.
type Overview struct {
	Page        string   `json:"page"`
	PerMinute   int      `json:"mails_per_minute,omitempty"` // 0: the page sends no mail, or was removed
	Counts      Tally    `json:"counts"`
	Failure     Failure  `json:"failure,omitzero"`
	Subscribers []Listed `json:"subscribers"`
}

// Standing says whether a listed address gets mail.
type Standing string

// The standings.
const (
	StandsSubscribed Standing = "subscribed"
	StandsAside      Standing = "set_aside"
)

// Listed is an address whose owner has agreed to get mail.
type Listed struct {
	ID       ID        `json:"-"`
	Address  Address   `json:"email"`
	Standing Standing  `json:"status"`
	Since    time.Time `json:"since"`            // when it got that standing
	Reason   string    `json:"reason,omitempty"` // the mail server's reply, if it is set aside
}

// Listed returns the addresses in their order. It leaves out the unconfirmed ones, because a stranger may have entered them.
func (l List) Listed() []Listed {
	all := []Listed{}
	for _, e := range l {
		one := Listed{ID: e.ID, Address: e.Address, Standing: StandsSubscribed, Since: e.Since}
		if e.IsAside() {
			one.Standing = StandsAside
			one.Since = e.Aside.Time
			one.Reason = events.CleanText(e.Aside.Reply, events.MaxReason)
		}
		if e.Subscribed() || e.IsAside() {
			all = append(all, one)
		}
	}
	slices.SortFunc(all, func(a, b Listed) int { return cmp.Compare(a.Address, b.Address) })
	return all
}
