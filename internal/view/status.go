package view

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/outlier"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/copies"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Status is what is down, and whether dmonitor itself is OK.
type Status struct {
	Summary string            `json:"summary"`
	Nodes   []events.Presence `json:"nodes"`
	Checks  int               `json:"checks"`
	Down    []events.Outage   `json:"down"`
	Quiet
	Warnings   []Warning            `json:"warnings"`
	Suspected  []SuspectedCheck     `json:"suspected"`
	Partial    []PartialOutage      `json:"partial"`
	Blind      []board.BlindCheck   `json:"blind"`
	Conflicts  []events.Conflict    `json:"conflicts"`
	Overload   []events.DroppedRuns `json:"overload"`
	Scheduler  string               `json:"scheduler"` // the node that is the scheduler
	Pending    uint64               `json:"notices_pending"`
	Failed     []events.Delivery    `json:"notices_failed"` // of the last day
	Recipients int                  `json:"recipients"`
	Troubles   []events.Trouble     `json:"troubles"`          // open troubles of dmonitor itself in the log
	Operators  int                  `json:"operators"`         // recipients who are notified of troubles
	Trouble    string               `json:"trouble,omitempty"` // why the log can't be read or written now
	Waiting    *time.Time           `json:"notices_waiting_since,omitempty"`
	Well       bool                 `json:"well"`     // dmonitor itself has no urgent problem
	Itself     []Finding            `json:"itself"`   // its problems
	Problems   []NodeProblem        `json:"problems"` // reported by the nodes about themselves; Itself has them, too
	Notes      []string             `json:"notes"`    // hints about this machine or this answer, which are no problems
	OnCall     []oncall.Present     `json:"on_call"`  // in each rota

	FileConflicts []change.Conflict `json:"file_conflicts"` // about all but the definitions of checks

	Copies       *copies.Count `json:"copies,omitempty"`        // nil: no node reports them
	AddingCopies bool          `json:"adding_copies,omitempty"` // copies are missing, and nobody has to act yet

	QueueUnknown bool `json:"-"` // the leaders haven't answered, so Scheduler, Pending and Waiting are missing

	NodesUp   int                                `json:"-"` // as in Summary: remote probers count, too
	AllNodes  int                                `json:"-"`
	Members   Nodes                              `json:"-"`
	MoreBlind int                                `json:"-"` // checks that are blind and not in Blind
	Behind    map[events.Check]events.Check      `json:"-"` // outages that follow from another one, which is the value
	Failing   map[events.Check][]events.NodeVote `json:"-"` // for each outage, the latest results of the nodes that report DOWN now
	Extents   []events.Extent                    `json:"-"`
	Outliers  outlier.Nodes                      `json:"-"` // Suspected and Partial have their checks, too

	catalog      events.Catalog
	majorityLost bool            // Trouble may also mean that only this node is cut off from the leader
	unread       error           // why Failed may be incomplete
	madeUp       map[string]bool // the notices in Failed that are missed calls, and no problem
	recipients   []channelRecipient
	histories    []store.History // only while the cluster key is being changed
	lists        listKeys        // likewise
	ring         *key.Ring       // this host's cluster key; nil: unknown
}

// Facts is what the state of the checks is computed from.
type Facts struct {
	Known
	Members  Nodes
	Health   []events.Health
	Troubles []events.Trouble // that are open, the oldest first
	Findings []events.Finding
}

// StatusOf returns the part of the status that the page shows, too. The page's board decides it.
func StatusOf(f *Facts, now time.Time) Status {
	b := f.Board(now)
	b.Health(f.Health)
	for _, t := range f.Troubles {
		b.Trouble(t, 1)
	}
	for _, one := range f.Findings {
		b.Finding(one)
	}
	b.Members(func(node string) events.Role { return bus.RoleOf(node, f.Members.members) }, f.Members.silent())
	b.Hidden(f.Members.Links.Apart()) // The arbiter that has answered may be one of a pair, also if this node reaches both.
	o := b.Overview(now)
	s := Status{
		Summary: o.Summary, Nodes: list(f.Nodes), Checks: o.Checks, Down: []events.Outage{}, Blind: b.BlindChecks(now), MoreBlind: f.Others[events.StateBlind],
		Conflicts: list(f.Catalog.Conflicts), Overload: list(f.Overload), Troubles: list(f.Troubles), Problems: ProblemsOf(f.Health), Members: f.Members,
		Recipients: len(f.Catalog.Recipients), Operators: len(f.Catalog.Operators()), OnCall: oncall.OnCall(f.Catalog, now),
		Quiet: quietOf(f.Catalog, now), Failed: []events.Delivery{}, Notes: emptyGroups(&f.Catalog), Behind: map[events.Check]events.Check{},
		FileConflicts: change.FileConflicts(f.Catalog), Copies: copies.Of(f.Members.members), Failing: map[events.Check][]events.NodeVote{},
	}
	if len(f.answer.Suggested) > 0 {
		s.Notes = append(s.Notes, suggestCheckFrom(f.answer.Suggested))
	}
	s.NodesUp = o.NodesUp
	s.AllNodes = o.Nodes
	s.catalog = f.Catalog
	s.Extents = f.answer.Extents
	s.Outliers = f.answer.Outliers
	if !f.answered {
		s.Extents = b.Extents(now)
		s.Outliers = b.Outliers(&o)
	}
	for _, g := range o.Groups() {
		for _, child := range g.Children {
			s.Behind[child.Check] = g.Check
		}
	}
	for _, open := range o.Open {
		s.Down = append(s.Down, f.Last[open.Check].Outage)
		s.Failing[open.Check] = open.Failing
	}
	slices.SortFunc(s.Down, func(a, b events.Outage) int { return cmp.Or(a.Opened.Compare(b.Opened), a.Check.Compare(b.Check)) })
	s.listDoubts(&o, b, f.Results, now)
	return s
}
