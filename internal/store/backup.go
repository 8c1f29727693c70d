package store

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/sent"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// offText is the text of a stored check that is off after a restore.
const offText = "# This check is " + sent.WhyOff + ". Write it again.\n"

// PublicRecord returns a stored check, or a piece of stored files, as a backup shows it without the key. Censor edits a definition, and reports
// whether it has changed anything. For all other messages, ok is false.
func PublicRecord(subject string, data []byte, censor func(*events.Definition) bool) (public []byte, ok bool) {
	switch {
	case strings.HasPrefix(subject, pieceKind.subject("")):
		if bytes.HasPrefix(data, []byte(unsealed)) { // It is from before the node had a key.
			return nil, true
		}
		return data, true
	case strings.HasPrefix(subject, checkKind.subject("")):
		var c Check
		if json.Unmarshal(data, &c) != nil {
			return nil, true
		}
		if !censor(&c.Definition) {
			return data, true
		}
		c.Text = offText
		public, _ = json.Marshal(c) // It has just been JSON.
		return public, true
	}
	return nil, false
}
