package imports

import (
	"encoding/json"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

var quotedText = pattern.Lazy(`"(?:[^"\\]|\\.)*"|'[^']*'`)

// secretsIn returns the texts in a condition of a web check that are secret: their values, by how they are written.
func (d *draft) secretsIn(condition string) map[string]string {
	c, err := webcheck.ParseCondition(condition)
	if err != nil {
		return nil
	}
	found := map[string]string{}
	for _, written := range quotedText().FindAllString(strings.TrimPrefix(c.Text, c.Subject), -1) {
		value := written[1 : len(written)-1]
		_ = json.Unmarshal([]byte(written), &value) // Single quotes have no escapes.
		if d.hide(value) != value || isSecretValue(c.Subject, value) {
			found[written] = value
		}
	}
	return found
}

// condition replaces the secrets in a condition. A pattern or a number can't be a placeholder, so the whole file is secret then.
func (f *webFile) condition(text string) string {
	secret := f.secretsIn(text)
	hidden := quotedText().ReplaceAllStringFunc(text, func(written string) string {
		value, ok := secret[written]
		if !ok {
			return written
		}
		f.check.secret = f.check.secret || isNumber(value)
		if f.hide(value) != value {
			return quoteJSON(f.variables(value, false))
		}
		return quoteJSON(f.placeholder("answer", value))
	})
	if _, err := webcheck.ParseCondition(hidden); err != nil && len(secret) > 0 {
		f.check.secret = true
		return text
	}
	return hidden
}
