package confdir

import (
	"slices"
	"strings"
)

// insteadOfFor are the keys with which other tools, or a guess, ask for what the keys for and retries do.
var insteadOfFor = []string{
	"retries", "retry", "maxretries", "max_retries", "retry_interval", "attempts", "max_check_attempts", "failure_threshold", "threshold", "delay",
}

// remedyAboutFor returns the remedy for an unknown key that has to do with the key for; empty for any other key.
func remedyAboutFor(key string, known []string) string {
	const writeFor = `to be notified only when an outage has lasted a while, write for example "for: 2m"`
	switch key = strings.ReplaceAll(strings.ToLower(key), "-", "_"); {
	case slices.Equal(known, checkKeys) && slices.Contains(insteadOfFor, key):
		return `to try again at once, write for example "retries: 2"; ` + writeFor
	case slices.Equal(known, inboundKeys) && slices.Contains(insteadOfFor, key):
		return writeFor
	case key == "for" && (slices.Equal(known, ruleKeys) || slices.Equal(known, hostKeys)):
		return "it belongs into a check's file, or at the top of a sender's file"
	}
	return ""
}
