package prober

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// FromCreds returns the settings that follow from the credentials file with which a prober connects to the bus (DMONITOR_BUS_URL,
// DMONITOR_BUS_CREDS): the node's name, because the bus accepts no other, and its site, if the credentials are bound to one. There are
// none if the environment names no such file. The error is a usage error (proc.ErrUsage) if DMONITOR_NODE or DMONITOR_SITE differ or the
// credentials aren't a prober's. An unreadable file is no usage error: it may be there later.
func FromCreds(environ []string) (settings map[string]string, err error) {
	set := map[string]string{}
	for _, v := range environ {
		name, value, _ := strings.Cut(v, "=")
		set[name] = value
	}
	path, given, site := set[proc.Prefix+"BUS_CREDS"], set[proc.Prefix+"NODE"], set[proc.Prefix+"SITE"]
	if path == "" || set[proc.Prefix+"BUS_URL"] == "" {
		return nil, nil
	}
	c, err := key.OpenCreds(path)
	if err != nil {
		return nil, proc.CredsError(err, "dmonitor creds prober NAME")
	}
	switch {
	case c.Kind != events.CredentialProber && c.Kind != events.CredentialNode:
		return nil, fmt.Errorf("%w: %sBUS_CREDS: %s has credentials of kind %s, but a prober needs its own; make them on a node with: dmonitor creds prober %s",
			proc.ErrUsage, proc.Prefix, path, c.Kind, cmp.Or(given, "NAME"))
	case given != "" && given != c.Name:
		return nil, fmt.Errorf("%w: %sNODE is %s, but the credentials in %s are for %s; remove %sNODE, or make others on a node with: dmonitor creds prober %s",
			proc.ErrUsage, proc.Prefix, given, path, c.Name, proc.Prefix, given)
	case c.Site != "" && site != "" && site != c.Site:
		return nil, fmt.Errorf("%w: %sSITE is %s, but the credentials in %s are for the site %s; remove %sSITE, or make others on a node with: dmonitor creds prober %s --site %s",
			proc.ErrUsage, proc.Prefix, site, path, c.Site, proc.Prefix, c.Name, site)
	}
	settings = map[string]string{proc.Prefix + "NODE": c.Name}
	if c.Site != "" {
		settings[proc.Prefix+"SITE"] = c.Site
	}
	return settings, nil
}

// siteProof returns the proof that this node is at its site: made with the cluster key, or from its credentials. It is empty if it has
// neither.
func siteProof(p *proc.Process) func() string {
	return func() string {
		if ring := p.Ring(); ring != nil {
			return ring.SiteProof(p.Env.Node, p.Env.Site)
		}
		if p.Env.BusCreds == "" {
			return ""
		}
		c, err := key.OpenCreds(p.Env.BusCreds) // It may have been replaced.
		if err != nil || c.Name != p.Env.Node || c.Site != p.Env.Site {
			return ""
		}
		return c.SiteProof
	}
}
