package expiry

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	day = 24 * time.Hour
	// Ahead is how long before its end people are warned of a credential.
	Ahead = 30 * day
	// lastCall is when the warning is news a second time.
	lastCall = 7 * day
	// shortLife is the life of a credential that was made for one task.
	shortLife = day
)

// Form is what a credential is used for.
type Form string

// The forms.
const (
	File          Form = "file"           // a credentials file, for the bus
	OperatorToken Form = "operator token" // a token that needs no file in people.d
	PersonToken   Form = "person token"
)

// Credential describes a token or a credentials file. It has nothing secret.
type Credential struct {
	Form    Form                  `json:"form"`
	Kind    events.CredentialKind `json:"kind"` // a token's is that of an operator
	Name    string                `json:"name"`
	Site    string                `json:"site,omitempty"`
	KeyID   string                `json:"key"`
	Issued  time.Time             `json:"issued"`
	Expires time.Time             `json:"expires,omitzero"` // zero: never

	Personal bool `json:"personal,omitempty"` // a credentials file that was made for a file in people.d
}

func (c Credential) isToken() bool { return c.Form != File }

// Holder names whoever has the credential. All credentials of a holder can replace each other.
func (c Credential) Holder() string {
	if c.isToken() {
		return "token " + c.Name
	}
	return string(c.Kind) + " " + c.Name
}

func (c Credential) sameAs(other Credential) bool {
	return c.Holder() == other.Holder() && c.Expires.Equal(other.Expires)
}

// outlasts reports whether c can replace old.
func (c Credential) outlasts(old Credential) bool {
	if c.Holder() != old.Holder() || old.Expires.IsZero() {
		return false
	}
	return c.Expires.IsZero() || c.Expires.After(old.Expires)
}

// needsWarning reports whether people will be warned before the credential ends.
func (c Credential) needsWarning() bool {
	return !c.Expires.IsZero() && c.Expires.Sub(c.Issued) > shortLife
}

// Expired reports whether the credential has ended.
func (c Credential) Expired(now time.Time) bool { return !c.Expires.IsZero() && !now.Before(c.Expires) }

// Text says when the credential ends, or has ended: "the token of deploy expires in 12 days, on 2027-01-11".
func (c Credential) Text(now time.Time) string {
	what := "the token of " + c.Name
	if !c.isToken() {
		what = fmt.Sprintf("the credentials file of the %s %s", c.Kind, c.Name)
	}
	if c.Expired(now) {
		return fmt.Sprintf("%s has expired, on %s", what, c.Expires.UTC().Format("2006-01-02 at 15:04 UTC"))
	}
	return fmt.Sprintf("%s expires in %s, on %s", what, timeLeft(c.Expires.Sub(now)), c.Expires.UTC().Format(time.DateOnly))
}

func timeLeft(d time.Duration) string {
	if d < 2*day {
		return events.Count(max(1, int(d/time.Hour)), "hour")
	}
	return events.Count(int(d/day), "day")
}

// Remedy says how to get a new credential.
func (c Credential) Remedy() string {
	command := "dmonitor creds token " + c.Name
	switch c.Form {
	case OperatorToken:
		command += " --operator"
	case File:
		command = fmt.Sprintf("dmonitor creds %s %s -o FILE", c.Kind, c.Name)
	case PersonToken:
	}
	if c.Site != "" {
		command += " --site " + c.Site
	}
	command += " --expires " + flagValue(c.Expires.Sub(c.Issued))
	if c.Kind == events.CredentialProber { // Its connection goes on using the old file.
		return "replace it with a new one from a node, and restart the prober: " + command
	}
	return "replace it with a new one from a node: " + command
}

// flagValue returns the life of a credential as --expires takes it.
func flagValue(life time.Duration) string {
	life = max(life.Round(time.Minute), time.Minute)
	switch {
	case life%day == 0:
		return fmt.Sprintf("%dd", life/day)
	case life%time.Hour == 0:
		return fmt.Sprintf("%dh", life/time.Hour)
	default:
		return fmt.Sprintf("%dm", life/time.Minute)
	}
}

// Reply returns the warning for whoever uses the credential; empty if its end is far away, or if it was made for one task.
func (c Credential) Reply(now time.Time) string {
	if !c.needsWarning() || c.Expires.Sub(now) > Ahead {
		return ""
	}
	return c.Text(now) + "; " + c.Remedy()
}

// Present is what decides whether a credential is still accepted.
type Present struct {
	Now     time.Time
	Catalog *events.Catalog // nil: it isn't known
	Keys    []string        // the fingerprints of the cluster keys
}

// accepts reports whether nothing but its date ends a credential. Otherwise nobody has to be warned of that date.
func (p Present) accepts(c Credential) bool {
	if !slices.Contains(p.Keys, c.KeyID) {
		return false
	}
	if p.Catalog == nil {
		return true
	}
	if _, revoked := p.Catalog.Revoked(c.Kind, c.Name, c.Issued); revoked {
		return false
	}
	_, hasFile := p.Catalog.Logins.Person(c.Name)
	needsFile := c.Form == PersonToken || c.Personal
	return hasFile || !needsFile
}

// byEnd sorts credentials by their end, the soonest first.
func byEnd(a, b Credential) int {
	if a.Expires.IsZero() != b.Expires.IsZero() {
		return b.Expires.Compare(a.Expires) // The zero time means never.
	}
	return cmp.Or(a.Expires.Compare(b.Expires), cmp.Compare(a.Holder(), b.Holder()))
}
