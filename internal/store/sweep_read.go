package store

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/rules/retention"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A sweeper reads one entry at a time. It wants only a few from the beginning of each log, and another copy than the leader's may lack
// the event that says that an outage is open.

const entryWait = 5 * time.Second

// entryRequest asks a stream's leader for one entry: the last one of a pattern, or the next one from a sequence on.
type entryRequest struct {
	Last string `json:"last_by_subj,omitempty"`
	Next string `json:"next_by_subj,omitempty"`
	Seq  uint64 `json:"seq,omitempty"`
}

// get returns an entry; a zero one if there is none.
func (s *Sweeper) get(ctx context.Context, l retention.Log, request entryRequest) (retention.Entry, error) {
	ctx, stop := context.WithTimeout(ctx, entryWait)
	defer stop()
	body, err := json.Marshal(request)
	if err != nil {
		return retention.Entry{}, err
	}
	var answer struct {
		Error   *jetstream.APIError `json:"error"`
		Message struct {
			Subject string    `json:"subject"`
			Seq     uint64    `json:"seq"`
			Data    []byte    `json:"data"`
			Time    time.Time `json:"time"`
		} `json:"message"`
	}
	msg, err := s.bus.JetStream().Conn().RequestWithContext(ctx, events.JetStreamAPI+"STREAM.MSG.GET."+l.Stream, body)
	if err == nil {
		err = json.Unmarshal(msg.Data, &answer)
	}
	if err == nil && answer.Error != nil {
		if answer.Error.ErrorCode == jetstream.JSErrCodeMessageNotFound {
			return retention.Entry{}, nil
		}
		err = answer.Error
	}
	if err != nil {
		return retention.Entry{}, fmt.Errorf("read stream %s: %w", l.Stream, err)
	}
	m := answer.Message
	return l.Entry(m.Seq, m.Time, m.Subject, m.Data), nil
}

// removal returns what goes from a log.
func (s *Sweeper) removal(ctx context.Context, l retention.Log, scan *retention.Scan) (retention.Removal, error) {
	for {
		if err := s.scan(ctx, l, scan); err != nil {
			return retention.Removal{}, err
		}
		courses, err := s.courses(ctx, l, scan)
		if err != nil {
			return retention.Removal{}, err
		}
		if !scan.Extend(courses) {
			return scan.Removal(courses), nil
		}
	}
}

// scan gives a scan all entries that it needs.
func (s *Sweeper) scan(ctx context.Context, l retention.Log, scan *retention.Scan) error {
	for next := scan.End(); ; {
		e, err := s.get(ctx, l, entryRequest{Next: l.Pattern, Seq: next})
		if err != nil || e.Seq == 0 || !scan.Add(e) {
			return err
		}
		next = e.Seq + 1
	}
}

// courses reads what has become of the outages and troubles that the scan of a log has found.
func (s *Sweeper) courses(ctx context.Context, scanned retention.Log, scan *retention.Scan) (map[string]retention.Course, error) {
	all := map[string]retention.Course{}
	ends := map[string]uint64{scanned.Stream: scan.End()} // of the old entries, by stream
	for _, story := range scan.Stories() {
		if _, known := all[story.Pattern]; known {
			continue
		}
		l := story.Log()
		last, err := s.get(ctx, l, entryRequest{Last: story.Pattern})
		if err == nil && ends[l.Stream] == 0 {
			ends[l.Stream], err = s.endOfOld(ctx, l, scan)
		}
		if err != nil {
			return nil, err
		}
		next, err := s.get(ctx, l, entryRequest{Next: story.Pattern, Seq: ends[l.Stream]})
		if err != nil {
			return nil, err
		}
		all[story.Pattern] = retention.Course{Last: last, Next: next}
	}
	return all, nil
}

// endOfOld returns the sequence after the last entry up to the cutoff of another log's scan. The server can search for a time, too, but
// an entry from 1970 misleads it.
func (s *Sweeper) endOfOld(ctx context.Context, l retention.Log, scan *retention.Scan) (uint64, error) {
	last, err := s.get(ctx, l, entryRequest{Last: l.Pattern})
	low, high := uint64(1), last.Seq+1
	for err == nil && low < high {
		middle := low + (high-low)/2
		var e retention.Entry
		e, err = s.nextDated(ctx, l, scan, middle, high)
		if e.Seq > 0 && !e.Stored.After(scan.Cutoff) {
			low = e.Seq + 1
		} else {
			high = middle
		}
	}
	return low, err
}

// nextDated returns the first entry with a believable time from one sequence up to before another; a zero one if there is none.
func (s *Sweeper) nextDated(ctx context.Context, l retention.Log, scan *retention.Scan, from, before uint64) (retention.Entry, error) {
	for {
		e, err := s.get(ctx, l, entryRequest{Next: l.Pattern, Seq: from})
		if err != nil || e.Seq == 0 || e.Seq >= before {
			return retention.Entry{}, err
		}
		if scan.Dated(e) {
			return e, nil
		}
		from = e.Seq + 1
	}
}
