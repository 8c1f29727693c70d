package retention

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
)

// An Entry is a message in a log.
type Entry struct {
	Seq    uint64
	Stored time.Time // by the clock of the log's leader
	Size   int
	About
}

// A Scan finds the old entries at the beginning of a log, and decides which of them go.
type Scan struct {
	Now     time.Time
	Counted time.Time
	Cutoff  time.Time // see Log.Cutoff
	Excess  int64     // see Log.Excess
	Spared  uint64    // the entries from this sequence on don't make room; 0: all may. See Spared.

	old     []Entry
	undated []Entry // have no believable time, so they are as old as the next entry that has one
	size    int64   // of old
	further int64   // how many bytes beyond Excess the scan takes, because some entries stay
}

// Add takes the next entry, from the oldest on. It reports whether the scan needs more.
func (s *Scan) Add(e Entry) (more bool) {
	spared := s.Spared > 0 && e.Seq >= s.Spared
	switch {
	case s.wantsRoom() && !spared:
		if s.Dated(e) {
			s.Cutoff = moment.Later(s.Cutoff, e.Stored)
		}
	case !s.Dated(e):
		s.undated = append(s.undated, e)
		return true
	case e.Stored.After(s.Cutoff):
		return false
	}
	for _, old := range append(s.undated, e) {
		s.old = append(s.old, old)
		s.size += int64(old.Size)
	}
	s.undated = nil
	return true
}

func (s *Scan) wantsRoom() bool { return s.size < s.Excess+s.further }

// Dated reports whether an entry's time can be believed.
func (s *Scan) Dated(e Entry) bool { return believable(e.Stored, s.Now) }

// End returns the sequence after the old entries.
func (s *Scan) End() uint64 {
	if len(s.old) == 0 {
		return 1
	}
	return s.old[len(s.old)-1].Seq + 1
}

// Extend reports whether too much stays in a full log. Then Add the entries from End on, and read the courses again.
func (s *Scan) Extend(courses map[string]Course) bool {
	missing, stays := s.Excess, s.staying(courses)
	for _, e := range s.old {
		if !stays[e.Seq] {
			missing -= int64(e.Size)
		}
	}
	if exhausted := s.wantsRoom(); exhausted || missing <= 0 {
		return false
	}
	leastStep := s.Excess / 8 // Each step costs the courses, and the next thousand entries may stay, too.
	s.further = s.size - s.Excess + max(missing, leastStep)
	s.undated = nil
	return true
}

// Stories returns the outages and troubles to which the old entries belong, each once.
func (s *Scan) Stories() (all []Story) {
	seen := map[Story]bool{{}: true}
	for _, e := range s.old {
		if !seen[e.Story] {
			seen[e.Story] = true
			all = append(all, e.Story)
		}
	}
	return all
}

// Course has two events among those of a Story.Pattern. One that doesn't exist is zero.
type Course struct {
	Last Entry
	Next Entry // the first one that isn't old by the scan's Cutoff
}

// lasts reports whether a story is open, or has ended after the cutoff.
func (s *Scan) lasts(story Story, c Course) bool {
	if c.Next.Story == story {
		return true
	}
	endedLongAgo := c.Last.Ends && s.Dated(c.Last) && !c.Last.Stored.After(s.Cutoff)
	return c.Last.Story == story && !endedLongAgo
}

// Removal is what goes from a log. Remove it in this order, so that an outage never has a beginning without its end.
type Removal struct {
	Before uint64   // all entries before this sequence; 0: none
	Single []uint64 // then these
	Count  int      // of both
}

// Removal returns what goes. courses has the Pattern of each of Stories.
func (s *Scan) Removal(courses map[string]Course) (r Removal) {
	stays := s.staying(courses)
	for i, e := range s.old {
		if stays[e.Seq] {
			continue
		}
		if noneStaysBefore := r.Count == i; noneStaysBefore {
			r.Before = e.Seq + 1
		} else {
			r.Single = append(r.Single, e.Seq)
		}
		r.Count++
	}
	return r
}

// staying returns the sequences of the old entries that stay.
func (s *Scan) staying(courses map[string]Course) map[uint64]bool {
	inForce := map[string]bool{}
	first, last := map[string]uint64{}, map[string]uint64{}
	for _, e := range s.old {
		if e.Until.After(s.Counted) { // All versions stay then: without the one that has removed it, the silence would be back.
			inForce[e.Silence] = true
		}
		if first[e.Series] == 0 {
			first[e.Series] = e.Seq
		}
		last[e.Series] = e.Seq
	}
	stays := map[uint64]bool{}
	for _, e := range s.old {
		repeats := e.Series != "" && e.Seq != first[e.Series] && e.Seq != last[e.Series]
		switch {
		case e.Silence != "":
			stays[e.Seq] = inForce[e.Silence]
		case e.Story != Story{} && !repeats:
			stays[e.Seq] = s.lasts(e.Story, courses[e.Story.Pattern])
		}
	}
	return stays
}
