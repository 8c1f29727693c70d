package plan

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Do is what a step does.
type Do int

// The kinds of steps. Values in brackets are in Step.Values.
const (
	Install         Do = iota // without starting anything
	WriteKey                  // the cluster's
	WriteCreds                // of a remote prober
	SetVariables              // [NAME=VALUE…]
	WriteList                 // [address…]
	Start                     // and enable; or start a machine again that is in no cluster yet
	Restart                   // a node or remote prober that runs, and wait until it is back
	Upgrade                   // install, and then Restart
	Restore                   // [source]: write its files into this node's folder
	WriteMail                 // cluster.yaml and the password
	AddRecipient              // [address]
	Revoke                    // [remote prober]
	Stop                      // and disable
	Forget                    // [node]
	ForgetProber              // [remote prober], which without auto works only when it has been reported as gone
	WriteHeartbeat            // heartbeat_url in cluster.yaml, and its secret
	CopyVariables             // [NAME…]: their lines on Step.From
	UnsetAgree                // only the marked line
	CopyFiles                 // [source]: Step.From reads its files in the cluster, for a node that hasn't started yet
	WriteBeatSecret           // unless a source has it by then
	RestoreFiles              // [source]: from the backup
	RestoreData               // [the time of the backup]
)

// A Step changes one machine.
type Step struct {
	Do      Do
	On      *Place
	From    *Place // for CopyVariables and CopyFiles
	Values  []string
	Removed []string // for WriteList: the names and lines of the nodes that leave
	Program Program  // for Install and Upgrade
	Down    bool     // the node isn't in the cluster, so its restart costs nothing
	Risk    string   // how it costs the cluster its majority

	DropsOwnKey bool // of WriteKey: nothing needs the key that the machine has made for itself
}

// String says what the step does.
func (s Step) String() string {
	values := strings.Join(s.Values, " ")
	switch s.Do {
	case Install:
		if s.Program.Package {
			return "install the package " + s.Program.Version
		}
		return "install this program (" + s.Program.Version + "), with its units and users"
	case WriteKey:
		return "write the cluster key"
	case WriteCreds:
		return "write credentials for the remote prober"
	case SetVariables:
		return "set " + values
	case WriteList:
		return "write nodes.txt"
	case Start:
		return "start " + s.On.Service
	case Restart:
		return "restart " + s.On.Service + ", and wait until it is back"
	case Upgrade:
		return fmt.Sprintf("upgrade from %s to %s, and wait until it is back", s.On.Version, s.Program.Version)
	case CopyVariables:
		return "copy " + strings.Join(s.Values, ", ") + " from " + s.From.Name
	case UnsetAgree:
		return "remove setup's line " + AgreeVar + "=1, so that two sites must agree"
	case WriteBeatSecret:
		return "create " + BeatSecretFile + ", for the addresses of jobs and the keys of senders"
	case RestoreFiles:
		return "restore the configuration files of " + values + " from the backup"
	case RestoreData:
		return "restore the history from the backup of " + values
	case Restore, CopyFiles:
		return "copy the configuration files of " + values + " from the cluster"
	case WriteMail:
		return "write the mail settings to cluster.yaml"
	case WriteHeartbeat:
		return "write the address of the outgoing heartbeat"
	case AddRecipient:
		return "add the recipient " + values
	case Revoke:
		return "revoke the credentials of " + values
	case Stop:
		return "stop and disable " + s.On.Service
	case ForgetProber:
		return "wait until " + values + " counts as gone, a minute at most, and forget it"
	default:
		return "forget " + values
	}
}

// A Plan is what setup does, in order.
type Plan struct {
	Nodes, Probers []*Place
	List           []string // nodes.txt at the end
	Leaving        []string // names of nodes and probers
	nodesLeaving   int      // how many of Leaving are nodes
	NewKey         bool
	KeyFrom        *Place // the node whose own key becomes the cluster key; nil: none
	Steps          []Step
	Notes          []string
	Todo           []string // what people must do afterwards
	Warnings       []string // about other things than the majority
	// Outdated is true if --upgrade would install something.
	Outdated bool
	// Weakened is true if a Risk comes from nodes that are down or empty. Other risks come with having one or two nodes.
	Weakened bool
	// NeedsPassword is true if WriteMail has no password for the mail server.
	NeedsPassword bool
	// LacksHeartbeat is true if the cluster has no outgoing heartbeat, and setup could give it one.
	LacksHeartbeat bool
}

// Has reports whether the plan has a step of one of these kinds.
func (p *Plan) Has(kinds ...Do) bool {
	return slices.ContainsFunc(p.Steps, func(s Step) bool { return slices.Contains(kinds, s.Do) })
}

// Risks returns the warnings, and the risks of all steps.
func (p *Plan) Risks() []string {
	all := slices.Clone(p.Warnings)
	for _, s := range p.Steps {
		if s.Risk != "" && !slices.Contains(all, s.Risk) {
			all = append(all, s.Risk)
		}
	}
	return all
}

func assignments(vars map[string]string) (all []string) {
	for _, name := range slices.Sorted(maps.Keys(vars)) {
		all = append(all, name+"="+vars[name])
	}
	return all
}

// EnoughRemain reports whether the nodes that stay are a majority even while all that leave still count.
func (p *Plan) EnoughRemain() bool {
	return len(p.List) < 2 || Majority(len(p.Nodes), len(p.List)+p.nodesLeaving)
}
