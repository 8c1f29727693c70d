package mailer

import (
	"context"
	"fmt"
	"reflect"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
)

// callLogs has this node's copy of each recipient's calls. Without a majority the copy decides, because a phone must still ring.
type callLogs struct {
	m *Mailer

	mu  sync.Mutex
	all map[string]*callCopy // by recipient, in lower case
}

type callCopy struct {
	changing sync.Mutex // is held while the bus is asked

	log     phone.Log // written with both locks
	unsaved bool      // it has changes that the cluster lacks
	read    bool      // the cluster's log was read since the start
	asked   time.Time // when an attempt last asked Twilio about a call
}

// callLog is how one attempt uses a recipient's log.
type callLog struct {
	logs      *callLogs
	recipient string
	own       *callCopy
	patience  time.Duration
	alone     bool // the bus has failed; the attempt doesn't wait for it again until the copy is stored
}

// open returns a recipient's log. Whoever sends by turn doesn't wait long for the bus.
func (l *callLogs) open(recipient string, byTurn bool) *callLog {
	l.mu.Lock()
	defer l.mu.Unlock()
	name := strings.ToLower(recipient)
	if l.all[name] == nil {
		l.all[name] = &callCopy{}
	}
	log := &callLog{logs: l, recipient: recipient, own: l.all[name], patience: l.m.timing.call / 3}
	if byTurn {
		log.patience = l.m.timing.Courtesy
	}
	return log
}

// change changes the log. It may call edit several times; the last call counts.
func (l *callLog) change(ctx context.Context, edit func(phone.Log) phone.Log) {
	l.own.changing.Lock()
	defer l.own.changing.Unlock()
	l.alone = l.alone && l.own.unsaved // If somebody has stored the copy meanwhile, the bus is back.
	var next phone.Log
	if !l.alone {
		var err error
		if next, err = l.swap(ctx, edit); err != nil {
			l.alone = true
			l.logs.m.log.Debug().Err(err).Msgf("this node counts the calls to %s alone", l.recipient)
		}
	}
	if l.alone {
		next = edit(l.own.log)
	}
	l.logs.mu.Lock()
	defer l.logs.mu.Unlock()
	l.own.log, l.own.unsaved, l.own.read = next, l.alone && len(next.Calls) > 0, l.own.read || !l.alone
}

// mayAsk reports whether it is this attempt's turn to ask Twilio. In a storm many wait for the same call, and share the answer.
func (l *callLog) mayAsk(now time.Time) bool {
	l.logs.mu.Lock()
	defer l.logs.mu.Unlock()
	if now.Sub(l.own.asked) < l.logs.m.timing.due {
		return false
	}
	l.own.asked = now
	return true
}

func (l *callLog) swap(ctx context.Context, edit func(phone.Log) phone.Log) (phone.Log, error) {
	ctx, cancel := context.WithTimeout(ctx, l.patience)
	defer cancel()
	var next phone.Log
	err := store.Calls(l.logs.m.bus, l.recipient).Update(ctx, func(stored phone.Log) (phone.Log, bool, error) {
		next = stored
		if l.own.unsaved {
			next = next.Merge(l.own.log)
		}
		next = edit(next)
		bothEmpty := len(next.Calls)+len(stored.Calls) == 0
		return next, !bothEmpty && !reflect.DeepEqual(next, stored), nil
	})
	return next, err
}

// refresh reads the logs of a node that has just started, and stores the calls that it has placed without a majority.
func (l *callLogs) refresh(ctx context.Context) {
	for _, to := range l.m.recipients() {
		if channelOf(to) != phone.Channel {
			continue
		}
		log := l.open(to, true)
		l.mu.Lock()
		due := !log.own.read || log.own.unsaved
		l.mu.Unlock()
		if due {
			log.change(ctx, func(same phone.Log) phone.Log { return same })
			if log.alone {
				return
			}
		}
	}
}

// limitReached returns a problem while a recipient can't be called because of the limit.
func (l *callLogs) limitReached(recipient string, way route, now time.Time) (p events.Problem, found bool) {
	own, limit := l.open(recipient, false).own, channels.PerHour(channels.Settings(way.settings))
	l.mu.Lock()
	until := own.log.FullUntil(limit, false, now)
	l.mu.Unlock()
	end := until.UTC().Format("15:04 UTC")
	return problem.New(problem.CallLimitReached, events.Problem{
		Subject: recipient, Cause: problem.Facts(limit, end),
		Urgent: true,
		Text: fmt.Sprintf("%s can't be called until %s: the limit of %s in an hour is reached",
			recipient, end, events.Count(limit, "call")),
		Remedy: "The next steps or the fallback are notified instead. To allow more calls, raise per_hour in alert.d/" + recipient,
	}), !until.IsZero()
}
