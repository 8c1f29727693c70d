package store

import (
	"context"
	"encoding/json"
	"errors"
	"regexp"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Spent is a session that has ended, or a login link that was used. It is kept until it would have expired anyway.
type Spent struct {
	ID    string    `json:"id"`
	Until time.Time `json:"until"`
	// Person, if set, was removed from people.d. That ends all sessions of the person that could last until then.
	Person string `json:"person,omitempty"`
	// LoggedOut, if set, has logged out her other devices. That ends her sessions as Person does, also those that last a year.
	LoggedOut string `json:"logged_out,omitempty"`
	// Removal, if set, ends tokens, too. They last longer than sessions, so it is in a message of its own.
	Removal *Removal `json:"removal,omitempty"`
}

// Removal says that a node has seen a file leave people.d.
type Removal struct {
	Name    string    `json:"name"`
	Login   string    `json:"login,omitempty"`
	Source  string    `json:"source"`  // that had the file
	Content string    `json:"content"` // a fingerprint
	Edited  time.Time `json:"edited"`
	At      time.Time `json:"at"`
	Back    time.Time `json:"back,omitzero"` // if set, the file had only moved, and was in force again then
}

var spentID = regexp.MustCompile(`^[A-Z2-7]{1,64}$`)

// Validate returns an error unless the id can be part of a subject.
func (s *Spent) Validate() error {
	if !spentID.MatchString(s.ID) {
		return errors.New("no id of a session or a link")
	}
	return nil
}

// keptSpent is what is spent, and the life that its writer gives it.
type keptSpent struct {
	Spent

	life time.Duration
}

// SpentLog is how nodes share what is spent. Telling needs no majority; the stream is for nodes that were away, and for the backup.
type SpentLog struct{ bus *bus.Bus }

// NewSpentLog returns the log on a bus.
func NewSpentLog(b *bus.Bus) SpentLog { return SpentLog{b} }

// Put makes one attempt to store it. It returns bus.ErrConflict if it is stored already.
func (l SpentLog) Put(ctx context.Context, s Spent, now time.Time) error {
	life := max(s.Until.Sub(now), 0) + time.Hour // clocks differ
	return spentKind.at(l.bus, s.ID).Put(ctx, keptSpent{s, life}, 0)
}

// Read calls handle for all that was stored since a time, and returns the time from which to read on.
func (l SpentLog) Read(ctx context.Context, since time.Time, handle func(Spent)) (time.Time, error) {
	last, err := spentKind.each(ctx, l.bus, selection{since: since}, func(s Stored[keptSpent]) { handle(s.Value.Spent) })
	if last.Seq > 0 {
		since = last.Time.Add(-time.Minute) // The next leader's clock may be behind.
	}
	return since, err
}

// Tell sends it to the nodes that are connected.
func (l SpentLog) Tell(s Spent) error {
	data, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return l.bus.Send(events.SubjectSpentTell, data)
}

// Listen calls handle for what nodes tell.
func (l SpentLog) Listen(handle func(Spent)) (*bus.Subscription, error) {
	return l.bus.Handle(events.SubjectSpentTell, func(data []byte, _ func([]byte) error) error {
		s, err := decode[Spent](data)
		if err == nil {
			handle(s)
		}
		return err
	})
}
