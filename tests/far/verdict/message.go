package verdict

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"time"
)

// A Message is a mail or a push.
type Message struct {
	At                 time.Time
	Inbox, Title, Text string
}

// String returns the message without its text.
func (m Message) String() string {
	return fmt.Sprintf("%q to %s at %s", m.Title, m.Inbox, clock(m.At))
}

// State is what a message says of a host or a node.
type State string

// The states.
const (
	Down    State = "DOWN"
	Up      State = "UP"
	Removed State = "REMOVED"
	WasDown State = "WAS DOWN"
)

var (
	hostName  = regexp.MustCompile(`[a-z0-9-]+\.example\.com`)
	stateWord = regexp.MustCompile(`\b(WAS DOWN|DOWN|UP|REMOVED)\b`)
	nodeNews  = regexp.MustCompile(`^NODE (\S+) is (gone|back)`)
	// In a mail, the later lines of that sentence are indented.
	stillDown = regexp.MustCompile(`(?m)^Still down: .*(\n +\S.*)*`)
)

// Says returns the state of each host or node that a message is about. A host's state is in the first line of the text that has both,
// or else in the title. If the message has only one host, the title counts.
func (m Message) Says() map[string]State {
	if news := nodeNews.FindStringSubmatch(m.Title); news != nil {
		return map[string]State{news[1]: map[string]State{"gone": Down, "back": Up}[news[2]]}
	}
	inTitle := State(stateWord.FindString(m.Title))
	if inTitle == "" {
		return nil
	}
	said := map[string]State{}
	for line := range strings.Lines(stillDown.ReplaceAllString(m.Text, "") + "\n" + m.Title) {
		if strings.HasPrefix(line, "Also not acknowledged:") {
			continue // It is no news.
		}
		for _, host := range hostName.FindAllString(line, -1) {
			said[host] = cmp.Or(said[host], State(stateWord.FindString(line)))
		}
	}
	for host, state := range said {
		if state == "" || len(said) == 1 {
			said[host] = inTitle
		}
	}
	return said
}

// saysStillDown returns the other hosts that a recovery names. That is no news, but it must be true.
func (m Message) saysStillDown() []string {
	return hostName.FindAllString(stillDown.FindString(m.Text), -1)
}

func (m Message) isDigest() bool { return strings.HasPrefix(m.Title, "Warning") }

// putsOnCall returns who is on call because of an edit; empty if the message doesn't say that.
func (m Message) putsOnCall() string {
	if person, _, found := strings.Cut(m.Title, " is on call now "); found {
		return person
	}
	return ""
}

func (m Message) isAboutTurns() bool {
	return m.putsOnCall() != "" || strings.HasPrefix(m.Title, "An edit has changed the turns ")
}

func clock(t time.Time) string { return t.UTC().Format(time.TimeOnly) }
