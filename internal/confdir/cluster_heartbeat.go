package confdir

import (
	"fmt"
	"io/fs"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// heartbeatURL checks heartbeat_url. It returns the name of the secret that has the address, and the secrets that the value names. Whoever
// knows the address can keep the outside service quiet, so any value but a bare {{secret.NAME}} is itself a secret.
func (l *lines) heartbeatURL(value scalar, mode fs.FileMode) (secret string, names []string) {
	const key = "heartbeat_url"
	before := len(l.problems)
	names = l.named(nil, key, value.line, value.text)
	if len(l.problems) > before {
		return "", nil
	}
	if byName.FindString(value.text) == value.text {
		return names[0], names
	}
	if message, remedy := heartbeatMistake(value.text); message != "" {
		l.report(value.line, key+": "+message, remedy)
		return "", nil
	}
	if len(names) == 0 && mode.Perm()&tooOpen != 0 {
		l.report(value.line, fmt.Sprintf("mode %#o is too open for the address in %s, which is a secret", mode.Perm(), key), orByName)
		return "", nil
	}
	return events.HeartbeatSecret, names
}

// heartbeatMistake returns what is wrong with an address whose secrets aren't filled in.
func heartbeatMistake(text string) (message, remedy string) {
	form := withoutNames(text)
	beginsWithSecret := strings.HasPrefix(text, "{{")
	switch {
	case strings.Contains(form, "{{"):
		return "this placeholder doesn't work here", "only {{secret.NAME}} does"
	case len(text) > events.MaxSecretLen:
		return fmt.Sprintf("has %d bytes", len(text)), fmt.Sprintf("at most %d are allowed", events.MaxSecretLen)
	case beginsWithSecret: // Only a node that has the secret can check it.
		return "", ""
	}
	if err := setting.ValidateHeartbeat(form); err != nil {
		return err.Error(), ""
	}
	return "", ""
}
