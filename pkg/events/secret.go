package events

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Limits of secrets.
const (
	MaxSecretLen  = 8 << 10 // bytes of a value; a private key is some 4 KiB
	MaxSecrets    = 4096    // files of one node
	MaxRunSecrets = 16      // secrets of one check
)

// BeatSecret is the secret that the addresses of heartbeat checks are derived from. No check may use it.
const BeatSecret = "ping"

// Secret is a file in secrets.d, as it is published.
type Secret struct {
	Name   string    `json:"name"`
	Sealed string    `json:"sealed,omitempty"` // its value, encrypted with the cluster key; empty: there is no key, and the value stays on its node
	Edited time.Time `json:"edited"`

	From   string   `json:"-"` // the node whose copy is in force: the newest one; set by Merge
	Differ []string `json:"-"` // the nodes whose copies are known to have another value, sorted; set by Merge
}

// SecretValue is the content of a file in secrets.d. Neither fmt nor JSON shows it.
type SecretValue struct{ text *string } // fmt prints a pointer in a field as an address, even where it doesn't call String.

// NewSecretValue hides a text.
func NewSecretValue(text string) SecretValue { return SecretValue{&text} }

// Reveal returns the text.
func (v SecretValue) Reveal() string {
	if v.text == nil {
		return ""
	}
	return *v.text
}

// String returns Masked.
func (SecretValue) String() string { return Masked }

// Masked stands for a secret in all that people read.
const Masked = "***"

// ValidateSecret returns nil for a valid name of a secret: [a-z0-9][a-z0-9._-]{0,62}.
func ValidateSecret(name string) error {
	if ValidateTest(strings.ReplaceAll(name, ".", "-")) != nil {
		return fmt.Errorf("secret name %q: want up to %d lower-case letters, digits and . - _, beginning with a letter or a digit", Excerpt(name), MaxTestLen)
	}
	return nil
}

// SecretVariable returns the variable in which a plugin finds a secret.
func SecretVariable(name string) string {
	return "DMONITOR_SECRET_" + strings.ToUpper(strings.ReplaceAll(strings.ReplaceAll(name, "-", "_"), ".", "_"))
}

// SecretContext returns what a secret is encrypted for. No recipient has such an address, so neither can stand for the other.
func SecretContext(name string) string { return "secrets.d " + name }

func validateSecrets(all []Secret) error {
	if len(all) > MaxSecrets {
		return fmt.Errorf("secrets: %d of them, at most %d are allowed", len(all), MaxSecrets)
	}
	for _, s := range all {
		if err := cmp.Or(ValidateSecret(s.Name), validateText("sealed", s.Sealed, maxSealed), validateTime("edited", s.Edited)); err != nil {
			return fmt.Errorf("secrets: %w", err)
		}
	}
	return nil
}

// mergeSecrets returns the newest copy of each secret; nil if there are none.
func mergeSecrets(sorted []Contribution) (all map[string]Secret) {
	for i := range sorted {
		for _, s := range sorted[i].Secrets {
			s.From, s.Edited = sorted[i].Node, editTime(s.Edited, sorted[i].Time)
			if old, ok := all[s.Name]; ok && !s.Edited.After(old.Edited) {
				continue
			}
			if all == nil {
				all = map[string]Secret{}
			}
			all[s.Name] = s
		}
	}
	for i := range sorted {
		for _, s := range sorted[i].Secrets {
			if used := all[s.Name]; sealedDiffer(used.Sealed, s.Sealed) && !slices.Contains(used.Differ, sorted[i].Node) {
				used.Differ = append(used.Differ, sorted[i].Node)
				all[s.Name] = used
			}
		}
	}
	return all
}

// sealedDiffer reports whether two encrypted texts surely have different values. One key always gives the same text for the same value,
// and is named before the last dot. Texts of different keys can't be compared.
func sealedDiffer(a, b string) bool {
	return a != b && a[:strings.LastIndexByte(a, '.')+1] == b[:strings.LastIndexByte(b, '.')+1]
}
