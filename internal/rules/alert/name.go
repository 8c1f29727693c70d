package alert

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// MaxText is how many bytes of text an alert keeps in all. Beyond it, its longest labels and links are left out.
	MaxText = 8 << 10
	maxName = 256 // bytes of the name of a sender or a person
	// perItem is about what a label, a link or a recipient takes in a message besides its text.
	perItem = 24
)

// ID returns what identifies the alert, whatever its host and name. It is the end of the name of its test (events.Check.AlertID).
func (r *Report) ID() string {
	if r.Action == Close {
		return r.Check.AlertID()
	}
	if r.Member == "" {
		return r.Group()
	}
	return digits(r.Group() + " " + r.Member)
}

// Group returns what all alerts with this report's key have in common. It is the ID of the key's own alert.
func (r *Report) Group() string {
	return digits(fmt.Sprintf("%t %q %s", r.Alert.Manual, r.Sender, r.Key))
}

func digits(identity string) string {
	sum := sha256.Sum256([]byte(identity))
	return hex.EncodeToString(sum[:])[:events.AlertDigits]
}

// CheckOf returns the check whose outage or warning a Fire begins. An alert that is open already keeps the check that it has.
func CheckOf(r Report) events.Check {
	if r.Action == Close {
		return r.Check
	}
	words := strings.FieldsFunc(strings.ToLower(r.Name), func(c rune) bool { return (c < 'a' || c > 'z') && (c < '0' || c > '9') })
	name := strings.Join(words, "-")
	name = strings.TrimRight(name[:min(len(name), 32)], "-")
	return events.Check{Host: r.Host, Test: cmp.Or(name, "unnamed") + events.AlertMark + r.ID()}
}

// Tidied returns the report with its texts within the limits.
func (r Report) Tidied() Report {
	r.Sender, r.Name = events.CleanText(r.Sender, maxName), events.CleanText(r.Name, maxName)
	r.By, r.Reason = events.CleanText(r.By, maxName), events.CleanText(r.Reason, events.MaxReason/2)
	r.Key = strings.ToValidUTF8(r.Key, "\uFFFD") // as JSON carries it
	r.Caveat = events.CleanText(r.Caveat, events.MaxReason/2)
	r.Member = events.CleanText(r.Member, maxName)
	r.Starts, r.Ends = plausible(r.Starts), plausible(r.Ends)
	a := r.Alert.Tidied()
	for sizeOf(a) > MaxText && len(a.Labels)+len(a.Links) > 0 {
		label, link := longest(a.Labels, labelSize), longest(a.Links, linkSize)
		if link < 0 || label >= 0 && labelSize(a.Labels[label]) >= linkSize(a.Links[link]) {
			a.Labels = slices.Delete(a.Labels, label, label+1)
		} else {
			a.Links = slices.Delete(a.Links, link, link+1)
		}
	}
	r.Alert = *a
	return r
}

// Room returns how many of some further labels fit into the report, so that Tidied leaves nothing out for them.
func (r *Report) Room(labels []events.AlertLabel) int {
	free := MaxText - sizeOf(&r.Alert)
	for i, l := range labels {
		free -= labelSize(l)
		if free < 0 || len(r.Alert.Fields)+i >= events.MaxAlertFields {
			return i
		}
	}
	return len(labels)
}

// plausible returns the zero time for one that senders use to say nothing, or that a message can't carry.
func plausible(t time.Time) time.Time {
	if t = t.UTC().Round(0); t.Unix() <= 0 || t.Year() > 9000 {
		return time.Time{}
	}
	return t
}

func labelSize(l events.AlertLabel) int { return len(l.Name) + len(l.Value) + perItem }
func linkSize(l events.AlertLink) int   { return len(l.Text) + len(l.URL) + perItem }

func sizeOf(a *events.Alert) int {
	n := len(a.Title) + len(a.Description) + len(a.Severity)
	for _, l := range slices.Concat(a.Labels, a.Fields) {
		n += labelSize(l)
	}
	for _, l := range a.Links {
		n += linkSize(l)
	}
	return n
}

// longest returns the place of the last of the largest items; -1 if there is none.
func longest[T any](all []T, size func(T) int) int {
	at := -1
	for i := range all {
		if at < 0 || size(all[i]) >= size(all[at]) {
			at = i
		}
	}
	return at
}

// Validate returns an error unless a tidied report can become events.
func (r *Report) Validate() error {
	switch {
	case !slices.Contains([]Action{Fire, Resolve, Acknowledge, Close}, r.Action):
		return fmt.Errorf("action %q: want fire, resolve, acknowledge or close", events.Excerpt(string(r.Action)))
	case r.Action == Close && r.ID() == "":
		return fmt.Errorf("%s is no alert", r.Check)
	case r.Action != Close && r.Sender == "":
		return errors.New("the sender is missing")
	case r.Received.IsZero() || r.Expire < 0 || strings.HasPrefix(r.Key, overflowKey):
		return errors.New("the time is missing, expire is negative, or the key is reserved")
	}
	record := r.record()
	return record.Validate()
}
