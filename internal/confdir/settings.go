package confdir

import (
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// checkKeys are all keys of a check, in the order in which problems list them. A new row of setting.All is among them by itself.
var checkKeys = slices.Concat(setting.Keys(
	"interval", "timeout", "agree", "plugin", "args", "nodes", "sites", "recipients", "note", "remind", "target", "off", "secrets",
), webKeys, beatKeys)

func (p *checkParser) set(f field) {
	switch s, inTable := setting.Named(f.key); {
	case inTable:
		s.Read(settingValue{&p.lines, f}, &p.def)
	case f.key == "plugin":
		p.plugin(f)
	case f.key == "args":
		p.args(f)
	case f.key == "off":
		p.off = p.boolean(f)
	case f.key == "secrets":
		p.secretsKey(f)
	}
}

// settingValue is a field of a file as a setting.Value.
type settingValue struct {
	l *lines
	f field
}

func (v settingValue) One() (string, bool) {
	s, ok := v.l.one(v.f)
	return s.text, ok
}

func (v settingValue) IsNot(what, remedy string) {
	v.l.report(v.f.vals[0].line, fmt.Sprintf("%s: %s is not %s", v.f.key, quoted(v.f.vals[0].text), what), remedy)
}

func (v settingValue) Duration(example string, low, high time.Duration, old events.Millis) events.Millis {
	return v.l.duration(v.f, example, low, high, old)
}

func (v settingValue) Names(most int, without string, valid func(string) error) []string {
	return v.l.names(v.f, most, without, valid)
}

func (v settingValue) Text() string { return v.l.note(v.f) }

func (v settingValue) Report(message, remedy string) {
	v.l.report(v.f.line, v.f.key+": "+message, remedy)
}
