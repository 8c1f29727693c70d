package main

import (
	"context"
	"errors"
	"maps"
	"os/user"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/rules/rights"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// person returns the name for orders if the credentials have none: the user who is logged in, also with sudo.
func (a *app) person() string {
	for _, v := range a.environ {
		if name, ok := strings.CutPrefix(v, "SUDO_USER="); ok && name != "" {
			return proc.NodeName(name)
		}
	}
	u, err := user.Current()
	if err != nil {
		return proc.NodeName(a.host)
	}
	return proc.NodeName(u.Username)
}

// operatorOf returns the name in the credentials of somebody who must ask a node to change anything; empty for whoever may do it herself.
func operatorOf(env proc.Env) (string, error) {
	if env.BusCreds == "" {
		return "", nil
	}
	creds, err := key.OpenCreds(env.BusCreds)
	if err != nil || creds.Kind == events.CredentialNode {
		return "", err
	}
	return creds.Name, nil
}

// grant returns what the command may change. The node decides that; a command asks only to fit its request to the person's hosts.
func (a *app) grant(b *bus.Bus) rights.Grant {
	unlimited := rights.Grant{Role: events.Operator}
	env, _ := a.env() // The command has connected with these settings.
	creds, err := key.OpenCreds(env.BusCreds)
	if err != nil || creds.Kind != events.CredentialOperator {
		return unlimited
	}
	ctx, cancel := context.WithTimeout(a.ctx, askTimeout)
	defer cancel()
	catalog, err := b.Catalog(ctx)
	if err != nil {
		return unlimited
	}
	return rights.OfCredentials(&catalog, creds.Name, creds.Basis == key.BasisPerson)
}

// do sends an order in the name of the person.
func (a *app) do(b *bus.Bus, o events.Order, answer func(events.Result)) (bus.Done, error) {
	o.By = a.person()
	done, err := b.Do(a.ctx, o, answer)
	if refusal.Is(err, refusal.Forbidden) {
		return done, err
	}
	if err == nil || errors.Is(err, bus.ErrNotFound) || errors.Is(err, bus.ErrOldMember) || a.ctx.Err() != nil {
		return done, err
	}
	return done, hintError{err, "the history can't be written: are more than half of the nodes in nodes.txt up?"}
}

// whatIsDown lists some of the checks that are down. It returns "" if there are none.
func whatIsDown(ctx context.Context, b *bus.Bus) string {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	open, err := b.OpenOutages(ctx)
	if err != nil {
		return "the other outages can't be read right now; see dmonitor status"
	}
	down := slices.Collect(maps.Keys(open))
	if len(down) == 0 {
		return ""
	}
	return "DOWN: " + someOf(down)
}
