package validate

import (
	"errors"
	"fmt"
	"io/fs"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/machine"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
)

// checkKey reads the cluster key as a process that starts does, which would refuse what is wrong with it. A key that this
// user may not read is no mistake in it: that is a note. So is that several nodes have none, unless own says that the folder is this
// host's, and dmonitor would refuse to start here.
func checkKey(e *proc.Env, who machine.User, nodes []string, own bool) (problem *confdir.Problem, note string) {
	path, named := e.KeyPath()
	ring, err := e.LoadClusterKey()
	if ring != nil {
		err = who.CanRead(path)
	}
	switch {
	case ring != nil && err != nil:
		p := &confdir.Problem{File: proc.KeyFile, Message: err.Error(), Remedy: fmt.Sprintf("chgrp %s and chmod 0640", who.Name)}
		if named {
			p.File = path
		}
		return p, ""
	case errors.Is(err, fs.ErrPermission):
		return nil, "not checked: " + err.Error()
	case err != nil:
		p := keyProblem(path, err)
		p.File = proc.KeyFile
		if named {
			p.File = path
		}
		return p, ""
	case ring == nil && len(nodes) > 1 && !e.Insecure:
		missing := fmt.Sprintf("%d nodes, but no cluster key at %s", len(nodes), path)
		remedy := "copy it from another node; for the first node: dmonitor keygen -o " + path
		if own && errors.Is(e.CheckStart(nodes, nil), bus.ErrNoKey) {
			return &confdir.Problem{File: proc.KeyFile, Message: missing, Remedy: remedy}, ""
		}
		return nil, missing + ": " + remedy
	default:
		return nil, ""
	}
}

// keyProblem takes the path and the line out of an error about the key file: both have fields of their own.
func keyProblem(path string, err error) *confdir.Problem {
	text := err.Error()
	if _, rest, ok := strings.Cut(text, path); ok {
		text = strings.TrimPrefix(rest, ":")
	}
	number, rest, _ := strings.Cut(text, ":")
	line, err := strconv.Atoi(number)
	if err == nil {
		text = rest
	}
	return &confdir.Problem{Line: line, Message: strings.TrimSpace(text)}
}
