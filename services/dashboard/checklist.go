package dashboard

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// checkList is the table of checks.
type checkList struct {
	board.List
	Available map[events.Check]string
	Pager     pager

	OffersPages bool // the reader may make a status page for a group
}

// count is the number of checks in a state.
type count struct {
	State board.Shown
	N     int
}

func (c count) String() string {
	switch c.State {
	case board.Shown(events.StateOK):
		return "OK"
	case board.Shown(events.StateWarning):
		return "warning" + strings.TrimSuffix("s", one(c.N))
	default:
		return string(c.State)
	}
}

// counts lists the states that some checks have, the worst first.
func counts(c board.Counts) (all []count) {
	for _, s := range board.AllShown {
		if n := c.States[s]; n > 0 {
			all = append(all, count{s, n})
		}
	}
	return all
}

// Counts lists the states of all checks.
func (l checkList) Counts() []count { return counts(l.All) }

// Sum describes a group: "5 checks: 1 down, 1 warning".
func (checkList) Sum(s board.Section) string {
	var parts []string
	for _, c := range counts(s.Counts) {
		if c.State != board.Shown(events.StateOK) {
			parts = append(parts, fmt.Sprint(c.N, " ", c))
		}
	}
	switch {
	case len(parts) > 0:
		return events.Count(s.Checks, "check") + ": " + strings.Join(parts, ", ")
	case s.Checks == 1:
		return "1 check, OK"
	default:
		return events.Count(s.Checks, "check") + ", all OK"
	}
}

// Named reports whether the nodes' names fit above their cells.
func (l checkList) Named() bool {
	return len(l.Nodes) <= fewNodes && !slices.ContainsFunc(l.Nodes, func(n string) bool { return len(n) > 5 })
}

// Headings reports whether the groups have headings.
func (l checkList) Headings() bool { return l.Grouped && !l.Flat }

// Ballot returns the votes of a check.
func (checkList) Ballot(l board.Entry) ballot {
	switch {
	case l.NoBeatYet:
		return newBallot(l.Votes, "").withoutResults()
	case l.Open == nil:
		return newBallot(l.Votes, "")
	case l.Open.Acknowledged() != nil || l.Quiet != nil:
		return newBallot(l.Votes, "agreed acked")
	default:
		return newBallot(l.Votes, "agreed")
	}
}

// Said returns what the plugin says, unless that is only its verdict. The row names the host already.
func (checkList) Said(l board.Entry) string {
	if out := l.Output(); !strings.EqualFold(strings.TrimSpace(out), "ok") {
		return fold.AboutHost(fold.Reason(out), l.Host)
	}
	return ""
}

// Alone names the nodes that report down.
func (checkList) Alone(l board.Entry) string {
	return strings.Join(events.Sites(l.Votes, events.Down), " and ")
}

// stroke is the lines of one kind in the picture of recent results.
type stroke struct{ Class, Path string }

// turnWidth is the width of a result in that picture, which is 180 wide and 20 high.
const turnWidth = 180 / board.RecentTurns

// Lanes draws the recent results of a check, one lane for each node. A heartbeat check has one lane, because all nodes see the same beats.
func (checkList) Lanes(l board.Entry) (all []stroke) {
	paths := map[string]string{}
	draw := func(y float64, classOf func(turn int) string) {
		for from, to := 0, 1; to <= board.RecentTurns; to++ {
			if class := classOf(from); to == board.RecentTurns || classOf(to) != class {
				paths[class] += fmt.Sprintf("M%d %.3gh%d", from*turnWidth, y, (to-from)*turnWidth)
				from = to
			}
		}
	}
	ofState := func(classes map[events.CheckState]string) {
		draw(10, func(turn int) string { return classes[l.Recent[turn]] })
	}
	ofState(map[events.CheckState]string{events.StateDown: "outage"})
	if l.NoBeatYet {
		draw(10, func(int) string { return "off" })
	} else if l.Heartbeat {
		ofState(map[events.CheckState]string{
			events.StateOK: "runs", events.StateWarning: "warn", events.StateDown: "down", events.StateSuspected: "down", events.StateBlind: "off", events.StatePending: "off",
		})
	} else {
		apart := min(6, 24/float64(max(1, len(l.Lanes))))
		for i, lane := range l.Lanes {
			draw(10+apart*(float64(i)-float64(len(l.Lanes)-1)/2), func(turn int) string { return cell{Status: lane[turn]}.Class() })
		}
	}
	for _, class := range []string{"outage", "off", "ok", "runs", "warn", "down"} {
		if paths[class] != "" {
			all = append(all, stroke{class, paths[class]})
		}
	}
	return all
}

// perPage is how many lines a long table has on one page.
const perPage = 100

// pager links the pages of a long table.
type pager struct {
	Page, Pages int
	at          *url.URL
}

// paged returns the lines on the page that an address asks for.
func paged[T any](at *url.URL, all []T) ([]T, pager) {
	p := pager{Pages: max(1, (len(all)+perPage-1)/perPage), at: at}
	p.Page = min(max(1, pageOf(at)), p.Pages)
	return all[(p.Page-1)*perPage : min(len(all), p.Page*perPage)], p
}

func pageOf(at *url.URL) int {
	page, _ := strconv.Atoi(at.Query().Get("page")) // none is the first
	return page
}

// To returns the address of the page that is so many pages further on.
func (p pager) To(further int) string {
	q := p.at.Query()
	q.Set("page", strconv.Itoa(p.Page+further))
	return p.at.EscapedPath() + "?" + q.Encode()
}
