package outbox

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mail is a message that has arrived, by mail or through a channel.
type mail struct {
	Send
	at time.Time
	by string
}

// arrive puts a message into its inbox, and returns the reply.
func (w *world) arrive(m Send, by string) string {
	w.inbox = append(w.inbox, mail{m, w.now, by})
	return fmt.Sprint("message ", len(w.inbox))
}

func (w *world) mails(to string) []mail {
	return slices.DeleteFunc(slices.Clone(w.inbox), func(m mail) bool { return m.Items[0].Recipient != to })
}

func (w *world) lastMail() mail {
	w.t.Helper()
	if len(w.inbox) == 0 {
		w.t.Fatal("nobody has got anything")
	}
	return w.inbox[len(w.inbox)-1]
}

// letter returns the message as its recipient gets it.
func (m mail) letter() events.Notification {
	return letter.Notify(m.Items, letter.Options{Now: m.at}, m.Previous)
}

// says returns what the message says, such as "DOWN www/ssh, UP db/ssh".
func (m mail) says() string {
	var all []string
	for i, item := range m.Items {
		o := &item.Outage
		if i > 0 && o.Outage != "" && o.Outage == m.Items[i-1].Outage.Outage {
			continue // The beginning has said that it is over.
		}
		word := map[events.Event]string{events.Opened: "DOWN", events.Closed: "UP", events.Removed: "REMOVED"}[o.Event]
		about := o.Check.String()
		switch {
		case item.Bulletin != nil:
			word, about = "BULLETIN", item.Bulletin.Key
		case item.Trouble != nil:
			word, about = strings.ToUpper(string(item.Trouble.Event)), item.Trouble.Node
		case item.Remark != nil && item.Remark.Kind != events.Reminded:
			word = strings.ToUpper(string(item.Remark.Kind))
		case !item.Closed.IsZero() || i+1 < len(m.Items) && m.Items[i+1].Outage.Outage == o.Outage:
			word = "WAS DOWN"
		case item.Remark != nil:
			word = "STILL DOWN"
		}
		if item.Acknowledged != nil && word != "ACKNOWLEDGED" {
			about += " (acknowledged)"
		}
		if item.Correction {
			about += " (correction)"
		}
		all = append(all, word+" "+about)
	}
	return strings.Join(all, ", ")
}

// want compares all that somebody has got. A line may begin with the time since noon, such as "1m5s DOWN www/ssh".
func (w *world) want(to string, lines ...string) {
	w.t.Helper()
	var got []string
	mails := w.mails(to)
	same := len(mails) == len(lines)
	for i, m := range mails {
		got = append(got, fmt.Sprint(m.at.Sub(noon).Truncate(second), " ", m.says()))
		same = same && (lines[i] == got[i] || lines[i] == m.says())
	}
	if !same {
		w.t.Errorf("after %v, %s has got\n\t%s\nwant\n\t%s", w.now.Sub(noon), to, strings.Join(got, "\n\t"), strings.Join(lines, "\n\t"))
	}
}

// wantEach checks that the messages to somebody say each of these words exactly once about each check, and returns their number.
func (w *world) wantEach(to string, names []string, words ...string) int {
	w.t.Helper()
	count, mails := map[string]int{}, w.mails(to)
	for _, m := range mails {
		for line := range strings.SplitSeq(m.says(), ", ") {
			count[line]++
		}
	}
	for _, name := range names {
		for _, word := range words {
			if n := count[word+" "+name]; n != 1 {
				w.t.Fatalf("%s has got %s %s %d times, in %d messages", to, word, name, n, len(mails))
			}
		}
	}
	if len(count) != len(names)*len(words) {
		w.t.Errorf("%s has got %d different lines, want %d", to, len(count), len(names)*len(words))
	}
	return len(mails)
}

// incidents returns the keys that are open at the incident manager.
func (w *world) incidents() []string {
	open := map[string]bool{}
	for _, m := range w.mails(pager) {
		for _, s := range m.letter().Subjects {
			if open[s.Incident] = true; s.Ends {
				delete(open, s.Incident)
			}
			for _, key := range s.Closes {
				delete(open, key)
			}
		}
	}
	return slices.Sorted(maps.Keys(open))
}

// wantSettled checks that the bus and the mailers have nothing left to do.
func (w *world) wantSettled() {
	w.t.Helper()
	if len(w.queue)+len(w.records)+len(w.handed) > 0 {
		w.t.Errorf("%d notices are queued, %d wait, and %d events are not answered", len(w.queue), len(w.records), len(w.handed))
	}
	for _, n := range w.nodes {
		if n.runs() && !n.Idle() {
			w.t.Errorf("%s isn't idle", n.Node)
		}
	}
}

func (w *world) expect(ok bool, format string, args ...any) {
	w.t.Helper()
	if !ok {
		w.t.Errorf(format, args...)
	}
}
