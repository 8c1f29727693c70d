package board_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// marks formats a strip with a letter for each turn.
func marks(r board.Recent) string {
	letters := map[events.CheckState]string{
		events.StateOK: "o", events.StateWarning: "w", events.StateDown: "D", events.StateSuspected: "s", events.StateBlind: "b", events.StatePending: ".",
	}
	var all strings.Builder
	for _, s := range r {
		all.WriteString(letters[s])
	}
	return all.String()
}

// A strip has one mark for each turn of the check, made from the results of all nodes in any order.
func TestRecent(t *testing.T) {
	t.Parallel()
	status := map[rune]events.Status{'o': events.OK, 'w': events.Warning, 'f': events.Fail, 't': events.Timeout, 'u': events.Unknown}
	for name, c := range map[string]struct {
		fra, nyc   string // one result per minute, the latest at noon; a space means none
		down, till int    // minutes ago
		want       string // the end of the strip
	}{
		"nothing yet":                     {want: "...................."},
		"always OK":                       {fra: "oooooooooooooooooooo", nyc: "oooooooooooooooooooo", want: "oooooooooooooooooooo"},
		"the first result of a new check": {fra: "o", want: "...o"},
		"a warning":                       {fra: "oooowwo", nyc: "ooooooo", want: ".oooowwo"},
		"one node reports DOWN":           {fra: "oooftoo", nyc: "ooooooo", want: ".ooossoo"},
		"an outage":                       {fra: "ooofffff", nyc: "ooofffff", down: 4, want: ".oooDDDDD"},
		"an outage that has ended":        {fra: "oofffooo", nyc: "oofffooo", down: 5, till: 2, want: ".ooDDDooo"},
		"no node can judge":               {fra: "ooouuuo", nyc: "ooouuuo", want: ".ooobbbo"},
		"one of two can't":                {fra: "ooooooo", nyc: "ooouuoo", want: ".ooobboo"},
		"a run that was late":             {fra: "ooo ooo", nyc: "oooo oo", want: ".ooooooo"},
		"nobody ran it for a while":       {fra: "ooo   ooo", nyc: "ooo   ooo", want: ".oooo..ooo"},
		"nyc's older results are unknown": {fra: "oooooo", nyc: "  oooo", want: ".oooooo"},
	} {
		for _, backwards := range []bool{false, true} {
			b := known(ssh)
			if c.down > 0 {
				from := noon.Add(-time.Duration(c.down) * time.Minute)
				b.Outage(opened(ssh, "a", from))
				if c.till > 0 {
					b.Outage(closed(ssh, "a", from, noon.Add(-time.Duration(c.till)*time.Minute)))
				}
			}
			for node, results := range map[string]string{"fra": c.fra, "nyc": c.nyc} {
				order := []int{}
				for i := range len(results) {
					order = append(order, i)
				}
				if backwards {
					slices.Reverse(order)
				}
				for _, i := range order {
					if s := status[rune(results[i])]; s != "" {
						saw(b, ssh, node, s, noon.Add(-time.Duration(len(results)-1-i)*time.Minute))
					}
				}
			}
			r := b.Matrix(noon, "", 1).Rows[0].Recent[0]
			if got := marks(r); len(r) != board.RecentTurns || !strings.HasSuffix(got, c.want) {
				t.Errorf("%s (backwards: %t): %s, want %s at its end", name, backwards, got, c.want)
			}
		}
	}
}

// People with a screen reader get the latest results in words.
func TestRecentInWords(t *testing.T) {
	t.Parallel()
	if r := (board.Recent{events.StateOK, events.StateDown, events.StateOK}); r.String() != "1 DOWN, 2 OK" {
		t.Error(r)
	}
}
