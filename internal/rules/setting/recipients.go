package setting

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// None is the value of recipients which says that nobody is wanted.
const None = "none"

// ReadRecipients reads the key recipients of a check or a sender.
func ReadRecipients(v Value) (recipients []string, none bool) {
	all := v.Names(events.MaxList, "alert.d decides; if nobody is wanted, write recipients: "+None, validateRecipientOrNone)
	if !slices.Contains(all, None) {
		return all, false
	}
	if len(all) > 1 {
		v.Report(None+" means that nobody is wanted, but the list also names "+all[(slices.Index(all, None)+1)%len(all)], "remove "+None+", or write only "+None)
		return nil, false
	}
	return nil, true
}

// validateRecipientOrNone accepts only the exact word. A template writes None for a variable that has no value, and that must not
// switch off the notifications.
func validateRecipientOrNone(word string) error {
	if word == None {
		return nil
	}
	if strings.EqualFold(word, None) {
		return errors.New(word + " is no recipient; if nobody is wanted, write " + None + " in lower case")
	}
	if slices.Contains([]string{Off, "nobody", "no", "false"}, strings.ToLower(word)) {
		return fmt.Errorf("%s is no recipient; if nobody is wanted, write %s", word, None)
	}
	return events.ValidateRecipient(word)
}

// RecipientWords returns the value of recipients as a file has it.
func RecipientWords(recipients []string, none bool) []string {
	if none {
		return []string{None}
	}
	return recipients
}

func recipients() Kind {
	words := func(d *def) []string { return RecipientWords(d.Recipients, d.NoRecipients) }
	return Kind{
		Read:  func(v Value, d *def) { d.Recipients, d.NoRecipients = ReadRecipients(v) },
		Plain: func(d *def) string { return Unordered(words(d)) },
		Words: words,
		List:  true,
	}
}
