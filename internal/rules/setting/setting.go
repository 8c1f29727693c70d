// Package setting has the one table of a check's settings. The reader of files, `dmonitor checks`, the audit and the editor walk it, so a new
// row is read, shown and recorded everywhere.
//
// What a check runs isn't here: the keys plugin, args and secrets, and those of web checks and heartbeat checks, compile to events.Run.
//
// It also has the rules for values that more than one reader needs: a sender's recipients, the patterns for labels, and the address of
// the outgoing heartbeat. And it says which file a setting is in.
//
// The package is pure.
package setting

import (
	"slices"
	"strconv"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Setting is a key in a check's file, and its field in the definition.
type Setting struct {
	Key string
	Kind
	// Default is what `dmonitor checks` shows if nothing sets the key; empty: no line. It sets nothing: an empty file gets its values
	// from Defaults.definition in internal/confdir/snapshot.go.
	Default string
	// Variable names the environment variable that replaces the default, without its prefix. It is only shown, too. The variable needs a
	// field in proc.Env, in confdir.Defaults and in apply.Node. A test in internal/desk/apply fails unless both fields tell the truth.
	Variable string
	ByName   bool // the audit leaves out the value, which is long or may be secret
}

type def = events.Definition

// All has the settings in the order in which people see them. Add a row at the end: the audit's fingerprints depend on the order.
var All = []Setting{
	{
		Key: "interval", Default: Duration(events.DefaultInterval), Variable: "INTERVAL",
		Kind: duration(func(d *def) *events.Millis { return &d.Interval }, "30s or 5m", events.MinInterval, events.MaxInterval),
	},
	{
		Key: "timeout", Default: Duration(events.DefaultTimeout), Variable: "TIMEOUT",
		Kind: duration(func(d *def) *events.Millis { return &d.Timeout }, "5s or 500ms", events.MinTimeout, events.MaxTimeout),
	},
	{
		Key: "agree", Default: strconv.Itoa(events.DefaultAgree), Variable: "AGREE",
		Kind: agree(),
	},
	{
		Key: "nodes", Default: "all",
		Kind: names(func(d *def) *[]string { return &d.Nodes }, events.MaxVotes, "every node runs the check", events.ValidateNode),
	},
	{Key: "sites", Default: "all", Kind: count(func(d *def) *int { return &d.Sites }, "sites", events.MaxVotes)},
	{Key: "recipients", Default: "as alert.d says", Kind: recipients()},
	{
		Key: "remind", Default: Duration(events.DefaultRemind), Variable: "REMIND",
		Kind: durationOrOff(func(d *def) *events.Millis { return &d.Remind }, "4h or off", events.MinInterval, events.MaxRemind),
	},
	{Key: "target", Kind: availability(func(d *def) *float64 { return &d.Target })},
	{Key: "note", ByName: true, Kind: text(func(d *def) *string { return &d.Note })},
	{Key: "for", Kind: duration(func(d *def) *events.Millis { return &d.For }, ForExample, 0, events.MaxFor)},
	{Key: "retries", Default: "2 for most included plugins, else 0", Kind: retries()},
}

// ForExample is what a problem suggests for the key for, in the file of a check or a sender.
const ForExample = "2m, or 0 to notify at once"

// Named returns the setting with a key.
func Named(key string) (s Setting, ok bool) {
	if i := slices.IndexFunc(All, func(s Setting) bool { return s.Key == key }); i >= 0 {
		return All[i], true
	}
	return s, false
}

// Keys returns some keys whose order a release has fixed, and then the other keys in All.
func Keys(first ...string) []string {
	keys := slices.Clone(first)
	for _, s := range All {
		if !slices.Contains(first, s.Key) {
			keys = append(keys, s.Key)
		}
	}
	return keys
}

// Differs reports whether two definitions have different values.
func (s Setting) Differs(a, b *events.Definition) bool { return !slices.Equal(s.Words(a), s.Words(b)) }
