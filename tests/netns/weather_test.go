//go:build netns

package netns

import (
	"slices"
	"testing"
	"time"
)

// bad has the usual timeout, and the shortest interval that this allows. On a line that loses packets, TCP needs its second,
// third and fourth attempt, which come after 1, 2 or 3, and 3 or 7 seconds.
var bad = settings{interval: 10 * time.Second, timeout: 10 * time.Second}

// badLines makes the lines of some machines bad. Of the packets between them and the other nodes, 30 % are lost in each
// direction. On the lines to the host and the mail server it is 16 %, so that three of ten requests get no answer: ping
// would report a loss of 30 %. With more, all attempts of two nodes would sometimes fail at the same time, which is an
// outage, and the dialogue with the mail server would often exceed the 30 s for one of its steps.
func badLines(machines ...string) []string {
	var rules []string
	for from := range addrs {
		for to := range addrs {
			percent := 30
			if from == web || to == web || from == mail || to == mail {
				percent = 16
			}
			if from != to && (slices.Contains(machines, from) || slices.Contains(machines, to)) {
				rules = append(rules, lose(percent, from, to))
			}
		}
	}
	return rules
}

// The line of one node is bad, to all others. There is no false outage, and people are notified once of a real one.
func TestLossAtOneNode(t *testing.T) { badWeather(t, one) }

// All lines are bad.
func TestLoss(t *testing.T) { badWeather(t, nodes...) }

func badWeather(t *testing.T, machines ...string) {
	s := newStage(t, bad)
	s.faults(badLines(machines...)...)
	s.awaitOwnResults(5, nodes...)
	if got := s.mails(); len(got) > 0 {
		t.Errorf("mails: %v, want none", got)
	}
	s.host.Down()
	s.awaitEvents(1, 0)
	s.awaitOwnResults(2, nodes...)
	s.up()
	s.awaitEvents(1, 1)
	s.awaitOwnResults(2, nodes...)
	s.heal()
	s.awaitWhole()
	s.missedAtMost(0, nodes)
	s.missedAtMost(1, nodes)
	s.wantExactly(1, 1, nodes...)
}
