package alert

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Share is how much of a stream alerts may have.
type Share struct{ Messages, Bytes int }

// DefaultShares leave the checks 15/16 of OUTAGES, and 3/4 of DELIVERIES and REMARKS. Many processes read the last event of each check at
// their start, so the number of events is bounded, too. The events of open alerts come on top: 135 MiB at most. Their
// deliveries count, but can't be removed: see the package comment.
var DefaultShares = map[string]Share{
	events.StreamOutages:    {Messages: 10_000, Bytes: 64 << 20},
	events.StreamDeliveries: {Messages: 40_000, Bytes: 16 << 20},
	events.StreamRemarks:    {Messages: 40_000, Bytes: 16 << 20},
}

// keepAtLeast is how long an outage stays after its end, and a reminder after it was sent: mailers may be at work on it.
const keepAtLeast = time.Hour

// Message is a message in a stream.
type Message struct {
	Stream string
	Seq    uint64
	Size   int
	Stored time.Time
}

// History has the messages about alerts, to find those that exceed their share. Add them in the order of their streams, events first.
type History struct {
	outages map[string]*story
}

// story is all about one outage.
type story struct {
	source    string
	open      bool
	all       []Message
	reminders []string             // ids of remarks, the oldest first
	about     map[string][]Message // by the id of a remark: the remark, and its deliveries
	first     map[string]string    // by recipient: the remark of the first delivery, if it has one
	last      map[string]string    // and that of the last
}

func (h *History) story(outage string, m Message) *story {
	if h.outages == nil {
		h.outages = map[string]*story{}
	}
	s := h.outages[outage]
	if s == nil {
		s = &story{about: map[string][]Message{}, first: map[string]string{}, last: map[string]string{}}
		h.outages[outage] = s
	}
	s.all = append(s.all, m)
	return s
}

// Event adds an event of an alert.
func (h *History) Event(o *events.Outage, m Message) {
	s := h.story(o.Outage, m)
	s.open = o.Event == events.Opened
	if o.Alert != nil && !o.Alert.Manual {
		s.source = o.ReportedBy
	}
}

// Remark adds a remark about an alert.
func (h *History) Remark(r *events.Remark, m Message) {
	s := h.story(r.Outage, m)
	if r.Kind == events.Reminded {
		s.reminders, s.about[r.ID] = append(s.reminders, r.ID), append(s.about[r.ID], m)
	}
}

// Delivery adds a delivery about an alert.
func (h *History) Delivery(d *events.Delivery, m Message) {
	s, to := h.story(d.Outage, m), strings.ToLower(d.Recipient)
	if _, ok := s.first[to]; !ok {
		s.first[to] = d.Remark
	}
	s.last[to], s.about[d.Remark] = d.Remark, append(s.about[d.Remark], m)
}

// part is what may be removed together.
type part struct {
	messages []Message
	newest   time.Time
	held     bool // an open outage needs it
}

// parts returns all of an outage that has ended. Of an open one it returns the reminders that no mailer needs: all but the first, the last,
// and each recipient's first and last. The rest, without its event, is one part that it holds.
func (s *story) parts() (all []part) {
	add := func(messages []Message) {
		p := part{messages: messages}
		for _, m := range messages {
			p.newest = moment.Later(p.newest, m.Stored)
		}
		all = append(all, p)
	}
	if !s.open {
		add(s.all)
		return all
	}
	needed := slices.AppendSeq(slices.Collect(maps.Values(s.first)), maps.Values(s.last))
	spare := map[Message]bool{s.all[0]: true}
	for i, id := range s.reminders {
		if i > 0 && i < len(s.reminders)-1 && !slices.Contains(needed, id) {
			add(s.about[id])
			for _, m := range s.about[id] {
				spare[m] = true
			}
		}
	}
	if rest := slices.DeleteFunc(slices.Clone(s.all), func(m Message) bool { return spare[m] }); len(rest) > 0 {
		all = append(all, part{messages: rest, held: true})
	}
	return all
}

// load is how much a source, or all of them, has in each stream.
type load map[string]Share

func (l load) add(p part, sign int) {
	for _, m := range p.messages {
		l[m.Stream] = Share{l[m.Stream].Messages + sign, l[m.Stream].Bytes + sign*m.Size}
	}
}

// fullness returns the greatest fraction of a share.
func (l load) fullness(shares map[string]Share) (most float64) {
	for stream, s := range shares {
		most = max(most, float64(l[stream].Messages)/float64(s.Messages), float64(l[stream].Bytes)/float64(s.Bytes))
	}
	return most
}

// Excess returns what to remove, in this order: the oldest of the source that has most, until the shares are kept. full has the sources that
// keep too much all the same, because it is too new or their open alerts hold it.
func (h *History) Excess(shares map[string]Share, now time.Time) (remove []Message, full []string) {
	total, loads, parts := load{}, map[string]load{}, map[string][]part{}
	for _, s := range h.outages {
		s.source = cmp.Or(s.source, people)
		if loads[s.source] == nil {
			loads[s.source] = load{}
		}
		for _, p := range s.parts() {
			if p.held {
				p.newest = now
			}
			total.add(p, 1)
			loads[s.source].add(p, 1)
			parts[s.source] = append(parts[s.source], p)
		}
	}
	for _, all := range parts {
		slices.SortFunc(all, func(a, b part) int {
			return cmp.Or(a.newest.Compare(b.newest), cmp.Compare(a.messages[0].Seq, b.messages[0].Seq))
		})
	}
	sources := slices.Sorted(maps.Keys(parts))
	for total.fullness(shares) > 1 {
		most := slices.MaxFunc(sources, func(a, b string) int { return cmp.Compare(loads[a].fullness(shares), loads[b].fullness(shares)) })
		p := parts[most][0]
		total.add(p, -1)
		if now.Sub(p.newest) < keepAtLeast { // It goes later, and the other sources don't pay for that.
			full = append(full, most)
		} else {
			remove = append(remove, p.messages...)
		}
		loads[most].add(p, -1)
		parts[most] = parts[most][1:]
	}
	slices.Sort(full)
	return remove, slices.Compact(full)
}
