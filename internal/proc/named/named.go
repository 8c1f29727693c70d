// Package named puts secrets into the settings that name them as {{secret.NAME}}. That happens where a setting is used, because the secret
// may be in another source than the file, and may change without it.
package named

import (
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Secrets are those of a merged configuration, as one node can read them.
type Secrets struct {
	Catalog *events.Catalog
	Ring    *key.Ring // nil: there is no cluster key
	Config  string    // the node's own folder, for what the cluster can't carry without a key
}

// Error means that a node can't read a secret.
type Error struct {
	Name    string
	Missing bool // no source has it, so no other node can read it either
	err     error
}

func (e *Error) Error() string { return e.err.Error() }

// Remedy says what to do.
func (e *Error) Remedy() string {
	if e.Missing {
		return fmt.Sprintf("Write the secret to %s in one source, with mode 0640", confdir.SecretFile(e.Name))
	}
	return "Give all nodes the same cluster key (dmonitor keygen), or this node its own copy of " + confdir.SecretFile(e.Name)
}

// value returns one secret. The error is an Error.
func (s Secrets) value(name string) (events.SecretValue, error) {
	value, err := proc.OpenSecret(*s.Catalog, name, s.Ring, s.Config)
	if err == nil {
		return value, nil
	}
	if _, published := s.Catalog.Secrets[name]; !published {
		return value, &Error{name, true, fmt.Errorf("the secret %s is missing", name)}
	}
	return value, &Error{name, false, err}
}

// Text returns a text with its secrets.
func (s Secrets) Text(text string) (string, error) { return confdir.FillSecrets(text, s.value) }

// Channel returns the settings of a channel with their secrets.
func (s Secrets) Channel(written events.ChannelSettings) (events.ChannelSettings, error) {
	address, err := s.Text(written.URL)
	if err != nil {
		return events.ChannelSettings{}, err
	}
	filled := events.ChannelSettings{URL: address, Values: maps.Clone(written.Values)}
	for _, k := range slices.Sorted(maps.Keys(written.Values)) { // The error stays the same.
		if filled.Values[k], err = s.Text(written.Values[k]); err != nil {
			return events.ChannelSettings{}, err
		}
	}
	return filled, nil
}

// Heartbeat returns the address of the outgoing heartbeat in the cluster.yaml in force; empty if there is none. The error never has the
// address. It is an Error if a secret can't be read.
func (s Secrets) Heartbeat() (events.SecretValue, error) {
	c := s.Catalog.Cluster
	if c == nil || c.Heartbeat == "" {
		return events.SecretValue{}, nil
	}
	written, err := s.heartbeatAsWritten()
	if err != nil {
		return events.SecretValue{}, err
	}
	address, err := s.Text(written)
	if err != nil {
		return events.SecretValue{}, err
	}
	if err := setting.ValidateHeartbeat(address); err != nil {
		return events.SecretValue{}, err
	}
	return events.NewSecretValue(address), nil
}

// heartbeatAsWritten returns the value of heartbeat_url. If the cluster can't carry it, this node's own copy of the file counts.
func (s Secrets) heartbeatAsWritten() (string, error) {
	c := s.Catalog.Cluster
	if c.Heartbeat != events.HeartbeatSecret {
		return "{{secret." + c.Heartbeat + "}}", nil
	}
	text, why := s.openOwn(c.SealedHeartbeat, events.HeartbeatSecret, "address")
	if why == nil {
		return text, nil
	}
	own, _ := confdir.ReadCluster(os.DirFS(s.Config)) // The scheduler reports its problems.
	if address, ok := own.Values[events.HeartbeatSecret]; ok {
		return address.Reveal(), nil
	}
	return "", why
}

// openOwn decrypts a secret that stands in the cluster.yaml in force. What says what it is, for the error, which is an Error.
func (s Secrets) openOwn(sealed, name, what string) (string, error) {
	from := s.Catalog.Cluster.From
	if sealed == "" {
		return "", &Error{Name: name, err: fmt.Errorf("the %s stays on %s, because there is no cluster key", what, from)}
	}
	plain, err := s.Ring.Open(sealed, events.SecretContext(name))
	if err != nil {
		return "", &Error{Name: name, err: fmt.Errorf("%s has encrypted the %s with a cluster key that this node lacks", from, what)}
	}
	return string(plain), nil
}
