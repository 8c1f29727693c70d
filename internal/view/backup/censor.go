package backup

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/sent"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// leastToken is the length from which a value that a check sends is masked in other texts. A shorter one, such as json, is everywhere.
const leastToken = 8

// Censor is the bus.Censor that leaves out what checks send: see package sent.
type Censor struct {
	Checks int // that send something; one with several copies counts several times

	values *strings.Replacer // masks what they send
}

// NewCensor returns the censor for the checks of a cluster.
func NewCensor(ctx context.Context, b *bus.Bus) (*Censor, error) {
	contributions, err := b.Contributions(ctx)
	if err != nil {
		return nil, err
	}
	var runs []events.Run
	for _, c := range contributions {
		for i := range c.Checks {
			runs = append(runs, c.Checks[i].Run)
		}
	}
	// These add the paused ones. A record that can't be read must not prevent every backup, and Message hides it as a whole.
	stored, _ := store.NewChecks(b).All(ctx)
	for i := range stored {
		runs = append(runs, stored[i].Definition.Run)
	}
	return censorOf(runs), nil
}

func censorOf(runs []events.Run) *Censor {
	runs = slices.DeleteFunc(runs, func(r events.Run) bool { return !sent.Any(r) })
	var values, pairs []string
	for _, run := range runs {
		values = append(values, sent.Values(run)...)
	}
	slices.SortFunc(values, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) }) // The first one that fits wins.
	for _, value := range slices.Compact(values) {
		if len(value) >= leastToken {
			pairs = append(pairs, value, events.Masked)
		}
	}
	return &Censor{Checks: len(runs), values: strings.NewReplacer(pairs...)}
}

// Contribution implements bus.Censor.
func (c *Censor) Contribution(of *events.Contribution) (changed bool) {
	for i := range of.Checks {
		changed = c.switchOff(&of.Checks[i]) || changed
	}
	return changed
}

// switchOff switches a check off if it sends something, and reports whether it does.
func (c *Censor) switchOff(d *events.Definition) bool {
	if !sent.Any(d.Run) {
		return false
	}
	d.Plugin, d.Args, d.Note = sent.OffPlugin, nil, c.values.Replace(d.Note)
	return true
}

// Message implements bus.Censor. A plugin may repeat its URL and a server a header, and outages, rounds and notifications copy that output. So
// it looks at the texts of all messages in JSON.
func (c *Censor) Message(subject string, data []byte) []byte {
	if public, ok := store.PublicRecord(subject, data, c.switchOff); ok {
		return public
	}
	if !bytes.HasPrefix(data, []byte("{")) {
		return data
	}
	var public, previous []byte
	copied := 0
	for begin, end := nextText(data, 0); end > 0; begin, end = nextText(data, end) {
		if masked := c.mask(previous, data[begin:end]); masked != nil {
			public = append(append(public, data[copied:begin]...), masked...)
			copied = end
		}
		previous = data[begin:end]
	}
	if public == nil {
		return data
	}
	return append(public, data[copied:]...)
}

// outputKeys are the keys under which messages have the output of a plugin.
var outputKeys = []string{`"output"`, `"failed_output"`, `"reply"`}

// mask returns a text of JSON, with its quotes, as everybody may read it; nil if that is the same. Key is the text before it. Names and ids have
// no spaces, and must stay even if some check sends them. An output loses all queries, because its check may have been changed since.
func (c *Censor) mask(key, quoted []byte) []byte {
	isOutput := slices.Contains(outputKeys, string(key))
	if !isOutput && bytes.IndexByte(quoted, ' ') < 0 {
		return nil
	}
	var text string
	if json.Unmarshal(quoted, &text) != nil {
		return nil
	}
	masked := c.values.Replace(text)
	if isOutput {
		masked = sent.WithoutQueries(masked)
	}
	if masked == text {
		return nil
	}
	public, _ := json.Marshal(masked) // It is a string.
	return public
}

// nextText returns where the next text in JSON begins and ends, with its quotes. End is 0 if there is none.
func nextText(data []byte, from int) (begin, end int) {
	begin = from + bytes.IndexByte(data[from:], '"')
	if begin < from {
		return 0, 0
	}
	for i := begin + 1; i < len(data); i++ {
		switch data[i] {
		case '\\':
			i++
		case '"':
			return begin, i + 1
		}
	}
	return 0, 0
}
