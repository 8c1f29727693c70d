package main

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type credsShowCmd struct {
	File string `arg:"" help:"The credentials file."`
	JSON bool   `name:"json" help:"Print as JSON."`
}

// credsView is what `dmonitor creds show --json` prints.
type credsView struct {
	Kind      events.CredentialKind `json:"kind"`
	Name      string                `json:"name"`
	Site      string                `json:"site,omitempty"` // to which a prober is bound
	Issued    time.Time             `json:"issued"`
	Expires   *time.Time            `json:"expires"` // null: never
	Expired   bool                  `json:"expired"`
	Key       string                `json:"key"`      // fingerprint of the cluster key
	Accepted  *bool                 `json:"accepted"` // by the key file of this host; null: there is no readable one
	Revoked   *revokedView          `json:"revoked"`  // by the configuration folder of this host; null: not revoked there
	User      string                `json:"user"`
	Publish   []string              `json:"publish"`
	Subscribe []string              `json:"subscribe"`
}

// revokedView is a revocation.
type revokedView struct {
	Before  time.Time `json:"before"` // credentials issued at that time or earlier are refused
	Because string    `json:"because,omitempty"`
	File    string    `json:"file"`
}

// Help is shown under the command's flags.
func (credsShowCmd) Help() string {
	return "On a node, this also shows whether its cluster key accepts the credentials, and whether revoked.d in its configuration folder\n" +
		"revokes them. It doesn't read the folders of other nodes. The exit code is 1 if the credentials are not valid."
}

// Run describes a credentials file, and reports whether this host's own folder revokes it.
func (c credsShowCmd) Run(a *app) error {
	creds, err := key.OpenCreds(c.File)
	if err != nil {
		return err
	}
	v := viewCreds(creds.Credential, time.Now())
	if e, err := a.env(); err == nil {
		if ring, err := e.LoadKey(); err == nil && ring != nil {
			accepted := ring.Accepts(v.Key)
			v.Accepted = &accepted
		}
		v.Revoked = revokedHere(e, creds.Credential)
	}
	unhealthy := v.Expired || v.Revoked != nil || v.Accepted != nil && !*v.Accepted
	if c.JSON {
		return printJSON(a.stdout, v, exitIf(unhealthy))
	}
	table(a.stdout, []string{"kind", string(v.Kind)}, v.rows(creds.Credential))
	return exitIf(unhealthy)
}

// revokedHere returns the revocation in this host's revoked.d that applies to these credentials; nil: there is none.
func revokedHere(e proc.Env, c key.Credential) *revokedView {
	r, ok := earlierRevocation(e, events.Revocation{Kind: c.Kind, Name: c.Name})
	if !ok || !r.Refuses(c.Kind, c.Name, c.Issued) {
		return nil
	}
	return &revokedView{Before: r.Before, Because: r.Because, File: revokedFile(e, r)}
}

func viewCreds(c key.Credential, now time.Time) credsView {
	v := credsView{Kind: c.Kind, Name: c.Name, Site: c.Site, Issued: c.Issued, Key: c.KeyID, User: c.User}
	if !c.Expires.IsZero() {
		v.Expires, v.Expired = &c.Expires, !now.Before(c.Expires)
	}
	v.Publish, v.Subscribe = events.Rights(c.Kind, c.Name)
	v.Publish, v.Subscribe = list(v.Publish), list(v.Subscribe)
	return v
}

func (v credsView) rows(c key.Credential) [][]string {
	expiry, made := goodUntil(c), v.Key
	if v.Expired {
		expiry = "no: EXPIRED on " + moment(c.Expires)
	}
	switch {
	case v.Accepted == nil:
	case *v.Accepted:
		made += ", accepted on this host"
	default:
		made += ", NOT ACCEPTED on this host"
	}
	rows := [][]string{
		{"name", v.Name},
		{"issued", moment(v.Issued)},
		{"valid", expiry},
	}
	if v.Site != "" {
		rows = append(rows, []string{"site", v.Site})
	}
	if c.Basis == key.BasisPerson {
		rows = append(rows, []string{"person", confdir.PersonFile(v.Name) + " limits them, and they end when it is removed"})
	}
	if r := v.Revoked; r != nil {
		text := "REVOKED on " + moment(r.Before) + ", by " + r.File
		if r.Because != "" {
			text += ": " + r.Because
		}
		rows = append(rows, []string{"revoked", text})
	}
	return append(rows, [][]string{
		{"cluster key", made},
		{"user", v.User},
		{"may", mayDo(v.Kind, v.Name)},
	}...)
}

// mayDo describes for people the rights that events.Rights lists as subjects.
func mayDo(kind events.CredentialKind, name string) string {
	switch kind {
	case events.CredentialNode:
		return "do everything"
	case events.CredentialProber:
		return "receive the jobs of " + name + " and publish its results"
	case events.CredentialReader:
		return "receive outage events"
	case events.CredentialOperator:
		return "read what the commands of dmonitor show, acknowledge, silence, run checks, and forget nodes"
	default:
		return "do nothing"
	}
}
