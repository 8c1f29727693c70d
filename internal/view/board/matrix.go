package board

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// RowsPerPage is the maximum number of rows on a page of the matrix.
const RowsPerPage = 100

// Matrix is a table of checks and nodes with the latest result of each. Problems come first. The tests of a host that are OK share a
// row.
type Matrix struct {
	Nodes  []string `json:"nodes"`
	Rows   []Row    `json:"rows"`
	Find   string   `json:"find,omitempty"`
	Page   int      `json:"page"` // from 1
	Pages  int      `json:"pages"`
	Checks int      `json:"checks"` // matching ones, on all pages
}

// Row is one check, or all tests of a host that are OK, or all that are DOWN because another host is.
type Row struct {
	Host  string   `json:"host"`
	Tests []string `json:"tests"` // sorted
	State State    `json:"state"`
	Warn  bool     `json:"warning,omitempty"` // up, and a node reports a warning
	Quiet bool     `json:"quiet,omitempty"`   // people are not notified now
	Cells []Cell   `json:"cells"`             // one for each node

	Behind []string `json:"behind,omitempty"` // the hosts that are down and without which this one can't be reached
	Recent []Recent `json:"recent"`           // one for each test
}

// Sign returns the name of the sign in front of the row.
func (r Row) Sign() string { return sign(r.State, r.Warn) }

// Cell is the latest result on a node. For several tests, it has the worst status and the oldest time.
type Cell struct {
	Status  events.Status `json:"status,omitempty"` // empty: no result
	Time    time.Time     `json:"time,omitzero"`
	Old     bool          `json:"old,omitempty"`    // a newer result is overdue
	Output  string        `json:"output,omitempty"` // empty if the status is OK
	Elapsed events.Millis `json:"elapsed_ms,omitempty"`
	Test    string        `json:"test,omitempty"` // the one with this status; empty if it is OK

	Response events.Millis `json:"response_ms,omitempty"` // see events.Result.Response
}

// ResponseTime is events.Result.ResponseTime for a cell.
func (c Cell) ResponseTime() events.Millis { return cmp.Or(c.Response, c.Elapsed) }

// Matrix lists the checks whose names contain find, on pages of RowsPerPage rows.
func (b *Board) Matrix(now time.Time, find string, page int) Matrix {
	m := Matrix{Nodes: b.nodeNames(now), Find: find, Rows: []Row{}}
	find = strings.ToLower(find)
	var found []events.Check
	for c := range b.catalog.Checks {
		if find == "" || strings.Contains(strings.ToLower(c.Host+"/"+c.Test), find) {
			found = append(found, c)
		}
	}
	m.Checks = len(found)
	rows := b.rows(found, now)
	m.Pages = max(1, (len(rows)+RowsPerPage-1)/RowsPerPage)
	m.Page = min(max(1, page), m.Pages)
	rows = rows[(m.Page-1)*RowsPerPage : min(len(rows), m.Page*RowsPerPage)]
	recent := b.recent(now)
	for _, r := range rows {
		m.Rows = append(m.Rows, b.fill(r, m.Nodes, recent, now))
	}
	return m
}

// OfHost returns the matrix of one host, with one row for each check.
func (b *Board) OfHost(host string, now time.Time) Matrix {
	m := Matrix{Nodes: b.nodeNames(now), Rows: []Row{}, Page: 1, Pages: 1}
	state, recent := b.states(now), b.recent(now)
	for c := range b.catalog.Checks {
		if c.Host == host {
			m.Rows = append(m.Rows, b.fill(single(c, state(c)), m.Nodes, recent, now))
		}
	}
	slices.SortFunc(m.Rows, func(a, b Row) int { return strings.Compare(a.Tests[0], b.Tests[0]) })
	m.Checks = len(m.Rows)
	return m
}

// line is a row that has no cells yet, with its checks.
type line struct {
	Row
	checks []events.Check
}

func single(c events.Check, s events.CheckState) line {
	return line{Row{Host: c.Host, Tests: []string{c.Test}, State: stateOf[s], Warn: s == events.StateWarning}, []events.Check{c}}
}

// rank orders the rows: first the problems, then the outages that follow from others, then the checks that are OK.
func (r Row) rank() int {
	if len(r.Behind) > 0 {
		return 4
	}
	return rank[r.State]
}

var rank = map[State]int{Down: 0, Blind: 1, Suspected: 2, Pending: 3, OK: 5}

func (b *Board) rows(found []events.Check, now time.Time) []line {
	var rows []line
	type group struct {
		host  string
		state events.CheckState
	}
	folded, state, behind := map[group]int{}, b.states(now), b.behind()
	slices.SortFunc(found, events.Check.Compare)
	for _, c := range found {
		s, causes := state(c), behind[c]
		i, ok := folded[group{c.Host, s}]
		if !ok || s != events.StateOK && len(causes) == 0 {
			if s == events.StateOK || len(causes) > 0 {
				folded[group{c.Host, s}] = len(rows)
			}
			rows = append(rows, single(c, s))
			rows[len(rows)-1].Behind = hostsOf(causes)
			continue
		}
		rows[i].Tests, rows[i].checks = append(rows[i].Tests, c.Test), append(rows[i].checks, c)
	}
	slices.SortStableFunc(rows, func(a, b line) int {
		if a.State == b.State && a.Warn != b.Warn {
			return map[bool]int{true: -1, false: 1}[a.Warn]
		}
		return cmp.Compare(a.rank(), b.rank())
	})
	return rows
}

// stateOf maps the states of checks to those of this package. A check with a warning has no state of its own: it is up.
var stateOf = map[events.CheckState]State{
	events.StateDown: Down, events.StateBlind: Blind, events.StateSuspected: Suspected, events.StatePending: Pending, events.StateWarning: OK, events.StateOK: OK,
}

// up lists the nodes that are up.
func (b *Board) up(now time.Time) map[string]bool {
	up := map[string]bool{}
	for name, n := range b.nodes {
		if n.isUp(now) {
			up[name] = true
		}
	}
	return up
}

// severity orders the statuses. The worst one is shown for all tests of a host.
var severity = map[events.Status]int{events.OK: 1, events.Warning: 2, events.Unknown: 3, events.Timeout: 4, events.Fail: 5}

func (b *Board) fill(l line, nodes []string, recent func(events.Check) Recent, now time.Time) Row {
	r := l.Row
	r.Cells = make([]Cell, len(nodes))
	up := b.up(now)
	for _, c := range l.checks {
		def := b.catalog.Checks[c]
		r.Quiet, r.Recent = r.Quiet || b.Quiet(c, now) != nil, append(r.Recent, recent(c))
		for _, s := range b.results[c] {
			i, ok := slices.BinarySearch(nodes, s.node)
			if !ok || def.Sites > 0 && def.Stale(now.Sub(s.at)) && up[s.node] { // It ran the check once, to confirm an outage.
				continue
			}
			cell := &r.Cells[i]
			if cell.Time.IsZero() || s.at.Before(cell.Time) {
				cell.Time = s.at
			}
			cell.Old = cell.Old || def.Stale(now.Sub(s.at)) || len(up) > 0 && !up[s.node]
			if severity[s.status] > severity[cell.Status] {
				cell.Status, cell.Elapsed, cell.Response, cell.Output, cell.Test = s.status, s.elapsed, s.response, "", ""
				if s.status != events.OK {
					cell.Output, cell.Test = s.output, c.Test
				}
			}
		}
	}
	return r
}
