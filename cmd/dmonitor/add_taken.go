package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/single"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// refuseTaken returns an error if another source has one of the new checks. The new file would be the newest edit, and replace its settings.
func (c addCmd) refuseTaken(a *app, e *proc.Env) error {
	host := folderOfHost(c.Host)
	isNew := func(check events.Check) bool {
		if !events.SameHost(check.Host, host) || !slices.Contains(c.Tests, check.Test) {
			return false
		}
		own, _ := confdir.FilesOf(e.Config, check) // After an error, Add says what is wrong with the folder.
		return len(own) == 0
	}
	all, sure := a.knownSources(e)
	copies := source.CopiesElsewhere(all, e.Node, isNew)
	if len(copies) == 0 {
		if !sure { // People must be able to add a check while the cluster is down.
			fmt.Fprintln(a.stderr, "note: the cluster can't be asked whether another source has the check; if one has, dmonitor status will show a conflict")
		}
		return nil
	}
	var places, remedies []string
	for _, one := range copies {
		places = append(places, one.String())
		if remedy := one.HowToChange(e.Config); !slices.Contains(remedies, remedy) {
			remedies = append(remedies, remedy)
		}
	}
	switch {
	case c.url != "":
		remedies = append(remedies, "for another check, write its name after the URL")
	case c.Beat.Expect != "" && !copies[0].Off:
		remedies = append(remedies, "to see where its job reports: dmonitor checks "+copies[0].Check.String())
	}
	return hintError{fmt.Errorf("nothing was created: %s", strings.Join(places, "; ")), strings.Join(remedies, "; ")}
}

// folderOfHost returns a host as the sources spell it: in ASCII, and an IPv6 address without brackets.
func folderOfHost(host string) string {
	if strings.HasPrefix(host, "[") && strings.HasSuffix(host, "]") {
		return host[1 : len(host)-1]
	}
	name, _, _ := strings.Cut(host, ":")
	if ascii, ok := confdir.ASCIIHost(name); ok && events.ValidateHost(name) != nil {
		return ascii + host[len(name):]
	}
	return host
}

// knownSources returns the sources from the cluster, or else as this node has read them last. Then they are sure only if no other node can
// have changed them since.
func (a *app) knownSources(e *proc.Env) (all []events.Contribution, sure bool) {
	isUp := !isStopped(e)
	if isUp {
		if all, err := a.contributions(); err == nil {
			return all, true
		}
	}
	all, _ = bus.RememberedIn(e.Data) // Not everybody who may add a check may read that.
	return all, !isUp && !single.HasOtherNodes(e)
}
