package store

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// heardFile has what a node has heard of each sender of alerts, in the data folder.
const heardFile = "senders.json"

// Request is a request of a sender of alerts.
type Request struct {
	Time   time.Time `json:"time"`
	Node   string    `json:"node"`             // that got it
	From   string    `json:"from,omitempty"`   // the address of the sender, or of a proxy
	Reason string    `json:"reason,omitempty"` // why it was refused, or a part of it
}

// Later returns the later of two requests.
func (r Request) Later(o Request) Request {
	if o.Time.After(r.Time) {
		return o
	}
	return r
}

// Heard is what a node has heard of one sender.
type Heard struct {
	LastRequests
	Routing Routing  `json:"routing,omitzero"`
	Keys    []string `json:"keys,omitempty"` // hashes of its key and of former ones, the latest first; not in a Reception

	Former inbound.FormerUse `json:"former,omitzero"` // not in a Reception
}

// LastRequests has the last request of a sender for each outcome.
type LastRequests struct {
	Accepted Request `json:"last_accepted,omitzero"`
	Refused  Request `json:"last_refused,omitzero"`
	Ignored  Request `json:"last_ignored,omitzero"` // the last one with fields that mean nothing here; the reason names them
	Unclear  Request `json:"unclear,omitzero"`      // one that may not have ended the alert that it meant

	Elsewhere Request `json:"last_without_effect,omitzero"` // the last one about an id that is open only on other hosts; the reason names them
}

// Reception is a node's answer about the senders of alerts.
type Reception struct {
	Node     string           `json:"node"`
	Entrance beat.Entrance    `json:"entrance"`
	Senders  map[string]Heard `json:"senders,omitempty"`
	Stranger Request          `json:"stranger,omitzero"` // the last request with an unknown key
}

// AskReceptions returns the answers of the nodes that are up.
func AskReceptions(ctx context.Context, b *bus.Bus) (all []Reception) {
	for data := range b.AskAll(ctx, events.SubjectInboundAsk, nil) {
		var r Reception
		if json.Unmarshal(data, &r) == nil {
			all = append(all, r)
		}
	}
	return all
}

// LastAccepted returns by sender when any node that is up has last accepted a request. It lacks the senders that never reported.
func LastAccepted(ctx context.Context, b *bus.Bus) map[string]time.Time {
	last := map[string]time.Time{}
	for _, r := range AskReceptions(ctx, b) {
		for name, h := range r.Senders {
			if h.Accepted.Time.After(last[name]) {
				last[name] = h.Accepted.Time
			}
		}
	}
	return last
}

// ServeReception answers AskReceptions.
func ServeReception(b *bus.Bus, answer func() Reception) (*bus.Subscription, error) {
	return b.Handle(events.SubjectInboundAsk, func(_ []byte, reply func([]byte) error) error {
		data, err := json.Marshal(answer())
		if err != nil || reply == nil {
			return err
		}
		return reply(data)
	})
}

// LoadHeard returns what SaveHeard has stored in a data folder.
func LoadHeard(dir string) (all map[string]Heard, _ error) {
	data, err := os.ReadFile(filepath.Join(dir, heardFile)) //nolint:gosec // our own folder
	if errors.Is(err, os.ErrNotExist) {
		return all, nil
	}
	if err == nil {
		err = json.Unmarshal(data, &all)
	}
	return all, err
}

// SaveHeard stores what a node has heard, by sender.
func SaveHeard(dir string, all map[string]Heard) error {
	data, err := json.Marshal(all)
	if err != nil {
		return err
	}
	return folder.Replace(filepath.Join(dir, heardFile), data)
}
