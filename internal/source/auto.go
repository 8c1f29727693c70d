package source

import (
	"bytes"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A check from the web page or from an applied folder keeps the defaults of the node that has stored it. But the default for agree must follow
// the sites, also if the check was stored before the node had auto. That change goes only one way, so nodes with different defaults don't
// undo each other's.

// outgrewAgree reports whether a stored check should have auto instead of its number, unless its text has that number.
func outgrewAgree(d *events.Definition, now confdir.Defaults) bool {
	if d.OwnAgree || d.AutoAgree {
		return false
	}
	return now.AutoAgree && d.Agree <= events.DefaultAgree || d.Agree == 1 && now.Agree > 1
}

// WithAuto returns a stored check that says whether its text has agree, and that has auto if it has outgrown its number.
func WithAuto(d events.Definition, text []byte, now confdir.Defaults) events.Definition {
	if !d.OwnAgree && !d.AutoAgree && bytes.Contains(text, []byte("agree")) {
		parsed, _ := confdir.ParseCheckText(d.Check, text, confdir.Defaults{Agree: 1}) // A mistake in another line doesn't matter.
		d.OwnAgree = parsed.Lines["agree"] > 0
	}
	if outgrewAgree(&d, now) {
		d.AutoAgree = true
		d.Agree = setting.MostForAuto(&d)
	}
	return d
}
