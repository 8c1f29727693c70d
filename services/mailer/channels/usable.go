package channels

import (
	"cmp"
	"maps"
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
)

// A mistake in a setting that a message can do without must not stop a pager that has worked.

// IsDispensable reports whether a channel can send without a setting: the table of traits says so, or the channel doesn't know it.
func IsDispensable(channel, name string) bool {
	return trait.IsDispensable(channel, name) || !knows(channel, name)
}

func knows(channel, name string) bool {
	return slices.ContainsFunc(services()[channel].keys, func(k key) bool { return k.name == name })
}

// Usable returns valid settings without their wrong dispensable ones, and the first mistake that it has left out. If leaving those out doesn't
// help, it returns the settings as they are.
func Usable(channel string, s Settings) (usable Settings, leftOut error) {
	if isValid(channel, s) {
		return s, nil
	}
	usable = Settings{URL: s.URL, Values: maps.Clone(s.Values)}
	maps.DeleteFunc(usable.Values, func(name, _ string) bool { return IsDispensable(channel, name) })
	if !isValid(channel, usable) {
		return s, nil
	}
	for _, name := range slices.Sorted(maps.Keys(s.Values)) {
		usable.Values[name] = s.Values[name]
		if err := Validate(channel, usable); err != nil {
			delete(usable.Values, name)
			leftOut = cmp.Or(leftOut, err)
		}
	}
	return usable, leftOut
}

func isValid(channel string, s Settings) bool { return Validate(channel, s) == nil }
