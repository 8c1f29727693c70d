package validate

import (
	"cmp"
	"path"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/proc/named"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer"
)

// pageMail judges the status pages that people subscribe to by mail.
type pageMail struct {
	folder  confdir.Snapshot
	merged  *mergedFolder // nil: there is only the folder
	scope   source.Scope
	secrets named.Secrets
	inEnv   smtp.Options // of DMONITOR_SMTP_URL; zero if it isn't set, or not known here
	keyless bool         // there surely is no cluster key

	problems confdir.Problems
	notes    []string
}

// checkPageMail judges the pages of a folder on this machine. Installed is the folder in use.
func checkPageMail(s confdir.Snapshot, m *mergedFolder, e proc.Env, installed string, secrets named.Secrets) (confdir.Problems, []string) {
	j := pageMail{folder: s, merged: m, scope: source.FolderAlone, secrets: secrets, inEnv: accountIn(&e)}
	if m != nil {
		j.scope = source.AllSources
	}
	hasNode := m != nil || folder.Same(e.Config, installed)
	if hasNode && e.BusURL == "" { // Elsewhere, as on a laptop, the key is meant to be missing.
		j.keyless = !e.MakesOwnKey(s.Nodes) && lacksKey(e, e.Config) && lacksKey(e, installed)
	}
	return j.judge()
}

// lacksKey reports whether a node with some folder has no cluster key. checkKey reports one that can't be read.
func lacksKey(e proc.Env, folder string) bool {
	e.Config = folder
	ring, err := e.LoadKey()
	return ring == nil && err == nil
}

func (j *pageMail) judge() (confdir.Problems, []string) {
	for _, p := range j.folder.Pages {
		if p.Mail == nil {
			continue
		}
		if j.keyless {
			j.refuse(&p, "subscribe", "mail needs a cluster key, to encrypt the addresses", "create one with dmonitor keygen")
		}
		j.server(&p)
		j.sharing(&p)
		j.address(&p)
	}
	j.pagesElsewhere()
	return j.problems, j.notes
}

func fileOfPage(p *events.StatusPage) string {
	return path.Join(confdir.StatusDir, p.Name, confdir.PageFile)
}

func (j *pageMail) refuse(p *events.StatusPage, key, message, remedy string) {
	j.problems = append(j.problems, confdir.Problem{File: fileOfPage(p), Key: key, Message: key + ": " + message, Remedy: remedy})
}

func (j *pageMail) note(p *events.StatusPage, text string) {
	j.notes = append(j.notes, fileOfPage(p)+": "+text)
}

// cluster returns the cluster.yaml that would be in force; an empty one if there is none.
func (j *pageMail) cluster() *events.Cluster {
	c := j.folder.Cluster
	if j.merged != nil {
		c = j.merged.next.Cluster
	}
	return cmp.Or(c, &events.Cluster{})
}

// server checks a page's account like the one in cluster.yaml.
func (j *pageMail) server(p *events.StatusPage) {
	server, unreadable := j.secrets.PageMailServer(p.Mail)
	if unreadable != nil { // A checkout lacks the secrets, and most notes don't need them.
		server = named.PageMailServerAsWritten(p.Mail)
		server.Secret = events.NewSecretValue("not known here")
	} else if err := mailer.CheckPageServer(server); err != nil {
		j.refuse(p, "smtp_url", "with its secrets: "+err.Error(), "")
	}
	for _, note := range mailer.NotesOnServer(server, p.Mail.From) {
		j.note(p, note)
	}
}

// address checks where the links in the mails lead.
func (j *pageMail) address(p *events.StatusPage) {
	const (
		missing = "mail needs an address for the links in its mails"
		remedy  = "write public_url into " + confdir.ClusterFile + ", or url into this file"
	)
	switch address := customer.FormAddress(p, j.cluster()); {
	case address == "" && j.scope == source.AllSources:
		j.refuse(p, "subscribe", missing, remedy)
	case address == "":
		j.note(p, "subscribe: "+missing+"; unless another source has one, "+remedy)
	case !strings.HasPrefix(strings.ToLower(address), "https://"):
		j.note(p, "subscribe: the links in the mails lead to "+address+", but mail programs unsubscribe with one click only by https; use an https address")
	}
}
