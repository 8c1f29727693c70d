package apply

import (
	"github.com/dmonitor/dmonitor/internal/rules/pingsecret"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const noPing = "cron jobs have no address and senders of alerts have no key, because no source has " + source.PingFile

// pingCommand returns a command that creates the secret ping on a node, once the folder is in force. It is empty if a source has that
// secret, or nothing in the folder needs it.
func pingCommand(folder *events.Contribution, after events.Catalog) string {
	if _, has := after.Secrets[events.BeatSecret]; has {
		return ""
	}
	for _, sender := range folder.Inbound {
		if pingsecret.SenderNeeds(sender) {
			return "dmonitor inbound " + sender.Name
		}
	}
	for _, d := range folder.Checks {
		if pingsecret.CheckNeeds(d) {
			return "dmonitor checks " + d.Check.String()
		}
	}
	return ""
}

// providePing creates the secret ping if this process can, and returns the notes on that. It runs after the folder is in force, so a
// refused folder leaves nothing behind.
func (a Applier) providePing(command string, dryRun bool) []string {
	switch {
	case a.CreatePing == nil && dryRun:
		return []string{noPing + "; to create it after the apply, run as root on any node: " + command}
	case a.CreatePing == nil:
		return []string{noPing + "; to create it, run as root on any node: " + command}
	case dryRun:
		return []string{"no source has " + source.PingFile + " yet; the apply creates it on this node"}
	}
	notes, err := a.CreatePing()
	if err != nil {
		return []string{noPing + "; " + err.Error()}
	}
	return notes
}
