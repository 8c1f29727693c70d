package events

import (
	"cmp"
	"fmt"
	"strings"
)

// Limits of names. A host name is at most 253 bytes (RFC 1035, section 2.3.4, less the length bytes); a label, and so
// a node's name, at most 63.
const (
	MaxHostLen = 253
	MaxTestLen = 63
	MaxNodeLen = 63
)

// Check is one host and one test. The zero value is not valid.
type Check struct {
	Host string `json:"host"` // letters, digits, ".-:_"; see ValidateHost
	Test string `json:"test"` // see ValidateTest
}

// String returns the check as HOST/TEST: "www.example.com/ssh".
func (c Check) String() string { return c.Host + "/" + c.Test }

// Compare orders checks by host, then test. It is meant for slices.SortFunc.
func (c Check) Compare(o Check) int {
	return cmp.Or(strings.Compare(c.Host, o.Host), strings.Compare(c.Test, o.Test))
}

// The name of an alert's test ends with AlertMark and AlertDigits hexadecimal digits. A configured check may have such a name, too;
// its events have no Alert.
const (
	AlertMark   = "-alert-"
	AlertDigits = 12
)

// AlertID returns the digits that identify an alert, or "" if the name can't be that of an alert.
func (c Check) AlertID() string {
	at := len(c.Test) - AlertDigits
	if at < 0 || !strings.HasSuffix(c.Test[:at], AlertMark) || strings.Trim(c.Test[at:], "0123456789abcdef") != "" {
		return ""
	}
	return c.Test[at:]
}

// Validate returns nil if both names are safe in a subject, a path and an argument list.
func (c Check) Validate() error {
	if err := ValidateHost(c.Host); err != nil {
		return err
	}
	return ValidateTest(c.Test)
}

// ParseCheck parses the format of String, HOST/TEST.
func ParseCheck(s string) (Check, error) {
	host, test, ok := strings.Cut(s, "/")
	if !ok {
		return Check{}, fmt.Errorf("check %q: want HOST/TEST, such as www.example.com/ssh", Excerpt(s))
	}
	c := Check{Host: host, Test: test}
	if err := c.Validate(); err != nil {
		return Check{}, err
	}
	return c, nil
}

// SameHost reports whether two names mean the same host: case doesn't count. On the bus a check always has the spelling of the
// configuration.
func SameHost(a, b string) bool { return strings.EqualFold(a, b) }

// ValidateHost returns nil for a host name or address that is safe in a subject, a path and an argument list: letters, digits and
// ".-:_", no empty label, no leading "-", at most 253 bytes. Names can have capital letters; see SameHost.
func ValidateHost(s string) error {
	switch {
	case s == "":
		return fmt.Errorf("host name is empty")
	case len(s) > MaxHostLen:
		return fmt.Errorf("host name %q: %d bytes, at most %d are allowed", Excerpt(s), len(s), MaxHostLen)
	case s[0] == '-':
		return fmt.Errorf("host name %q: must not start with '-'", Excerpt(s))
	}
	for i := range len(s) {
		if !isHostByte(s[i]) {
			return fmt.Errorf("host name %q: %s is not allowed; use letters, digits and . - : _", Excerpt(s), quoteAt(s, i))
		}
	}
	if s[0] == '.' || s[len(s)-1] == '.' || strings.Contains(s, "..") {
		return fmt.Errorf("host name %q: empty label (a dot at the start, at the end, or two in a row)", Excerpt(s))
	}
	return nil
}

// ValidateTest returns nil for a valid name of a test: [a-z0-9][a-z0-9_-]{0,62}.
func ValidateTest(s string) error { return validateWord("test name", s, MaxTestLen, true) }

// ValidatePlugin returns nil for a valid name of a plugin, without "check_". The rule is that of a test's name.
func ValidatePlugin(s string) error { return validateWord("plugin name", s, MaxTestLen, true) }

// ValidateNode returns nil for a valid name of a node: [a-z0-9][a-z0-9-]{0,62}, which is one token of a subject.
func ValidateNode(s string) error { return validateWord("node name", s, MaxNodeLen, false) }

// ValidateSite returns nil for a valid name of a site. The rule is that of a node's name.
func ValidateSite(s string) error { return validateWord("site name", s, MaxNodeLen, false) }

func validateWord(what, s string, most int, underscore bool) error {
	switch {
	case s == "":
		return fmt.Errorf("%s is empty", what)
	case len(s) > most:
		return fmt.Errorf("%s %q: %d bytes, at most %d are allowed", what, Excerpt(s), len(s), most)
	case s[0] == '-' || s[0] == '_' && underscore:
		return fmt.Errorf("%s %q: must start with a lower-case letter or a digit", what, Excerpt(s))
	}
	allowed := "lower-case letters, digits and -"
	if underscore {
		allowed = "lower-case letters, digits and - _"
	}
	for i := range len(s) {
		b := s[i]
		ok := 'a' <= b && b <= 'z' || '0' <= b && b <= '9' || b == '-' || underscore && b == '_'
		if !ok {
			return fmt.Errorf("%s %q: %s is not allowed; use %s", what, Excerpt(s), quoteAt(s, i), allowed)
		}
	}
	return nil
}

func isHostByte(b byte) bool {
	return 'a' <= b && b <= 'z' || 'A' <= b && b <= 'Z' || '0' <= b && b <= '9' ||
		b == '.' || b == '-' || b == ':' || b == '_'
}

// quoteAt returns the whole character that begins at byte i of s, in quotes.
func quoteAt(s string, i int) string {
	for _, r := range s[i:] {
		return fmt.Sprintf("%q", r)
	}
	return ""
}
