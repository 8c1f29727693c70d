package editor

import (
	"encoding/json"
	"math"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// withSetting returns a check's file with another line for the key interval or recipients; an empty line removes the key. Other lines and
// comments stay, but JSON becomes YAML. The new value may be a mistake: saving reports that.
func (e *Editor) withSetting(c events.Check, text, key, line string) (string, error) {
	before, _ := confdir.ParseCheckText(c, []byte(text), e.o.Defaults)
	data := plaintext.Of([]byte(text))
	if json.Valid(data) {
		if converted, err := yaml.JSONToYAML(data); err == nil {
			data = converted
		}
	}
	old, _ := confdir.ParseCheckText(c, data, e.o.Defaults)
	edited := replaceKey(strings.TrimPrefix(string(data), "{}\n"), old.Lines, key, line)

	after, problems := confdir.ParseCheckText(c, []byte(edited), e.o.Defaults)
	if key == "interval" {
		before.Interval = after.Interval
		before.Timeout = after.Timeout // The default is at most the interval.
	} else {
		before.Recipients = after.Recipients
		before.NoRecipients = after.NoRecipients
	}
	if len(problems) == 0 && !after.Equal(&before.Definition) {
		return "", refusal.Newf(refusal.Invalid, "another line for %s would change other settings of %s, too; edit that check by itself", key, c)
	}
	return edited, nil
}

// replaceKey puts a line in the place of a key's lines, or at the end. Starts has the first line of each key.
func replaceKey(text string, starts map[string]int, key, line string) string {
	from, end := starts[key], math.MaxInt
	if from == 0 {
		if text != "" && !strings.HasSuffix(text, "\n") {
			text += "\n"
		}
		return text + line
	}
	for _, start := range starts {
		if start > from {
			end = min(end, start)
		}
	}
	var edited strings.Builder
	for i, old := range slices.Collect(strings.Lines(text)) {
		content := strings.TrimSpace(old)
		isOfKey := from <= i+1 && i+1 < end && content != "" && content[0] != '#'
		if i+1 == from {
			edited.WriteString(line)
		} else if !isOfKey {
			edited.WriteString(old)
		}
	}
	return edited.String()
}
