package alerts

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// acceptWait is how long the intake may take. Alertmanager waits at least 10 s for a reply.
const acceptWait = 8 * time.Second

// exchange is one request, and what is known about it so far.
type exchange struct {
	*http.Request
	format
	body    []byte // nil: it isn't read yet
	sender  sender // without a name: the key is unknown
	message inbound.Message
	tally   inbound.Tally
	lost    string // which labels have no place
	unclear string // why it may not have done what its sender meant
}

// Claims reports whether a request is meant for a Door.
func Claims(r *http.Request) bool { return formatOf(r) != nil }

// ServeHTTP receives alerts, and answers as the sender expects it of the vendor.
func (d *Door) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	x := &exchange{Request: r, format: formatOf(r)}
	no := d.identify(x)
	if _, isHeartbeat := x.format.(heartbeat); isHeartbeat {
		no = errNoHeartbeats
	}
	if no == nil {
		no = d.take(x)
	}
	heard := store.Request{Time: d.o.Now(), Node: d.o.Node, Reason: x.message.Lost}
	heard.From, _, _ = net.SplitHostPort(r.RemoteAddr)
	h := w.Header()
	code, answer := x.accepted(x.message)
	if no != nil {
		code, answer, heard.Reason = no.Reason.Status(), x.refused(no.Text), no.Text
		h.Set("Connection", "close") // Otherwise the server would wait for the rest of the body.
	}
	if code == http.StatusServiceUnavailable {
		h.Set("Retry-After", "1")
	}
	if no == nil {
		d.count(&x.sender.Inbound, x.tally)
	}
	d.hear(x.sender.Name, heard, no == nil)
	d.hearMeaning(x, heard, no == nil)
	d.metrics.requests.WithLabelValues(x.sender.Name, strconv.Itoa(code)).Inc()
	h.Set("Content-Type", "application/json")
	h.Set("Cache-Control", "no-store")
	h.Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(answer) // The client may have disconnected.
}

// identify finds the sender of a request.
func (d *Door) identify(x *exchange) (no *refusal.Error) {
	k := d.keys.Load()
	if k == nil {
		return refusal.New(refusal.Unavailable, "this node hasn't read the configuration yet")
	}
	if _, inBody := x.format.(*pagerDuty); inBody && len(k.byHash) > 0 {
		if x.body, no = readBody(x.Body, x.ContentLength, x.limit()); no != nil {
			return no
		}
	}
	key, err := x.key(x.Request, x.body)
	if err != nil {
		return refusal.New(refusal.Malformed, err.Error())
	}
	hash := beat.HashID(key)
	x.sender = k.byHash[hash]
	if x.sender.Name != "" {
		return nil
	}
	if name := k.owners[hash]; name != "" {
		d.hearFormerKey(name)
	}
	if k.deaf {
		return refusal.New(refusal.Unavailable, "this node doesn't know all keys now")
	}
	return refusal.New(x.unknownKey(), "no file in inbound.d has this key")
}

// take reads the request of a known sender, and returns when its reports are safe.
func (d *Door) take(x *exchange) *refusal.Error {
	s := x.sender
	defer s.unanswered.Add(-1)
	if s.unanswered.Add(1) > maxUnanswered || !s.alerts.Allow() {
		return overload
	}
	if no := x.read(); no != nil {
		return no
	}
	if x.message.Size() == 0 {
		return nil
	}
	if !s.alerts.AllowN(time.Now(), x.message.Size()-1) {
		return overload
	}
	ctx, stop := context.WithTimeout(x.Context(), acceptWait)
	defer stop()
	switch err := d.deliver(ctx, x); {
	case errors.Is(err, inbound.ErrAmbiguous):
		x.unclear = err.Error()
		return refusal.New(refusal.Malformed, err.Error())
	case errors.Is(err, alert.ErrUnsafe):
		return refusal.New(refusal.Unavailable, alert.ErrUnsafe.Error())
	case err != nil:
		return refusal.New(refusal.Unavailable, "this node can't keep the alert now: "+events.CleanText(err.Error(), events.MaxAlertLabel))
	}
	d.metrics.reports.WithLabelValues(s.Name).Add(float64(x.message.Size()))
	return nil
}

// deliver finds the alerts that a message means, and gives their reports to the intake.
func (d *Door) deliver(ctx context.Context, x *exchange) error {
	s := x.sender
	known, err := d.inquire(ctx, x)
	if err != nil {
		return err
	}
	reports, unaddressed := x.message.Addressed(s.Inbound, known)
	reports, x.tally = inbound.Treat(reports, &s.Inbound)
	if len(reports) == 0 {
		return unaddressed
	}
	for i := range reports {
		reports[i].Host = s.hosts()(reports[i].Host)
	}
	x.lost = x.message.LostLabels(s.Inbound)
	x.unclear = x.message.Unclear(reports, known)
	x.message.Elsewhere = x.message.Missed(reports, known)
	return cmp.Or(d.o.Intake.Accept(ctx, reports), unaddressed)
}

// inquire returns what the arbiters know about the alerts of a message. A firing goes on without an answer: it is at worst a double.
func (d *Door) inquire(ctx context.Context, x *exchange) (alert.Known, error) {
	q := x.message.Question(x.sender.Name)
	if len(q.Groups) == 0 {
		return alert.Known{}, nil
	}
	known, err := alert.Inquire(q, func(q alert.Question) (alert.Known, error) { return d.o.Intake.Ask(ctx, q) })
	if err != nil && x.message.Fires() {
		return alert.Known{Unsure: true}, nil
	}
	return known, err
}

// read fills in the message.
func (x *exchange) read() *refusal.Error {
	key, _ := x.key(x.Request, x.body) // It has worked before.
	from := io.Reader(x.Body)
	if x.body != nil {
		from = bytes.NewReader(x.body)
	}
	body, no := readBody(metered{from, x.sender.bytes}, x.ContentLength, x.limit())
	if no != nil {
		return no
	}
	if x.message, no = x.parse(x.Request, body); no != nil {
		return no
	}
	x.message.Mask(key)
	// These two repeat in every format. An alert that ends while it is silenced there is never resolved.
	x.message.Repeats = x.message.Repeats || strings.HasPrefix(x.UserAgent(), "Alertmanager/") || strings.HasPrefix(x.UserAgent(), "Grafana")
	return nil
}
