package events

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// RecordBundle is the kind of Bundle.
const RecordBundle RecordKind = "bundle"

// MaxBundled is how many outages a bundle may have.
const MaxBundled = 1000

// Bundle lists the outages that one link or button of a notification acknowledges. A button has room for one id only, so it names
// the bundle. The name is a hash of the outages, so a bundle never changes.
type Bundle struct {
	V       int       `json:"v"`
	Outages []Bundled `json:"outages"`
}

// Bundled is one outage of a bundle.
type Bundled struct {
	Outage string `json:"outage"`
	Check
}

// Name returns the name of the bundle's record. It has the form of an outage's id, and doesn't depend on the order of the outages.
func (b *Bundle) Name() string {
	ids := make([]string, 0, len(b.Outages))
	for _, o := range b.Outages {
		ids = append(ids, o.Outage)
	}
	slices.Sort(ids)
	sum := sha256.Sum256([]byte("bundle\n" + strings.Join(ids, "\n")))
	return hex.EncodeToString(sum[:8])
}

// Subject returns the subject under which the record is stored.
func (b *Bundle) Subject() string { return RecordSubject(RecordBundle, b.Name()) }

// Validate returns an error if a field breaks the rules.
func (b *Bundle) Validate() error {
	if len(b.Outages) == 0 {
		return errors.New("outages are missing")
	}
	if len(b.Outages) > MaxBundled {
		return fmt.Errorf("outages: %d, at most %d are allowed", len(b.Outages), MaxBundled)
	}
	for _, o := range b.Outages {
		if err := cmp.Or(validateID("outage", o.Outage), o.Validate()); err != nil {
			return err
		}
	}
	return nil
}

func (b *Bundle) tidy()                         {}
func (b *Bundle) version() *int                 { return &b.V }
func (b *Bundle) belongsOn(subject string) bool { return subject == b.Subject() }
