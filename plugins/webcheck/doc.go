// Package webcheck is the language of web checks: requests, placeholders, conditions and captures. The reader of the configuration uses
// it to find mistakes, and the plugin to build requests and to judge answers. It sends nothing and has no clock.
//
// A file becomes a list of entries, and each entry an argument of the plugin: "--assert=$.queue < 100". So nodes that don't know web checks
// pass them on unchanged, and abstain. Entries after a "step" belong to that step.
//
// Guarantees:
//
//   - What New accepts for a file, it accepts on the node that runs the check.
//   - No text that a Finding returns has a secret or a captured value, or a part of one that was cut off.
//   - The work for an answer is limited. Beyond the limits a Finding has an error, and neither holds nor fails.
//
// A date more than a day in the future isn't recent, so a condition on its age fails. If an object has a key twice, the last value counts.
// A filter compares numbers only to 15 digits. If no match of a path is a list, count counts the matches, even null; length never does.
package webcheck

import (
	"errors"
	"strings"
)

// Plugin is the reserved name of the plugin that runs web checks.
const Plugin = "dmonitor-web"

// Limits of a check. The entries must fit into the arguments of a job, with room for secrets and for a group's placeholders. All steps and
// conditions must fit into the details of a result.
const (
	MaxEntries = 56
	MaxEntry   = 3500     // bytes; a longer body takes several entries
	MaxSent    = 32 << 10 // bytes of a request's body

	maxSteps         = 10
	maxConditions    = 28
	maxCondition     = 1000 // bytes
	maxRedirects     = 20
	defaultRedirects = 10
)

// Limits of an answer.
const (
	MaxBody = 1 << 20 // bytes, after decompression

	maxNesting  = 64
	maxMatches  = 10_000
	maxCaptured = 8 << 10 // bytes
)

// Mistake is what is wrong with an entry.
type Mistake struct {
	Entry   int // its index
	Message string
	Remedy  string // may be empty
}

// Err returns the mistake and its remedy as an error.
func (m *Mistake) Err() error {
	return errors.New(strings.TrimSuffix(m.Message+"; "+m.Remedy, "; "))
}

func mistake(message, remedy string) *Mistake { return &Mistake{Message: message, Remedy: remedy} }
