package events

import (
	"strings"
	"time"
)

// StatesRequest asks for the present state of all checks. The answer describes some of them in detail.
type StatesRequest struct {
	Pattern string `json:"pattern,omitempty"` // describe the checks that match it (Groups.Match)
	Unusual bool   `json:"unusual,omitempty"` // describe those that are DOWN, blind or suspected, and those with a warning
	Blind   int    `json:"blind,omitempty"`   // of the blind ones, only so many, those with a DOWN vote first; 0: all
	List    bool   `json:"list,omitempty"`    // name the others, instead of only counting them
	Wrong   bool   `json:"wrong,omitempty"`   // name none that is OK
	Open    bool   `json:"open,omitempty"`    // instead of all that: the open outages, as the log has them
	Ended   bool   `json:"ended,omitempty"`   // with Open: also the ends of the last minutes
	Memory  bool   `json:"memory,omitempty"`  // instead of all that: the memories, for a reader that has the results
}

// Validate returns an error if a field breaks the rules.
func (r *StatesRequest) Validate() error {
	if r.Pattern == "" {
		return nil
	}
	return ValidatePattern(r.Pattern)
}

// States is the present state of all checks as an arbiter knows it: its answer to a StatesRequest. It has that part of the merged
// configuration which is about the checks that it describes.
type States struct {
	Node       string             `json:"node"`                // that answers
	Present    []Presence         `json:"present,omitempty"`   // the latest message of each node that is up, sorted by name
	Described  []DescribedCheck   `json:"described,omitempty"` // with them the checks of their parents, if they are DOWN
	Listed     []ListedChecks     `json:"listed,omitempty"`
	Others     map[CheckState]int `json:"others,omitempty"` // counts the checks that are neither described nor listed
	Hosts      []HostFile         `json:"hosts,omitempty"`
	Off        []ListedChecks     `json:"off,omitempty"` // that are switched off, if checks are listed
	Paused     []Pause            `json:"paused,omitempty"`
	Recipients []Recipient        `json:"recipients,omitempty"`
	Rotas      []Rota             `json:"rotas,omitempty"`
	Conflicts  []Conflict         `json:"conflicts,omitempty"`
	Empty      []GroupList        `json:"empty,omitempty"` // the complete lists of the groups that have no hosts
	Dropped    []DroppedRuns      `json:"dropped,omitempty"`

	FileConflicts []FileConflict `json:"file_conflicts,omitempty"`

	People   []Person  `json:"people,omitempty"` // those who have steps, without their rights and logins
	Swaps    []Swap    `json:"swaps,omitempty"`  // Rotas are without them
	Absences []Absence `json:"absences,omitempty"`
	Inbound  []Inbound `json:"inbound,omitempty"`

	Extents  []Extent  `json:"extents,omitempty"`  // if the unusual checks are described
	Outliers []Outlier `json:"outliers,omitempty"` // likewise

	// Suggested are entries for check_from, if the unusual checks are described: only these nodes have ever reached these private hosts.
	Suggested []CheckFrom `json:"suggested,omitempty"`

	Memories []Memory `json:"memories,omitempty"` // of the checks that have a silent private address, or a dispute

	Open    []LoggedOutage `json:"open,omitempty"`
	HasOpen bool           `json:"has_open,omitempty"` // Open is complete; false if the node couldn't read the log
}

// LoggedOutage is an event with its place in the log.
type LoggedOutage struct {
	Outage
	Seq    uint64    `json:"seq"`
	Stored time.Time `json:"stored"`
}

// Outlier is a node or a remote prober that fails most of its checks, or abstains from them, while other nodes pass them.
type Outlier struct {
	Node     string `json:"node"`
	Checks   int    `json:"checks"`
	Example  Check  `json:"example"`
	Output   string `json:"output,omitempty"`   // of the example
	Abstains bool   `json:"abstains,omitempty"` // from all these checks
}

// Extent says how far a failure reaches, when a test is DOWN on several hosts of a group.
type Extent struct {
	Group    string   `json:"group"`
	Test     string   `json:"test"`
	Hosts    int      `json:"hosts"`              // in the group
	Down     int      `json:"down"`               // hosts with an outage of the test
	Answered int      `json:"answered,omitempty"` // other hosts on which the test was up after the failure began
	Earlier  bool     `json:"earlier,omitempty"`  // some of those answers are over two minutes old
	Fine     []string `json:"fine,omitempty"`     // other tests that were OK on all failed hosts after the failure began, sorted
}

// DescribedCheck is the definition of a check, and what is known about its state.
type DescribedCheck struct {
	Definition
	Votes  []NodeVote `json:"votes,omitempty"`  // the latest result of each node
	Outage *Outage    `json:"outage,omitempty"` // the event that opened it; nil: the check isn't DOWN
	Since  time.Time  `json:"since,omitzero"`   // since when some sites report DOWN, too few for an outage; zero: unknown
	Flaky  string     `json:"flaky,omitempty"`  // the output of its FindingFlaky; empty: it has none

	// Judgement is the arbiter's answer. An alert has none, and neither has an answer of 1.4.
	Judgement Judgement `json:"judgement,omitzero"`
	// Insiders are the nodes that have reached its private host, if another site never has. Beside 1.4, they stand in for the judgement.
	Insiders []string `json:"insiders,omitempty"`
}

// ListedChecks are checks of a host that are alike.
type ListedChecks struct {
	Host       string     `json:"host"`
	Tests      []string   `json:"tests"`
	State      CheckState `json:"state,omitempty"`
	From       string     `json:"from,omitempty"` // as in Definition
	Group      string     `json:"group,omitempty"`
	Recipients []string   `json:"only,omitempty"`

	NoRecipients bool `json:"no_recipients,omitempty"`
}

// Definition returns what is known about the definition of one of the tests.
func (l *ListedChecks) Definition(test string) Definition {
	return Definition{
		Host: l.Host, Test: test, From: l.From, Group: l.Group, Recipients: l.Recipients, NoRecipients: l.NoRecipients,
	}
}

// DroppedRuns says that a node has more checks than it can run.
type DroppedRuns struct {
	Node    string `json:"node"`
	Dropped int    `json:"dropped"` // checks whose latest run it dropped
	Checks  int    `json:"checks"`  // that it runs
}

// ProblemOverload is the kind of the Problem in which a node says what overloads it.
const ProblemOverload = "overload"

// OutputDropped begins the output of a result whose check was not run because the node is overloaded. Other versions compare it.
const OutputDropped = "dropped: this node has more to do than it can run"

// Add adds another part of the same answer.
func (s *States) Add(part *States) {
	s.Node, s.Paused = part.Node, append(s.Paused, part.Paused...)
	s.Present, s.Described, s.Listed = append(s.Present, part.Present...), append(s.Described, part.Described...), append(s.Listed, part.Listed...)
	s.Hosts, s.Off, s.Recipients = append(s.Hosts, part.Hosts...), append(s.Off, part.Off...), append(s.Recipients, part.Recipients...)
	s.Rotas, s.Conflicts, s.Dropped = append(s.Rotas, part.Rotas...), append(s.Conflicts, part.Conflicts...), append(s.Dropped, part.Dropped...)
	s.FileConflicts, s.Inbound = append(s.FileConflicts, part.FileConflicts...), append(s.Inbound, part.Inbound...)
	s.People, s.Swaps, s.Absences = append(s.People, part.People...), append(s.Swaps, part.Swaps...), append(s.Absences, part.Absences...)
	s.Empty = append(s.Empty, part.Empty...)
	s.Extents = append(s.Extents, part.Extents...)
	s.Outliers = append(s.Outliers, part.Outliers...)
	s.Suggested = append(s.Suggested, part.Suggested...)
	s.Memories = append(s.Memories, part.Memories...)
	s.Open = append(s.Open, part.Open...)
	s.HasOpen = s.HasOpen || part.HasOpen
	for state, n := range part.Others {
		if s.Others == nil {
			s.Others = map[CheckState]int{}
		}
		s.Others[state] += n
	}
}

// Catalog returns the part of the merged configuration that the states have. It lacks the checks that are only listed.
func (s *States) Catalog() Catalog {
	c := Catalog{Checks: make(map[Check]Definition, len(s.Described)), Conflicts: s.Conflicts, FileConflicts: s.FileConflicts, Paused: s.Paused}
	for i := range s.Described {
		if d := &s.Described[i]; d.Outage != nil && d.Outage.Alert != nil {
			if c.Alerts == nil {
				c.Alerts = map[Check]Reported{}
			}
			c.Alerts[d.Check] = Reported{Alert: *d.Outage.Alert, By: d.Outage.ReportedBy}
		} else {
			c.Checks[d.Check] = d.Definition
		}
	}
	for _, i := range s.Inbound {
		if c.Inbound == nil {
			c.Inbound = map[string]Inbound{}
		}
		c.Inbound[i.Name] = i
	}
	for _, h := range s.Hosts {
		if c.Hosts == nil {
			c.Hosts = make(map[string]HostFile, len(s.Hosts))
		}
		c.Hosts[h.Host] = h
	}
	c.Groups = groupsOf(c.Hosts)
	c.Lists = s.Empty
	for _, l := range s.Off {
		for _, test := range l.Tests {
			if c.Off == nil {
				c.Off = map[Check]string{}
			}
			c.Off[Check{Host: l.Host, Test: test}] = l.From
		}
	}
	for _, r := range s.Recipients {
		c.Recipients = append(c.Recipients, r.joined(c.Groups))
	}
	for _, r := range s.Rotas {
		if c.Rotas == nil {
			c.Rotas = map[string]Rota{}
		}
		c.Rotas[strings.ToLower(r.Name)] = r
	}
	c.Logins.People, c.Swaps, c.Absences = s.People, s.Swaps, s.Absences
	c.changeRotas()
	return c
}

// Configure adds what the catalog says about the described hosts and their parents, and about everybody who may be notified. Of hosts whose
// checks are only listed, it adds the groups and the maintenance windows.
func (s *States) Configure(c *Catalog, described []Check, at time.Time, listed bool) {
	s.Recipients, s.Conflicts, s.FileConflicts, s.Paused = c.Recipients, c.Conflicts, c.FileConflicts, c.Paused
	for _, l := range c.Lists {
		if !l.Complete.IsZero() && len(c.Groups[l.Group]) == 0 {
			s.Empty = append(s.Empty, l)
		}
	}
	for _, r := range c.Rotas {
		s.Rotas = append(s.Rotas, r.With(nil, nil))
	}
	s.Swaps, s.Absences = c.Swaps, c.Absences
	for _, p := range c.Logins.People {
		if len(p.Steps) > 0 {
			s.People = append(s.People, Person{Name: p.Name, Steps: p.Steps, Zone: p.Zone, Edited: p.Edited})
		}
	}
	for _, i := range c.Inbound {
		s.Inbound = append(s.Inbound, i)
	}
	added := map[string]bool{}
	var add func(host string)
	add = func(host string) {
		h, ok := c.Hosts[host]
		if !ok || added[host] {
			return
		}
		added[host] = true
		s.Hosts = append(s.Hosts, h)
		for _, p := range h.Parents {
			name, _, _ := strings.Cut(p, "/")
			add(name)
		}
	}
	for _, check := range described {
		add(check.Host)
	}
	for host, h := range c.Hosts {
		if added[host] {
			continue
		}
		_, _, closed := c.Maintenance(host, at)
		if closed || listed && len(h.Windows)+len(h.Groups) > 0 {
			s.Hosts = append(s.Hosts, HostFile{Host: host, Windows: h.Windows, Groups: h.Groups})
		}
	}
	if !listed {
		return
	}
	for check, node := range c.Off {
		s.Off = append(s.Off, ListedChecks{Host: check.Host, Tests: []string{check.Test}, From: node})
	}
}
