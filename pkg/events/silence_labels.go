package events

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"
)

// LabelPattern selects alerts by their labels. A silence has it as its Pattern, in the form "db*/*{team=db,severity=warning|info}".
//
// To ValidatePattern that is an ordinary pattern for tests whose names end in a brace, and there are none. So a reader that knows no
// labels takes it for a silence of nothing, and a node that removes the silence writes the labels back unchanged.
type LabelPattern struct {
	Pattern string // HOST/TEST or HOST, as for ValidatePattern
	Labels  []LabelMatch
	Hosts   []string // hosts, patterns and groups, of which one must match, too; empty: no further limit
}

const (
	// hostsLabel stands for Hosts among the labels.
	hostsLabel = "@hosts"
	// The characters that are written as %XX.
	specialInValue = " /,=|{}%"
	specialInName  = specialInValue + `@*?[]\`
)

// String returns the pattern of the silence.
func (p LabelPattern) String() string {
	var parts []string
	add := func(name string, values []string) {
		escaped := make([]string, len(values))
		for i, v := range values {
			escaped[i] = escapeLabel(v, specialInValue)
		}
		parts = append(parts, name+"="+strings.Join(escaped, "|"))
	}
	for _, m := range p.Labels {
		add(escapeLabel(m.Name, specialInName), m.Patterns)
	}
	if len(p.Hosts) > 0 {
		add(hostsLabel, p.Hosts)
	}
	host, test := splitPattern(p.Pattern)
	return host + "/" + test + "{" + strings.Join(parts, ",") + "}"
}

func escapeLabel(s, special string) string {
	var b strings.Builder
	for _, c := range []byte(s) {
		if strings.IndexByte(special, c) >= 0 {
			fmt.Fprintf(&b, "%%%02X", c)
		} else {
			b.WriteByte(c)
		}
	}
	return b.String()
}

// HasLabels reports whether a pattern is meant as a LabelPattern. No host and no test has a brace in its name.
func HasLabels(pattern string) bool { return strings.Contains(pattern, "{") }

// ParseLabelPattern reads what LabelPattern.String returns.
func ParseLabelPattern(s string) (p LabelPattern, _ error) {
	checks, list, _ := strings.Cut(s, "{")
	list, closed := strings.CutSuffix(list, "}")
	if !closed || !strings.Contains(checks, "/") || ValidatePattern(checks) != nil {
		return LabelPattern{}, fmt.Errorf("pattern %q: want HOST/TEST{NAME=VALUE}, such as */*{team=db}", Excerpt(s))
	}
	p.Pattern = checks
	for part := range strings.SplitSeq(list, ",") {
		m, err := parseLabelMatch(part)
		if err != nil {
			return LabelPattern{}, fmt.Errorf("label %q: %w", Excerpt(part), err)
		}
		if strings.HasPrefix(part, hostsLabel+"=") && p.Hosts == nil {
			p.Hosts = m.Patterns
		} else {
			p.Labels = append(p.Labels, m)
		}
	}
	if len(p.Labels) == 0 {
		return LabelPattern{}, fmt.Errorf("pattern %q: has no label", Excerpt(s))
	}
	return p, nil
}

func parseLabelMatch(part string) (m LabelMatch, err error) {
	name, values, ok := strings.Cut(part, "=")
	if !ok {
		return m, errors.New("want NAME=VALUE")
	}
	if m.Name, err = url.PathUnescape(name); err != nil {
		return m, err
	}
	for value := range strings.SplitSeq(values, "|") {
		if value, err = url.PathUnescape(value); err != nil {
			return m, err
		}
		m.Patterns = append(m.Patterns, value)
	}
	return m, m.Validate()
}

// Match is Groups.Match, and also knows a LabelPattern, which matches only alerts in Alerts. The host of an alert counts as its label
// host, too.
func (c Catalog) Match(pattern string, check Check) bool {
	if !HasLabels(pattern) {
		return c.Groups.Match(pattern, check)
	}
	alert, isAlert := c.Alerts[check]
	if !isAlert {
		return false
	}
	p, err := ParseLabelPattern(pattern)
	if err != nil || !c.Groups.Match(p.Pattern, check) {
		return false
	}
	onHosts := len(p.Hosts) == 0 || slices.ContainsFunc(p.Hosts, func(host string) bool { return c.Groups.Match(host, check) })
	isTheHost := func(m LabelMatch) bool { return strings.EqualFold(m.Name, "host") && m.Accepts(check.Host) }
	return onHosts && alert.meets(slices.DeleteFunc(p.Labels, isTheHost))
}

// Silenced is Groups.Silenced, and also knows silences by label.
func (c Catalog) Silenced(s *Silence, check Check, at time.Time) bool {
	return !at.Before(s.From) && at.Before(s.Until) && c.Match(s.Pattern, check)
}
