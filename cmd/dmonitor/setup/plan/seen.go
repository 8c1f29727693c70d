package plan

import (
	"cmp"
	"slices"
	"strings"
)

// The systemd units, of which a machine runs one.
const (
	NodeUnit   = "dmonitor"
	BusUnit    = "dmonitor-bus"
	ProberUnit = "dmonitor-prober"
)

// The variables that setup writes to /etc/default/dmonitor.
const (
	NodeVar   = "DMONITOR_NODE"
	ClientVar = "DMONITOR_CLIENT_LISTEN"
	URLVar    = "DMONITOR_BUS_URL"
	CredsVar  = "DMONITOR_BUS_CREDS"
	AgreeVar  = "DMONITOR_AGREE"
)

// Auto is the default of AgreeVar, which follows the number of sites.
const Auto = "auto"

// CredsFile is where a remote prober gets its credentials.
const CredsFile = "/etc/dmonitor/prober.creds"

// Role is what the command line says about a machine.
type Role int

// The roles.
const (
	Node    Role = iota
	Prober       // --prober
	Leaving      // only --remove names it
)

// Machine is what one look at a machine has shown.
type Machine struct {
	Target      string // as it was typed
	Role        Role
	Here        bool     // setup runs on it, and reaches no other machine
	Unreachable string   // why ssh failed; then only the fields up to Aliases count
	Silent      bool     // nothing answers there; sudo and host keys are not the reason
	Address     string   // as "host:port", for nodes.txt
	Fixed       bool     // the command line gave Address
	Aliases     []string // other addresses by which nodes.txt may list it

	Identity      string // the same only for one running machine; empty: not known
	Hostname      string // as a node's name
	Arch          string // as Debian writes it
	Systemd, Dpkg bool
	NoTar         bool
	Version       string // of the package, or else of the program; empty: not installed
	TooOld        bool   // see IsTooOld
	Packaged      bool
	Sum           string // of the program, if it is from no package

	Unit            string // the one that runs or is enabled; empty: none
	Active, Enabled bool
	Stale           bool              // the process runs a program that has been replaced
	Env, Running    map[string]string // in /etc/default/dmonitor, and in the process
	MarkedAgree     bool              // the file has the line AgreeVar=1 that setup wrote for 1.2
	OwnAgree        string            // the value of AgreeVar without that line, in the file or in the unit

	Keys       []string // the names of its cluster keys, the one in use first
	OwnKey     string   // the name of the key that it has made for itself; empty: it has none
	List       []string // nodes.txt
	Removed    []string // the names and lines of the nodes that setup has taken out of it
	Member     bool     // it has a copy of a cluster's history
	Single     bool     // it has the history of a node that runs alone
	HasData    bool     // its data folder has these, or anything else
	Restored   string   // the sum of the backup that setup has restored into that folder
	HasFiles   bool     // checks, recipients or the like
	Files      []string // their paths in /etc/dmonitor
	Sums       Folder   // of these files; only for a restore. The sum of a short secret is a secret
	HasPlugins bool
	Recipients []string
	Revoked    []string // remote probers
	Mail       *Mail    // cluster.yaml; nil: it has none
	Creds      *Creds   // nil: it has none that can be used
	View       *View    // nil: it doesn't answer

	HasHeartbeat  bool // its cluster.yaml has heartbeat_url
	SameHeartbeat bool // and that is the wanted address

	SharesHeartbeat bool // its HeartbeatVar is the wanted address, or one that a node has
}

// Mail is what setup writes to cluster.yaml.
type Mail struct {
	URL, From string
	Login     bool  // the server needs a password, or with OAuth a client secret
	Password  bool  // wanted: one was given; seen: it has one, and no other than the given one
	OAuth     OAuth // zero: the login is by password
}

// OAuth is smtp_oauth without its secret.
type OAuth struct{ TokenURL, ClientID, Scope string }

// ByToken reports whether the login is by OAuth.
func (m Mail) ByToken() bool { return m.OAuth != OAuth{} }

// hasLoginOf reports whether a file has the wanted login, with its secret. A command that names neither OAuth nor a password keeps either
// kind: people repeat their first command to add a node.
func (m Mail) hasLoginOf(want Mail) bool {
	eitherKind := !want.ByToken() && !want.Password
	return m.URL == want.URL && m.Password && (eitherKind || m.OAuth == want.OAuth)
}

// wouldLoseOAuth reports whether a password would replace OAuth for the same mailbox. That is most likely an old command, repeated.
func (m Mail) wouldLoseOAuth(want Mail) bool {
	wantsPassword := want.Login && !want.ByToken() && !m.hasLoginOf(want)
	return m.ByToken() && m.URL == want.URL && wantsPassword
}

// Creds are a remote prober's credentials.
type Creds struct{ Name, Key, Site string }

// View is what a node says about its cluster.
type View struct {
	Nodes   []Peer
	Sources []Source // nil: not known
	Trouble string   // why it has no majority
	Copies  *Copies  // nil: not known

	InMajority []string // the nodes that count in the majority; nil: not known
}

// Copies is what "dmonitor status" says about the copies of the data.
type Copies struct {
	MayFail int `json:"may_fail"`
	Have    int `json:"have"`
	Want    int `json:"want"`

	Adding bool `json:"-"` // the missing ones are on their way
}

// Complete reports whether only the nodes that are down lack their copies, and one more may fail if there are three nodes or more.
func (c Copies) Complete(up, all int) bool {
	return c.Have+max(all-up, 0) >= c.Want && (all < 3 || c.MayFail > 0)
}

// Peer is a row of "dmonitor nodes".
type Peer struct {
	Name, Address string
	Up, Member    bool
	Site          string // empty: not known
	OnlyBus       bool   // it is up, and runs no checks
}

// Source is a row of "dmonitor config list".
type Source struct {
	Name, Kind         string
	Files              int // that are stored
	Checks, Recipients int
	NoFiles            string `json:"no_files"`     // why none are stored
	ClusterFile        bool   `json:"cluster_file"` // its cluster.yaml is in force
	Heartbeat          bool   // and has heartbeat_url
	BeatSecret         *bool  `json:"beat_secret"` // it has secrets.d/ping; nil: the node's release doesn't say
}

// Program is something that can be installed.
type Program struct {
	File          string
	Package       bool
	Arch, Version string
	Sum           string // of File
}

// Want is the rest of the command line.
type Want struct {
	Programs  []Program // the packages, or else setup's own program
	Release   bool      // the packages come from --release
	Upgrade   bool
	Remove    []string
	Notify    []string
	Mail      Mail
	Backup    *Backup                                  // nil: nothing is restored
	Heartbeat bool                                     // an address for the outgoing heartbeat was given
	Nearest   func(name string, known []string) string // guesses what a mistyped name in Remove means
}

func (m *Machine) clustered() bool { return len(m.List) > 1 }

// fresh reports whether the machine has nothing of a node's past. A package that started by itself doesn't change that.
func (m *Machine) fresh() bool {
	isOnlyStored := func(s Source) bool { return s.Kind == "applied" || s.Kind == "page" || s.Kind == "old" }
	return !m.Member && !m.HasFiles && !slices.ContainsFunc(cmp.Or(m.View, &View{}).Sources, isOnlyStored)
}

// surelyUnused is fresh without the benefit of the doubt. A node that is stopped doesn't say whether it has applied folders.
func (m *Machine) surelyUnused() bool {
	saysItsSources := m.View != nil && m.View.Sources != nil
	return m.fresh() && (saysItsSources || !m.Single)
}

// acceptedKeys returns the names of all keys whose credentials the machine accepts after the setup.
func (m *Machine) acceptedKeys() []string {
	if m.OwnKey == "" || m.surelyUnused() {
		return m.Keys
	}
	return append(slices.Clone(m.Keys), m.OwnKey)
}

// name returns the name under which the machine starts today.
func (m *Machine) name() string { return cmp.Or(m.Env[NodeVar], m.Hostname) }

// Host returns an address without its port.
func Host(address string) string {
	return strings.Trim(address[:max(strings.LastIndex(address, ":"), 0)], "[]")
}

// Port returns the port of an address.
func Port(address string) string { return address[strings.LastIndex(address, ":")+1:] }

// Line returns an address as people write it in nodes.txt.
func Line(address string) string { return strings.TrimSuffix(address, ":2929") }

func lines(addresses []string) string {
	var all []string
	for _, a := range addresses {
		all = append(all, Line(a))
	}
	return strings.Join(all, ", ")
}

func sameSet(a, b []string) bool {
	return slices.Equal(slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b)))
}

// Majority reports whether so many nodes are more than half of all.
func Majority(up, all int) bool { return up > all/2 }
