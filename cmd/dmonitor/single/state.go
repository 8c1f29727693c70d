package single

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/base/machine"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// stateFile is in the data folder of a node that has run with --init.
const stateFile = "init.json"

// homeName is what a new node with --init is called, instead of by the id of its first container.
const homeName = "home"

// state is the content of stateFile. The zero value stands for a node without that file.
type state struct {
	Node string `json:"node"`
}

func (s state) exists() bool { return s.Node != "" }

func readState(data string) (s state, err error) {
	file := filepath.Join(data, stateFile)
	text, err := os.ReadFile(file)
	if err != nil {
		return state{}, nil //nolint:nilerr // Most nodes have no such file, and most users may not read the data folder.
	}
	if err := errors.Join(json.Unmarshal(text, &s), events.ValidateNode(s.Node)); err != nil {
		return state{}, fmt.Errorf("%s is damaged; remove it, and start dmonitor once with the node's name in DMONITOR_NODE", file)
	}
	return s, nil
}

func (s state) store(data string) error {
	text, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return folder.Replace(filepath.Join(data, stateFile), append(text, '\n'))
}

// Use says who needs the settings.
type Use int

// The uses.
const (
	Command Use = iota // any command but run
	Run                // run without --init, which keeps the web page on loopback
	RunInit
)

// Load is proc.Load with the defaults of a node that runs with --init, or has done so, and with the name of a single node that was
// restored. A variable that is set wins.
func Load(environ []string, host string, use Use) (proc.Env, error) {
	e, err := proc.Load(environ, host)
	if err != nil || e.BusURL != "" {
		return e, err
	}
	s, err := readState(e.Data)
	if err != nil {
		return e, err
	}
	name := s.Node
	if name == "" && !HasOtherNodes(&e) { // In a cluster, another machine may have the restored name.
		name = bus.RestoredName(e.Data)
		if isNew := !bus.HasRecords(e.Data); isNew && use == RunInit && machine.IsContainerID(host) {
			name = homeName
		}
	}
	environ = withDefault(environ, "NODE", name)
	if use == Run || use == Command && !s.exists() {
		return proc.Load(environ, host)
	}
	return proc.LoadForLAN(environ, host)
}

func withDefault(environ []string, name, value string) []string {
	if isSet(environ, name) {
		return environ
	}
	return append(slices.Clone(environ), proc.Prefix+name+"="+value)
}

// isSet reports whether a variable has a value. As in proc.Load, its last entry counts.
func isSet(environ []string, name string) bool {
	for _, entry := range slices.Backward(environ) {
		if value, ok := strings.CutPrefix(entry, proc.Prefix+name+"="); ok {
			return value != ""
		}
	}
	return false
}

// HasOtherNodes reports whether this machine is set up as one of several nodes.
func HasOtherNodes(e *proc.Env) bool {
	nodes := e.Nodes
	if len(nodes) == 0 {
		text, _ := os.ReadFile(filepath.Join(e.Config, confdir.NodesFile)) // A node without the file is alone.
		nodes, _ = confdir.ParseNodes(confdir.NodesFile, text)
	}
	return len(nodes) > 1
}
