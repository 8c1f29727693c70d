package events

import (
	"cmp"
	"fmt"
	"path"
	"strings"
	"time"
)

// MaxSilence is the longest duration of a silence. A check that should be quiet for longer is better removed from the configuration.
const MaxSilence = 90 * 24 * time.Hour

// clockSlack is how far the clock of a silence's author may be ahead. A silence that begins within that time counts as begun.
const clockSlack = 10 * time.Second

// Silence stops notifications about some checks for a while, from now on or, if it is planned, later. The checks still run. If one is
// still down when the silence ends, people are notified then.
type Silence struct {
	V       int       `json:"v"`
	ID      string    `json:"id"`      // one subject token
	Pattern string    `json:"pattern"` // see ValidatePattern and LabelPattern
	From    time.Time `json:"from"`
	Until   time.Time `json:"until"` // removing the silence early sets this to that moment
	Because string    `json:"because,omitempty"`
	By      string    `json:"by"` // the operator

	RemovedBy string `json:"removed_by,omitempty"` // the operator who removed it early
}

// ValidatePattern returns nil for "HOST/TEST", and for "HOST", which means all tests of the host. Both parts can be globs for path.Match:
// "www.*", "*/ssh". HOST can also be a group: "@web".
func ValidatePattern(s string) error {
	if s == "" || len(s) > maxGlob {
		return fmt.Errorf("pattern %q: want HOST/TEST, such as www.*/ssh, or HOST", Excerpt(s))
	}
	if err := validateText("pattern", s, maxGlob); err != nil {
		return err
	}
	host, test := splitPattern(s)
	if host == "" || test == "" || strings.ContainsAny(s, " \t\n") || strings.Contains(test, "/") {
		return fmt.Errorf("pattern %q: want HOST/TEST, such as www.*/ssh, or HOST", Excerpt(s))
	}
	if strings.HasPrefix(host, GroupPrefix) {
		if err := ValidateGroup(GroupOf(host)); err != nil {
			return fmt.Errorf("pattern %q: %w", Excerpt(s), err)
		}
	}
	for _, glob := range []string{host, test} {
		if _, err := path.Match(glob, ""); err != nil {
			return fmt.Errorf("pattern %q: %w", Excerpt(s), err)
		}
	}
	return nil
}

func splitPattern(s string) (host, test string) {
	host, test, ok := strings.Cut(s, "/")
	if !ok {
		test = "*"
	}
	return host, test
}

// MatchPattern reports whether a pattern matches a check. It ignores case in host names.
func MatchPattern(pattern string, c Check) bool {
	host, test := splitPattern(pattern)
	return anyHost([]string{host}, c.Host) && anyMatch([]string{test}, c.Test)
}

// Planned reports whether the silence begins later, and wasn't removed.
func (s *Silence) Planned(now time.Time) bool {
	return s.From.Sub(now) >= clockSlack && s.From.Before(s.Until)
}

// Active reports whether the silence has begun and not ended.
func (s *Silence) Active(now time.Time) bool {
	return !s.Planned(now) && now.Before(s.Until) && s.From.Before(s.Until)
}

// Subject returns the subject under which the silence is stored.
func (s *Silence) Subject() string { return SubjectSilences + s.ID }

// Validate returns an error if a field breaks the rules.
func (s *Silence) Validate() error {
	if err := validateWord("id", s.ID, MaxTestLen, true); err != nil {
		return err
	}
	if err := ValidatePattern(s.Pattern); err != nil {
		return err
	}
	if s.From.IsZero() || s.Until.Before(s.From) || s.Until.Sub(s.From) > MaxSilence {
		return fmt.Errorf("from %v until %v: want two moments, the earlier first, at most %v apart", s.From, s.Until, MaxSilence)
	}
	return cmp.Or(
		validateTime("from", s.From),
		validateTime("until", s.Until),
		validateText("because", s.Because, MaxBecause),
		validateText("by", s.By, maxShortText),
		validateText("removed_by", s.RemovedBy, maxShortText),
	)
}

func (s *Silence) tidy() {
	s.From, s.Until = stamp(s.From), stamp(s.Until)
	s.Because, s.By = CleanText(s.Because, MaxBecause), CleanText(s.By, maxShortText)
}

func (s *Silence) version() *int                 { return &s.V }
func (s *Silence) belongsOn(subject string) bool { return subject == s.Subject() }
