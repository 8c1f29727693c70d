package source

import (
	"slices"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Secrets encrypts the settings of channels and the files in secrets.d before they are published. Without a cluster key they are never published: then the recipient
// names this node as their holder.
type Secrets struct {
	Node string
	Key  key.Source // nil: there is no key
}

// Ring returns the cluster key, nil if there is none.
func (s Secrets) Ring() *key.Ring {
	if s.Key == nil {
		return nil
	}
	return s.Key()
}

// KeyID returns the fingerprint of the key in use, "" if there is none.
func (s Secrets) KeyID() string { return store.KeyID(s.Ring()) }

// openOutdated decrypts a text if another key than that in use has encrypted it. It returns nil if that key isn't
// accepted any more: then dmonitor status says who can't be notified.
func (s Secrets) openOutdated(sealed, context string) []byte {
	if sealed == "" || key.SealedBy(sealed) == s.KeyID() {
		return nil
	}
	plain, err := s.Ring().Open(sealed, context)
	if err != nil {
		return nil
	}
	return plain
}

// seal returns the recipients as they are published. A recipient whose file is bad now still has the settings that the bus has; they are
// encrypted again if the cluster key has changed.
func (s Secrets) seal(recipients []events.Recipient, settings map[string]events.ChannelSettings) ([]events.Recipient, error) {
	ring, out := s.Ring(), slices.Clone(recipients)
	for i := range out {
		r := &out[i]
		var plain []byte
		if own, ok := settings[r.Address]; ok {
			plain = own.Reveal()
		} else {
			plain = s.openOutdated(r.Sealed, r.Address)
		}
		switch {
		case plain == nil:
		case ring == nil:
			r.Sealed, r.Holder = "", s.Node
		default:
			sealed, err := ring.Seal(plain, r.Address)
			if err != nil {
				return nil, err
			}
			r.Sealed, r.Holder = sealed, ""
		}
	}
	return out, nil
}

// sealFiles does the same for the files in secrets.d. Without a cluster key only their names are published.
func (s Secrets) sealFiles(files []events.Secret, values map[string]events.SecretValue) (out []events.Secret, err error) {
	ring, out := s.Ring(), slices.Clone(files)
	for i := range out {
		file, context := &out[i], events.SecretContext(out[i].Name)
		plain := []byte(values[file.Name].Reveal())
		if len(plain) == 0 {
			plain = s.openOutdated(file.Sealed, context)
		}
		switch {
		case plain == nil:
		case ring == nil:
			file.Sealed = ""
		default:
			if file.Sealed, err = ring.Seal(plain, context); err != nil {
				return nil, err
			}
		}
	}
	return out, nil
}

// Renewed returns the encrypted settings and secrets that another key than that in use has encrypted, and what replaces them.
func (s Secrets) Renewed(recipients []events.Recipient, files ...events.Secret) map[string]string {
	texts := map[string]string{}
	renew := func(old, context string) {
		plain := s.openOutdated(old, context)
		if plain == nil {
			return
		}
		if sealed, err := s.Ring().Seal(plain, context); err == nil {
			texts[old] = sealed
		}
	}
	for _, r := range recipients {
		renew(r.Sealed, r.Address)
	}
	for _, f := range files {
		renew(f.Sealed, events.SecretContext(f.Name))
	}
	return texts
}
