package change

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Setting is one value in a file.
type Setting struct {
	Name, Value string
	Shown       Shown
}

// Shown says what people may see of a setting.
type Shown int

// How settings are shown.
const (
	ByName     Shown = iota // the value may contain a secret, or is too long
	ByValue                 // the old and the new value
	Encrypted               // by name; the value is encrypted with the cluster key, or unpublished
	OrAlertDir              // like ByValue, for recipients: without a value alert.d decides, and none is a value
	OrDefault               // like ByValue, for retries: without a value the default holds, and "none" would read as 0
)

// byAlertDir stands for the recipients of a file that has no such line.
const byAlertDir = "those in alert.d"

// unpublished is the value of a secret that stays on its node, because there is no cluster key.
const unpublished = "unpublished."

// Compare returns what turns some settings into others, and which of them change. Nil stands for a file that doesn't exist. The action
// is empty if nothing differs.
func Compare(before, after []Setting) (action Action, changed []string) {
	switch {
	case before == nil && after == nil:
		return "", nil
	case before == nil:
		return Added, nil
	case after == nil:
		return Removed, nil
	}
	before, after = aligned(before, after)
	for i, s := range after {
		switch old := before[i].Value; {
		case s.Value == old, s.Shown == Encrypted && old != "" && s.Value != "" && keyOf(old) != keyOf(s.Value):
		case s.Shown == ByValue:
			changed = append(changed, fmt.Sprintf("%s from %s to %s", s.Name, cmp.Or(old, "none"), cmp.Or(s.Value, "none")))
		case s.Shown == OrAlertDir:
			changed = append(changed, fmt.Sprintf("%s from %s to %s", s.Name, cmp.Or(old, byAlertDir), cmp.Or(s.Value, byAlertDir)))
		case s.Shown == OrDefault:
			changed = append(changed, fmt.Sprintf("%s from %s to %s", s.Name, cmp.Or(old, "the default"), cmp.Or(s.Value, "the default")))
		default:
			changed = append(changed, s.Name)
		}
	}
	if changed == nil {
		return "", nil
	}
	return Changed, changed
}

// aligned returns two lists with the same names in the same order. A setting that one of them lacks has no value there.
func aligned(a, b []Setting) (alignedA, alignedB []Setting) {
	if slices.EqualFunc(a, b, func(x, y Setting) bool { return x.Name == y.Name }) {
		return a, b
	}
	for _, s := range slices.Concat(a, b) {
		isNamed := func(other Setting) bool { return other.Name == s.Name }
		valueIn := func(all []Setting) Setting {
			if i := slices.IndexFunc(all, isNamed); i >= 0 {
				return all[i]
			}
			return Setting{s.Name, "", s.Shown}
		}
		if !slices.ContainsFunc(alignedA, isNamed) {
			alignedA = append(alignedA, valueIn(a))
			alignedB = append(alignedB, valueIn(b))
		}
	}
	return alignedA, alignedB
}

// keyOf returns the part of an encrypted text that names its key. Texts of different keys can't be compared.
func keyOf(sealed string) string { return sealed[:strings.LastIndexByte(sealed, '.')+1] }

// firstOfCheck are the rows of setting.All that the first audit had, in its order.
var firstOfCheck = []string{"interval", "timeout", "remind", "agree", "sites", "nodes", "recipients", "target", "note"}

var checkSettings = func() (all []setting.Setting) {
	for _, key := range setting.Keys(firstOfCheck...) {
		s, _ := setting.Named(key)
		all = append(all, s)
	}
	return all
}()

// unset is a check that uses no setting.
var unset events.Definition

// OfCheck returns the settings of a check. The audit stores fingerprints of them, which nodes of every release must compute alike. So
// their order and their form never change, and the list ends with the last of the later settings that the check uses.
func OfCheck(d *events.Definition, address string) []Setting {
	run, secrets := d.Unwrap()
	all := append(make([]Setting, 0, 4+len(checkSettings)),
		Setting{"plugin", run.Plugin, ByValue}, Setting{"arguments", strings.Join(run.Args, "\x00"), ByName},
		Setting{"secrets", setting.Unordered(secrets), ByValue}, Setting{"address", address, ByValue})
	used := len(all)
	for i, s := range checkSettings {
		one := Setting{s.Key, "", ByValue}
		switch {
		case s.ByName:
			one.Shown = ByName
		case s.Key == "recipients":
			one.Shown = OrAlertDir
		case s.Key == "retries":
			one.Shown = OrDefault
		}
		if i < len(firstOfCheck) || s.Differs(d, &unset) {
			one.Value, used = s.Plain(d), len(all)+1
		}
		all = append(all, one)
	}
	return all[:used]
}

// set is setting.Unordered for entries that mean the same if they are there twice.
func set(all []string) string {
	if len(all) < 2 {
		return setting.Unordered(all)
	}
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(all))), " ")
}

// windows returns a text that differs if the windows do.
func windows(all []events.Window) string {
	texts := make([]string, len(all))
	for i, w := range all {
		texts[i] = window(w)
	}
	return set(texts)
}

func window(w events.Window) string {
	return fmt.Sprintf("%s %s %q %q %d %t %q %q", w.From.UTC().Format(time.RFC3339), w.Until.UTC().Format(time.RFC3339), set(w.Days), w.At, w.For,
		w.Lasts, cmp.Or(w.Zone, "UTC"), w.Because)
}
