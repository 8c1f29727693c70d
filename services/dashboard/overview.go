package dashboard

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/outlier"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	maxFind   = 100 // bytes of a search text
	mostCards = 12

	openedCookie = "dmonitor_opened" // board.Search.Open; groups.js writes it
)

// overviewData is the data of the first page.
type overviewData struct {
	board.Overview

	Cards      board.Cards
	List       checkList
	Result     board.SearchResult
	Listed     []board.SharedWarning
	Outliers   outlier.Nodes // Partial and Dismissed lack what these explain
	OnCall     []oncall.Present
	Recipients int
	Senders    int // of alerts
	Forms      recipientForms
	Changes    []changeWords // that the reader may make to the checks that were found
	stage      store.WelcomeStage
	unread     bool // open outages may be missing
}

// Title returns the title of the browser's tab.
func (o overviewData) Title() string { return o.Summary }

func (d *Dashboard) overview(r *http.Request) (overviewData, error) {
	var o overviewData
	ready := d.watch.withBoard(r.Context(), func(b *board.Board) { o = newOverview(b, searchOf(r), d.now()) })
	if ready {
		d.welcome(r, &o)
	}
	d.offered.remember(o.Cards)
	d.complete(&o.List, r)
	o.List.OffersPages = d.buttons(r)("page", "")
	o.Changes = changesFor(d.person(r))
	return o, nil
}

func (d *Dashboard) overviewJSON(r *http.Request) (o apiOverview, _ error) {
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		at, s := d.now(), searchOf(r)
		o = apiOverview{b.Overview(at), b.Matrix(at, s.Find, s.Page)}
	})
	return o, nil
}

func searchOf(r *http.Request) board.Search {
	q := r.URL.Query()
	s := board.Search{Find: events.Cut(q.Get("find"), maxFind), Flat: q.Get("by") == "host", Page: pageOf(r.URL)}
	if opened, err := r.Cookie(openedCookie); err == nil {
		s.Open = opened.Value
	}
	return s
}

func newOverview(b *board.Board, s board.Search, at time.Time) overviewData {
	o := overviewData{Overview: b.Overview(at), List: checkList{List: b.List(s, at)}, OnCall: oncall.OnCall(b.Known(), at), Recipients: len(b.Known().Recipients)}
	o.Cards, o.Senders = b.Cards(o.Overview, mostCards), len(b.Known().Inbound)
	o.Listed = o.SharedWarnings()
	o.Outliers = b.Outliers(&o.Overview)
	o.Partial = slices.DeleteFunc(o.Partial, func(f events.Finding) bool { return o.Outliers.Explain(f.Votes) })
	o.Dismissed = slices.DeleteFunc(o.Dismissed, func(r events.Round) bool { return o.Outliers.Explain(r.Votes) })
	o.Result = b.SearchResult(s.Find, at)
	o.unread = b.Unread()
	return o
}

// complete adds to a list what the board doesn't know.
func (d *Dashboard) complete(l *checkList, r *http.Request) {
	l.Available, l.Pager = d.available(l.List), pager{l.Page, l.Pages, r.URL}
}

// MoreReported returns the warnings of other tools beyond the first ten warnings. The list of checks doesn't have them.
func (o overviewData) MoreReported() []board.SharedWarning {
	return slices.DeleteFunc(slices.Clone(o.Listed[min(len(o.Listed), 10):]), func(w board.SharedWarning) bool { return w.Alert == nil })
}

// headline is the first line of the overview: the news, and an aside.
type headline struct{ News, Aside string }

// Headline returns the first line. It says that all is OK only if that is known.
func (o overviewData) Headline(ready bool) headline {
	states := o.List.All.States
	switch {
	case len(o.Open) > 0:
		return o.outages()
	case o.unread:
		return headline{"Outages are unknown", ": this node has not read them yet"}
	case !ready:
		return headline{News: "Loading"}
	case o.List.All.Checks == 0 && len(o.Warnings)+o.Senders == 0:
		return headline{News: "Welcome to dmonitor"}
	case o.NodesUp == 0:
		return headline{"No node is up", ", so nothing is monitored"}
	case o.Blind > 0:
		return headline{events.Count(o.Blind, "blind check"), ": too few nodes can run " + itThem(o.Blind)}
	case o.State == board.Trouble:
		return headline{"No outages", ", but dmonitor has a problem"}
	case len(o.Warnings) > 0:
		return headline{"No outages", ", " + events.Count(len(o.Warnings), "warning")}
	case states[board.Shown(events.StateOK)] < o.List.All.Checks, o.Checks == 0:
		return headline{News: "No outages"}
	case o.Checks == 1:
		return headline{News: "The check is OK"}
	default:
		return headline{News: fmt.Sprintf("All %d checks are OK", o.Checks)}
	}
}

func (o overviewData) outages() headline {
	h := headline{News: events.Count(len(o.Open), "outage")}
	if len(o.Open) > 1 {
		h.News += " on " + events.Count(o.Cards.Hosts, "host")
	}
	switch o.Cards.Waiting {
	case 0:
	case len(o.Open):
		h.Aside = ", not acknowledged"
	default:
		h.Aside = fmt.Sprintf(", %d not acknowledged", o.Cards.Waiting)
	}
	return h
}

// hostCard is a host with outages, on a page.
type hostCard struct {
	board.Card
	Page frame
}

// Ballot returns the votes as they are now.
func (c hostCard) Ballot() ballot {
	if c.Calm() {
		return newBallot(c.Now, "large agreed acked")
	}
	return newBallot(c.Now, "large agreed")
}

// Agreement says how many nodes report down now: "all 3 nodes agree".
func (c hostCard) Agreement() string {
	if c.Alert != nil {
		return "reported by " + c.ReportedBy
	}
	sites := map[string]bool{}
	for _, v := range c.Now {
		sites[v.Site] = true
	}
	down, all, voter := len(events.Sites(c.Now, events.Down)), len(sites), events.Voter(events.HaveSites(c.Now))
	switch {
	case down == 0:
		return "no " + voter + " reports down now"
	case all == 1:
		return "the only " + voter + " reports down"
	case down == 1:
		return fmt.Sprintf("1 of %d %ss reports down", all, voter)
	case down == all:
		return fmt.Sprintf("all %d %ss agree", all, voter)
	default:
		return fmt.Sprintf("%d of %d %ss agree", down, all, voter)
	}
}

// Pattern returns what the card's button silences: one check, or the host.
func (c hostCard) Pattern() string {
	if len(c.Down) == 1 {
		return c.Check.String()
	}
	return c.Host
}

// hostPage is the data of a host's page.
type hostPage struct {
	apiHost
	Cards    board.Cards
	List     checkList
	Warnings []board.Warned // of other tools
}

// Title returns the title of the browser's tab.
func (h hostPage) Title() string { return h.Host }

func (d *Dashboard) hostPage(r *http.Request) (hostPage, error) {
	data, err := d.host(r)
	if err != nil {
		return hostPage{}, err
	}
	h := hostPage{apiHost: data}
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		at := d.now()
		h.List.List = b.List(board.Search{Host: h.Host, Flat: true, Page: pageOf(r.URL)}, at)
		h.Cards, h.Warnings = b.CardsOf(h.Host, at), b.AlertWarnings(h.Host)
	})
	d.offered.remember(h.Cards)
	d.complete(&h.List, r)
	return h, nil
}
