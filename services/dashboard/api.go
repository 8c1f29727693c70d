package dashboard

import (
	"cmp"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/internal/source"
	views "github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/copies"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// These are the answers below /api. People's programs read them, so they may get fields, but never lose or change one. Templates use these
// types too, and the types in them. A field that only a template needs has the tag json:"-", or is in the data of its page, which may embed
// the answer. TestJSONShapes fails for every field that isn't recorded.

type apiOverview struct {
	board.Overview
	Matrix board.Matrix `json:"matrix"`
}

type apiHost struct {
	events.HostFile
	Quiet          *board.Quiet   `json:"quiet,omitempty"`
	Matrix         board.Matrix   `json:"matrix"`
	Unacknowledged []events.Check `json:"unacknowledged"` // checks that are DOWN
}

type apiCheck struct {
	events.Check
	board.Detail
	Beats     *views.Beats   `json:"beats,omitempty"` // of a heartbeat check
	History   []board.Strip  `json:"history"`
	Latency   board.Chart    `json:"latency"`                     // of the last day, hour by hour
	Runs      board.Chart    `json:"latency_hour"`                // of the last hour, run by run
	RunsSince time.Time      `json:"latency_hour_since,omitzero"` // the oldest stored run, if older ones of this hour are lost
	Rounds    []events.Round `json:"rounds"`                      // of the last week, the newest first, without their tapes
	Outages   []board.Span   `json:"outages"`                     // of 90 days, the newest first
	Lacks     []string       `json:"lacks,omitempty"`
	Paused    *events.Pause  `json:"paused,omitempty"`
	Addresses string         `json:"addresses,omitempty"` // see why.OtherAddress

	FailedTries *why.FailedTries `json:"failed_tries,omitempty"` // in the stored results of the last hour

	// Only while the check is down for too few nodes. An outage has its own.
	Where  *events.Where  `json:"where,omitempty"`
	Traces []events.Trace `json:"traces,omitempty"`
}

func (c checkData) released() apiCheck { return c.apiCheck }

type apiWhy why.Answer

func (a whyData) released() apiWhy { return apiWhy(a) }

type apiOutage struct {
	board.Span
	Opening *events.Outage  `json:"opening,omitempty"`
	Closing *events.Outage  `json:"closing,omitempty"`
	Story   []board.Step    `json:"story"` // all events, oldest first
	File    events.HostFile `json:"host_file"`
	Wanted  []string        `json:"recipients"` // of the check, by the present configuration
	Traces  []events.Trace  `json:"traces,omitempty"`
	Lacks   []string        `json:"lacks,omitempty"`
}

type apiNodes struct {
	Nodes     []board.Node        `json:"nodes"`
	Members   []bus.Member        `json:"members"` // of the bus; only those that answer
	Away      []string            `json:"away"`    // addresses in nodes.txt at which no member answers
	Conflicts []events.Conflict   `json:"conflicts"`
	Troubles  []board.OpenTrouble `json:"troubles"`
	Problems  []board.Problem     `json:"problems"` // which the nodes report about themselves
	Lacks     []string            `json:"lacks,omitempty"`

	FileConflicts []change.Conflict `json:"file_conflicts"`   // about all but the definitions of checks
	Sources       []source.Row      `json:"sources"`          // of the configuration in force
	Copies        *copies.Count     `json:"copies,omitempty"` // nil: no node reports them
}

type apiNotices struct {
	Waiting    uint64             `json:"waiting"`
	Queued     []queued           `json:"queued"`     // the first of them
	Failed     []events.Delivery  `json:"failed"`     // of the last week, the newest first
	Sent       []events.Delivery  `json:"sent"`       // the same
	Suppressed []events.Remark    `json:"suppressed"` // notifications that were not sent on purpose
	Silences   []silenced         `json:"silences"`   // in force
	Recipients []events.Recipient `json:"recipients"`
	OnCall     []oncall.Present   `json:"on_call"` // in each rota
	Forms      recipientForms     `json:"-"`
	Lacks      []string           `json:"lacks,omitempty"`

	Everybody []reached `json:"-"`

	titles map[events.Check]string // of alerts
}

// titled is something about a check, and what people call its test.
type titled[T any] struct {
	It   T
	Name string
}

// Called returns a check with the name of its test, or the title of its alert.
func (n apiNotices) Called(c events.Check) titled[events.Check] {
	return titled[events.Check]{c, cmp.Or(n.titles[c], c.Test)}
}

// Named is Called for deliveries.
func (n apiNotices) Named(list []events.Delivery) (all []titled[events.Delivery]) {
	for _, d := range list {
		all = append(all, titled[events.Delivery]{d, n.Called(d.Check).Name})
	}
	return all
}

// queued is a notification that waits to be sent.
type queued struct {
	Recipient string       `json:"recipient"`
	Created   time.Time    `json:"created"`
	Event     events.Event `json:"event,omitempty"` // empty: it is about dmonitor itself, or a bulletin
	Bulletin  string       `json:"bulletin,omitempty"`
	events.Check
}

// silenced is a silence, and the checks that it matches now.
type silenced struct {
	events.Silence
	Checks    []events.Check `json:"checks"`         // the first of them
	More      int            `json:"more,omitempty"` // how many others
	Unmatched bool           `json:"unmatched"`      // it matches no check: perhaps its pattern has a typo
	NoAlert   bool           `json:"-"`              // it is by label, and matches no open alert
}

type apiTrial struct {
	By         string            `json:"by,omitempty"` // empty: nobody has asked this node for a test since it was started
	Began      time.Time         `json:"began,omitzero"`
	Running    bool              `json:"running"`
	Failure    string            `json:"failure,omitempty"`
	Results    []events.TrialRow `json:"results"`
	Recipients []string          `json:"recipients"` // who can get a test
	People     []string          `json:"-"`          // who has steps
	Forms      recipientForms    `json:"-"`
}

type apiAdd struct {
	Tests    []Test `json:"tests"`
	Writable bool   `json:"writable"`
}

func (a addData) released() apiAdd { return apiAdd{a.Tests, a.Writable} }

type apiIncidents struct {
	Pages     []customer.Page       `json:"pages"`
	Audiences []subscriber.Audience `json:"subscribers,omitempty"`
}

func (d incidentsData) released() apiIncidents { return apiIncidents{d.Pages, d.Audiences} }

// apiPublic is what everybody may see: no nodes, no plugin output, no addresses.
type apiPublic struct {
	Time    time.Time     `json:"time"`
	Limited bool          `json:"limited"` // dmonitor has an urgent problem of its own, or hasn't read the outages
	Checks  []publicCheck `json:"checks"`
}

type publicCheck struct {
	Host  string      `json:"host"`
	Test  string      `json:"test"`
	Up    bool        `json:"up"`
	Known bool        `json:"known"`          // there are results of the check
	Since time.Time   `json:"since,omitzero"` // zero: for more than 90 days
	Days  board.Strip `json:"days"`
}
