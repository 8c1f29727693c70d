package store

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/retention"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A sweeper reads one entry at a time. It wants only a few from the beginning of each log, and another copy than the leader's may lack
// the event that says that an outage is open.

const entryWait = 5 * time.Second

// entryRequest asks a stream's leader for one entry: the last one of a pattern, or the next one from a sequence or a time on.
type entryRequest struct {
	Last  string    `json:"last_by_subj,omitempty"`
	Next  string    `json:"next_by_subj,omitempty"`
	Seq   uint64    `json:"seq,omitempty"`
	Start time.Time `json:"start_time,omitzero"`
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

// scan gives a scan all entries that it needs.
func (s *Sweeper) scan(ctx context.Context, l retention.Log, scan *retention.Scan) error {
	for next := uint64(1); ; {
		e, err := s.get(ctx, l, entryRequest{Next: l.Pattern, Seq: next})
		if err != nil || e.Seq == 0 || !scan.Add(e) {
			return err
		}
		next = e.Seq + 1
	}
}

// courses reads what has become of the outages and troubles that a scan has found.
func (s *Sweeper) courses(ctx context.Context, scan *retention.Scan) (map[string]retention.Course, error) {
	all := map[string]retention.Course{}
	for _, story := range scan.Stories() {
		if _, known := all[story.Pattern]; known {
			continue
		}
		last, err := s.get(ctx, story.Log(), entryRequest{Last: story.Pattern})
		if err != nil {
			return nil, err
		}
		next, err := s.get(ctx, story.Log(), entryRequest{Next: story.Pattern, Start: scan.Cutoff.Add(time.Nanosecond)})
		if err != nil {
			return nil, err
		}
		all[story.Pattern] = retention.Course{Last: last, Next: next}
	}
	return all, nil
}
