package dashboard

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// frame is the data of a template: the common parts of every page, and the page's own data.
type frame struct {
	View    string
	Title   string
	Now     time.Time
	Asked   time.Time // the page shows every change before this time
	Summary string
	State   board.State  // empty: the reader may not see it
	Causes  board.Causes // the problems of dmonitor itself
	Open    int          // outages
	Nodes   ballot
	NodesUp int
	OneNode bool   // see board.Board.OneNode
	Done    string // the result of the operator's last order
	Ready   bool   // all logs have been read
	Who     string // the operator who has logged in; empty: nobody
	Welcome bool   // that person has steps, and has just logged in
	Keyed   bool   // there is a cluster key, so people can log in
	Manual  bool   // the manual is installed
	Node    string
	Version string
	Here    string // this page's own address, to return to
	Root    string // see root
	Data    any

	may    func(what, host string) bool
	posted bool // it answers a form
}

// frame returns the data for a page's template.
func (d *Dashboard) frame(r *http.Request, name string, data any) frame {
	who := d.person(r)
	f := frame{
		View: name, Title: name, Now: d.now(), Asked: d.now(), Node: d.o.Node, Version: d.o.Version, Data: data, Here: r.URL.RequestURI(), Root: root(r),
		Who: who.Name, Keyed: d.ring() != nil, may: d.buttons(r), posted: r.Method == http.MethodPost,
	}
	if f.posted || name == "login" {
		f.Here = "/" // nobody can return to the address of a form's action
	}
	if t, ok := data.(interface{ Title() string }); ok {
		f.Title = t.Title()
	}
	if name == "status" || name == "login" || !d.mayRead(r, who) {
		return f
	}
	f.Manual = d.hasManual()
	file, _ := who.File()
	f.Done, f.Welcome = d.done(r), name == "overview" && len(file.Steps) > 0 && f.Now.Sub(who.Since) < doneFor
	f.Ready = d.watch.withBoard(r.Context(), func(b *board.Board) {
		o, ok := data.(overviewData) // counting many checks again would take a while
		if !ok {
			o.Overview = b.Overview(f.Now)
		}
		f.describe(b, o.Overview)
	})
	return f
}

// describe sets what every page says about the cluster.
func (f *frame) describe(b *board.Board, o board.Overview) {
	f.State, f.Summary, f.Causes, f.Open, f.NodesUp = o.State, o.Summary, o.Causes(), len(o.Open), o.NodesUp
	f.OneNode = b.OneNode(f.Now)
	for _, name := range b.NodesUp(f.Now) {
		f.Nodes.Cells = append(f.Nodes.Cells, cell{name, events.OK})
	}
	for _, name := range o.Absent {
		f.Nodes.Cells = append(f.Nodes.Cells, cell{name, events.Fail})
	}
	slices.SortFunc(f.Nodes.Cells, func(a, b cell) int { return strings.Compare(a.Node, b.Node) })
}

// ShowsVotes reports whether the votes on an event are worth showing. The only node may have had company at that time.
func (f frame) ShowsVotes(votes []events.NodeVote) bool { return !f.OneNode || len(votes) > 1 }

// May reports whether the reader may use a button: see Dashboard.buttons.
func (f frame) May(what, host string) bool { return f.may != nil && f.may(what, host) }

// Still reports whether the page stays as it is: it answers one question, or a form. Data can ask for that with a method Still.
func (f frame) Still() bool {
	_, asks := f.Data.(interface{ Still() })
	return asks || f.posted || slices.Contains([]string{"login", "problem", "why", "add"}, f.View)
}

// Reloads reports whether a browser without scripts reloads the page now and then. That would empty a long form, so data with a method
// HasForm prevents it.
func (f frame) Reloads() bool {
	_, form := f.Data.(interface{ HasForm() })
	return !f.Still() && !form
}

// Zone returns the zone of the page's times. The page's script changes both to the reader's.
func (f frame) Zone() string { return f.Now.Local().Format("MST") }

// OwnZone reports whether the page says itself in which zone its times are.
func (f frame) OwnZone() bool {
	return slices.Contains([]string{"oncall", "turn", "warning", "me"}, f.View)
}

// tab is an entry of the navigation.
type tab struct {
	Name, Path string
	Current    bool
}

// Tabs returns the navigation.
func (f frame) Tabs() []tab {
	is := func(views ...string) bool { return slices.Contains(views, f.View) }
	return []tab{
		{"Overview", "/", is("overview", "host", "check", "why", "add", "edit", "change", "tried")},
		{"Outages", "/outages", is("outages", "outage", "raise")},
		{"Silences", "/silences", is("silences", "confirm")},
		{"On call", "/oncall", is("oncall", "turn", "warning", "me")},
		{"Notifications", "/notices", is("notices", "trial", "recipients")},
		{"Reports", "/reports", is("reports", "expiring")},
		{"Nodes", "/nodes", is("nodes")},
		{"Status pages", incidentsPath, is("incidents", "group_page")},
	}
}
