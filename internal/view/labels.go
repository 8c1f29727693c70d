package view

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// nextLabel matches the place where another label begins in a text. A value may have spaces and commas.
var nextLabel = regexp.MustCompile(`[\s,]+([^\s,=]+=)`)

// ParseLabels reads labels as people type them: NAME=VALUE, also several in one text, and with the value in quotes.
func ParseLabels(texts ...string) (all []events.AlertLabel, _ error) {
	for _, text := range texts {
		for pair := range strings.Lines(nextLabel.ReplaceAllString(strings.TrimSpace(text), "\n$1")) {
			name, value, _ := strings.Cut(pair, "=")
			l := events.AlertLabel{Name: strings.TrimSpace(name), Value: strings.Trim(strings.TrimSpace(value), `"'`)}
			pair = events.Excerpt(strings.TrimSpace(pair))
			switch {
			case l.Name == "" || l.Value == "" || strings.ContainsAny(l.Name, "{}"):
				return nil, fmt.Errorf("%q: want NAME=VALUE, such as team=db", pair)
			case strings.HasSuffix(l.Name, "!") || strings.HasPrefix(l.Value, "~") || strings.HasPrefix(l.Value, "="):
				return nil, fmt.Errorf("%q: there is no other operator than =; a value may have the wildcards * and ?", pair)
			}
			all = append(all, l)
		}
	}
	return all, nil
}

// SilencePattern returns the pattern of a silence for the alerts that have some labels. A | separates several values of a label. pattern
// limits it to some hosts, and may be empty. Without labels, pattern is the result.
func SilencePattern(pattern string, labels []events.AlertLabel) (string, error) {
	if len(labels) == 0 {
		return pattern, nil
	}
	p := events.LabelPattern{Pattern: cmp.Or(pattern, "*")}
	if err := events.ValidatePattern(p.Pattern); err != nil {
		return "", err
	}
	if events.HasLabels(p.Pattern) {
		return "", fmt.Errorf("pattern %q has labels already: write all labels in one place", events.Excerpt(pattern))
	}
	for _, l := range labels {
		m := events.LabelMatch{Name: l.Name, Patterns: strings.Split(l.Value, "|")}
		if err := m.Validate(); err != nil {
			return "", fmt.Errorf("label %q: %w", events.Excerpt(l.Name), err)
		}
		if slices.ContainsFunc(p.Labels, func(o events.LabelMatch) bool { return strings.EqualFold(o.Name, m.Name) }) {
			return "", fmt.Errorf("label %q is there twice: write its values as one, such as 'team=db|web'", events.Excerpt(l.Name))
		}
		p.Labels = append(p.Labels, m)
	}
	slices.SortFunc(p.Labels, func(a, b events.LabelMatch) int { return strings.Compare(a.Name, b.Name) })
	return p.String(), nil
}

// TypedSilencePattern is SilencePattern for labels as ParseLabels reads them.
func TypedSilencePattern(pattern string, labels ...string) (string, error) {
	all, err := ParseLabels(labels...)
	if err != nil {
		return "", fmt.Errorf("label %w", err)
	}
	return SilencePattern(pattern, all)
}

// ValidateSilencePattern is events.ValidatePattern, and also refuses labels that can't be read, or are meant as expressions.
// Such a silence would cover nothing.
func ValidateSilencePattern(pattern string) error {
	err := events.ValidatePattern(pattern)
	switch {
	case err != nil:
	case events.HasLabels(pattern):
		err = validateLabels(pattern)
	case strings.Contains(pattern, "="):
		err = fmt.Errorf("pattern %q: want a host or a check; give it as a label, to silence the alerts that have it", events.Excerpt(pattern))
	}
	return err
}

func validateLabels(pattern string) error {
	p, err := events.ParseLabelPattern(pattern)
	if err != nil {
		return err
	}
	for _, m := range p.Labels {
		for _, value := range m.Patterns {
			if remedy := matcherRemedy(m.Name, value); remedy != "" {
				return fmt.Errorf("label %q: a value is a pattern with * and ?, not an expression; %s", events.Excerpt(m.String()), remedy)
			}
		}
	}
	return nil
}

// matcherRemedy returns what to write in place of one of a label's values that is a piece of Alertmanager's matchers; empty if it isn't.
func matcherRemedy(name, value string) string {
	switch {
	case strings.ContainsAny(name, "=~!"), strings.HasPrefix(value, "!"):
		return "there is no negation, and no other operator than ="
	case strings.Count(value, "(") != strings.Count(value, ")"):
		return "write several values without parentheses, such as db|web"
	case strings.Trim(value, `"'`) != value:
		return "leave out the quotes, or write ? for a quote that belongs to the value"
	}
	return setting.ExpressionRemedy(name, value)
}
