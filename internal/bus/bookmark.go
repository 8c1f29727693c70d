package bus

import (
	"context"
	"time"
)

// mostNews is how many new messages Follow returns. After a longer gap, the reader's own way to read the log may cost less.
const mostNews = 10_000

// countEvery is how often a patient reader counts the messages. For that the server loads the oldest part of the log from its disk.
const countEvery = 10 * time.Minute

// A Bookmark is how far a reader has read the messages that match a pattern. Set the exported fields, and pass it to Bus.Follow. A
// copy of a bookmark is independent of it.
type Bookmark struct {
	Stream, Pattern string
	// Patience is the least time between two whole readings that have no other reason than that old messages were removed.
	Patience time.Duration

	used    bool      // the log has been read before
	set     time.Time // when the log was last read whole; zero: the fields below mean nothing
	seq     uint64    // of the newest message that was read
	stored  time.Time // of that message; a log that was replaced may have another one with its sequence
	counted uint64    // the messages up to that one
	asked   time.Time // when the log last said how many it has
}

// Rewind makes the next Follow read the log whole.
func (m *Bookmark) Rewind() { m.set = time.Time{} }

// Follow returns the messages that were stored after a bookmark, and moves it. That costs two small requests at most, however long the log
// is, and needs no majority.
//
// If what the reader knows may differ from the log, Follow calls whole instead: the first two times, after a long gap, if the message
// at the bookmark is gone, and if the number of messages before it has changed. whole reads what the reader needs of the log, and
// returns the sequence and time of the newest message that it has seen.
func (b *Bus) Follow(ctx context.Context, m *Bookmark, whole func() (newest Entry, err error)) ([]Entry, error) {
	if !m.used { // Most commands read only once, and shall not wait for the count.
		m.used = true
		_, err := whole()
		return nil, err
	}
	now := time.Now()
	if !m.set.IsZero() && now.Sub(m.asked) < min(m.Patience, countEvery) {
		news, follows, err := b.after(ctx, m)
		if err != nil || follows {
			m.pass(news)
			return news, err
		}
		m.Rewind()
	}
	_, total, countErr := b.first(ctx, m.Stream, directReq{Next: m.Pattern, Seq: 1})
	m.asked = now
	if countErr == nil && !m.set.IsZero() && total <= m.counted+mostNews {
		if total == 0 && m.seq == 0 {
			return nil, nil
		}
		news, follows, err := b.after(ctx, m)
		if err != nil {
			return nil, err
		}
		if follows && m.explains(total, len(news), now) {
			m.pass(news)
			return news, nil
		}
	}
	m.Rewind()
	newest, err := whole()
	if err == nil && countErr == nil { // If the log has changed since the count, the next call finds that.
		m.set, m.seq, m.stored, m.counted = time.Now(), newest.Seq, newest.Time, total
	}
	return nil, err
}

// after returns the messages after a bookmark, and reports whether the log still has the message at the bookmark.
func (b *Bus) after(ctx context.Context, m *Bookmark) (news []Entry, follows bool, err error) {
	err = b.readOn(ctx, m.Stream, directReq{Next: m.Pattern, Seq: max(m.seq, 1)}, func(s stored) error {
		news = append(news, s.entry())
		return nil
	})
	switch {
	case err != nil:
		return nil, false, err
	case m.seq == 0:
		return news, true, nil
	case len(news) == 0:
		return nil, false, nil
	}
	return news[1:], news[0].Seq == m.seq && news[0].Time.Equal(m.stored), nil
}

// explains reports whether a log with so many messages has only grown by the new ones, as far as the reader cares.
func (m *Bookmark) explains(total uint64, news int, now time.Time) bool {
	expected := m.counted + uint64(news)
	patient := now.Sub(m.set) < m.Patience
	return total == expected || total < expected && patient
}

func (m *Bookmark) pass(news []Entry) {
	for _, e := range news {
		m.seq, m.stored = e.Seq, e.Time
		m.counted++
	}
}

func (m stored) entry() Entry { return Entry{m.subject, m.data, m.seq, m.time} }
