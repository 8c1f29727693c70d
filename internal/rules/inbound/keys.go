package inbound

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The paths to which senders post.
const (
	WebhookPath   = "/alerts/" // + the key
	PagerDutyPath = "/v2/enqueue"
	OpsgeniePath  = "/v2/alerts"

	OpsgenieHeartbeatsPath = "/v2/heartbeats" // dmonitor only says what to use instead
)

// Sender is a file in inbound.d with its key.
type Sender struct {
	events.Inbound
	Key    events.SecretValue // empty if it stands in the file itself
	Hash   string             // beat.HashID of the key; empty with Err
	Err    error              // why it has no key
	SameAs string             // an older file with the same key, which gets the alerts
}

// Senders returns the files with their keys, by name.
func Senders(files map[string]events.Inbound, secret func(name string) (events.SecretValue, error)) (all []Sender) {
	oldest, owners := slices.Collect(maps.Values(files)), map[string]string{}
	slices.SortFunc(oldest, func(a, b events.Inbound) int {
		return cmp.Or(a.Edited.Compare(b.Edited), strings.Compare(a.Name, b.Name))
	})
	for _, in := range oldest { // A copy of a file must not take over the open alerts of its original.
		s := Sender{Inbound: in, Hash: in.KeyHash}
		if s.Hash == "" {
			s.Key, s.Err = keyOf(in, secret)
			if s.Err == nil {
				s.Hash = beat.HashID(s.Key.Reveal())
			}
		}
		s.SameAs = owners[s.Hash]
		if s.SameAs == "" && s.Err == nil {
			owners[s.Hash] = s.Name
		}
		all = append(all, s)
	}
	slices.SortFunc(all, func(a, b Sender) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// SecretName returns the secret that the key is, or is derived from; empty if the key stands in the file.
func (s Sender) SecretName() string {
	if s.KeyHash != "" {
		return ""
	}
	return cmp.Or(s.Secret, events.BeatSecret)
}

func keyOf(in events.Inbound, secret func(string) (events.SecretValue, error)) (none events.SecretValue, _ error) {
	value, err := secret(Sender{Inbound: in}.SecretName())
	switch {
	case err != nil:
		return none, err
	case in.Secret == "":
		if err := beat.ValidateSecret(value); err != nil {
			return none, err
		}
		// No host has a slash, so no job has this key. Senders' settings contain it, so it must never change.
		return events.NewSecretValue(beat.Key([]byte(value.Reveal()), "inbound.d/"+in.Name)), nil
	case beat.ValidateID(value.Reveal()) != nil || strings.Contains(value.Reveal(), "/"):
		return none, fmt.Errorf("the secret %s is no key: want 10 to 128 letters, digits, - and _", in.Secret)
	}
	return value, nil
}
