package store

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
)

// Subscribers has the lists of the status pages, and how far their mails have come. A list stays when its page is removed.
//
// It remembers what it has read, so keep one. It is safe for concurrent use. Its methods need a majority unless their comment says otherwise.
type Subscribers struct {
	bus  *bus.Bus
	ring key.Source
	copy listRecords
	room int // bytes
}

// NewSubscribers returns the lists on a bus.
func NewSubscribers(b *bus.Bus, ring key.Source) *Subscribers {
	return &Subscribers{bus: b, ring: ring, room: subscribersKind.share.bytes}
}

// List returns the list of a page; an empty one if it has none. Nobody may change it. The error wraps ErrListKey if it can't be decrypted.
func (s *Subscribers) List(ctx context.Context, page string) (subscriber.List, error) {
	l, err := s.open(ctx, page)
	return l.all, err
}

func (s *Subscribers) open(ctx context.Context, page string) (l openList, err error) {
	if err = s.copy.catchUp(ctx, s.bus); err == nil {
		l, err = s.copy.open(page, s.ring())
	}
	return l, doing("read the subscribers of "+page, err)
}

// Secret returns the secret of a page's list, and reports whether there is one. It asks nobody, and knows what List has read.
func (s *Subscribers) Secret(page string) (subscriber.Secret, bool) {
	l, err := s.copy.open(page, s.ring())
	return l.secret, err == nil && l.exists
}

// Decision returns the edits of a list. It is called again if another node was first.
type Decision func(subscriber.Secret, subscriber.List) (subscriber.Edits, error)

// Change stores the edits of a decision, and returns their number. After an error, only so many may be stored.
func (s *Subscribers) Change(ctx context.Context, page string, decide Decision) (stored int, _ error) {
	for {
		l, err := s.open(ctx, page)
		if err != nil {
			return stored, err
		}
		edits, err := decide(l.secret, l.all)
		if err != nil {
			return stored, err
		}
		n, err := s.put(ctx, page, l, edits)
		stored += n
		if !errors.Is(err, bus.ErrConflict) {
			return stored, doing("store the subscribers of "+page, err)
		}
	}
}

func (s *Subscribers) put(ctx context.Context, page string, l openList, edits subscriber.Edits) (stored int, _ error) {
	byPart := map[int]subscriber.Edits{}
	for _, e := range edits {
		byPart[e.ID.Part()] = append(byPart[e.ID.Part()], e)
	}
	for _, n := range slices.Sorted(maps.Keys(byPart)) {
		name := partName(page, n)
		data, err := sealPart(l.secret, name, l.parts[n].Value.With(byPart[n]))
		if err == nil {
			err = subscribersKind.at(s.bus, name).Put(ctx, data, l.parts[n].Seq)
		}
		if err != nil {
			return stored, err
		}
		stored += len(byPart[n])
	}
	return stored, nil
}

// grow is Change for a decision that adds addresses. It makes the list if there is none.
func (s *Subscribers) grow(ctx context.Context, page string, decide Decision) (int, error) {
	l, err := s.open(ctx, page)
	if err != nil {
		return 0, err
	}
	if s.copy.size() >= s.room {
		return 0, refusal.Newf(refusal.TooMany, "the lists of all status pages have their %d MiB: remove the subscribers of a former page", s.room>>20)
	}
	if !l.exists {
		if err := s.newSecret(ctx, page, 0); err != nil {
			return 0, err
		}
	}
	return s.Change(ctx, page, decide)
}

// Ask stores that somebody has entered an address into the form.
func (s *Subscribers) Ask(ctx context.Context, page string, a subscriber.Address, now time.Time) error {
	_, err := s.grow(ctx, page, func(secret subscriber.Secret, l subscriber.List) (subscriber.Edits, error) {
		return l.Ask(secret, a, now)
	})
	return err
}

// Add subscribes addresses, and returns how many of them are new. After an error some may be stored, and the same call adds the others.
func (s *Subscribers) Add(ctx context.Context, page string, all []subscriber.Address, now time.Time) (int, error) {
	return s.grow(ctx, page, func(secret subscriber.Secret, l subscriber.List) (subscriber.Edits, error) {
		return l.Add(secret, all, now)
	})
}

// Remove deletes an address, and reports whether the list had it.
func (s *Subscribers) Remove(ctx context.Context, page string, a subscriber.Address) (bool, error) {
	n, err := s.Change(ctx, page, func(secret subscriber.Secret, l subscriber.List) (subscriber.Edits, error) {
		return l.Remove(secret.ID(a)), nil
	})
	return n > 0, err
}

// Clear deletes all addresses of a page, even if they can't be decrypted. In that case the list gets a new secret, and old links stop working.
func (s *Subscribers) Clear(ctx context.Context, page string) error {
	l, err := s.open(ctx, page)
	keyIsLost := errors.Is(err, ErrListKey) && s.ring() != nil
	if !keyIsLost && (err != nil || !l.exists) {
		return err
	}
	for n := range subscriber.Parts { // A node would not notice a record that is deleted.
		if err := subscribersKind.at(s.bus, partName(page, n)).overwrite(ctx, nil); err != nil {
			return fmt.Errorf("delete the subscribers of %s: %w", page, err)
		}
	}
	if keyIsLost {
		return s.newSecret(ctx, page, l.secretSeq)
	}
	return nil
}

// Mailing returns the record that says how far the mails of a page have come.
func (s *Subscribers) Mailing(page string) Record[subscriber.Mailing] {
	return mailingKind.at(s.bus, page).about("how far the mails of the status page " + page + " have come")
}

// Listen calls changed whenever a node tries to change the list of a page. The stream may refuse that. It needs no majority.
func (s *Subscribers) Listen(page string, changed func()) (*bus.Subscription, error) {
	return subscribersKind.at(s.bus, page+".*").Listen(changed)
}
