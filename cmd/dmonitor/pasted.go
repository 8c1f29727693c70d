package main

import (
	"regexp"
	"strings"
)

// pastedTime is a time with spaces, as mails and commands print it: 2026-12-17 03:00:12 UTC.
var pastedTime = regexp.MustCompile(`^\d{4}-\d\d-\d\d( \d\d:\d\d(:\d\d)?( (Z|[A-Z]{3,5}|[+-]\d{2,4}))?)?$`)

// pastedTimes joins the words of a time after a flag, because nobody thinks of quotes when pasting it from a mail:
// --at 2026-12-17 03:00:12 UTC. The arguments of plugins, and words to complete, stay as they are.
func pastedTimes(args []string) []string {
	if len(args) > 0 && (args[0] == "plugin" || args[0] == "complete") {
		return args
	}
	var joined []string
	for i := 0; i < len(args); i++ {
		joined = append(joined, args[i])
		if i == 0 || !strings.HasPrefix(args[i-1], "--") {
			continue
		}
		for last := &joined[len(joined)-1]; i+1 < len(args) && pastedTime.MatchString(*last+" "+args[i+1]); i++ {
			*last += " " + args[i+1]
		}
	}
	return joined
}
