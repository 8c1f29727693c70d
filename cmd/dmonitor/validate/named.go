package validate

import (
	"errors"
	"maps"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/proc/named"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer"
)

// namedSecrets returns the secrets that the files of a folder can name: its own, and those of the other sources. Another folder than the
// installed one, such as a checkout, can also name those in the installed one.
func namedSecrets(s confdir.Snapshot, m *mergedFolder, e *proc.Env, installed string) named.Secrets {
	own := confdir.Snapshot{Secrets: s.Secrets, Cluster: s.Cluster}.Catalog(e.Node)
	if m == nil {
		return named.Secrets{Catalog: &own, Config: e.Config}
	}
	own.Secrets = map[string]events.Secret{}
	if !folder.Same(e.Config, installed) {
		maps.Copy(own.Secrets, m.now.Secrets)
	}
	maps.Copy(own.Secrets, m.next.Secrets)
	return named.Secrets{Catalog: &own, Ring: m.ring, Config: e.Config}
}

// checkMailServer checks the mail server in cluster.yaml with its secrets, if they can be read here.
func checkMailServer(secrets named.Secrets) confdir.Problems {
	if c := secrets.Catalog.Cluster; c == nil || c.SMTPURL == "" {
		return nil
	}
	server, err := secrets.MailServer()
	if err != nil {
		return nil
	}
	if err := mailer.CheckServer(server); err != nil {
		return confdir.Problems{{File: confdir.ClusterFile, Message: "with its secrets: " + err.Error()}}
	}
	return nil
}

// notesOnMailServer returns what Microsoft would refuse about the mail server in cluster.yaml. A checkout lacks the secrets, and most
// notes don't need them.
func notesOnMailServer(secrets named.Secrets) (notes []string) {
	c := secrets.Catalog.Cluster
	if c == nil || c.SMTPURL == "" {
		return nil
	}
	server, err := secrets.MailServer()
	if err != nil {
		server = named.MailServerAsWritten(c)
		server.Secret = events.NewSecretValue("not known here")
	}
	for _, note := range mailer.NotesOnServer(server, c.MailFrom) {
		notes = append(notes, confdir.ClusterFile+": "+note)
	}
	return notes
}

// checkHeartbeat checks heartbeat_url with its secrets, if they can be read here.
func checkHeartbeat(secrets named.Secrets) confdir.Problems {
	_, err := secrets.Heartbeat()
	if _, unreadable := errors.AsType[*named.Error](err); err == nil || unreadable {
		return nil
	}
	return confdir.Problems{{File: confdir.ClusterFile, Message: "heartbeat_url, with its secrets: " + err.Error()}}
}

// notesOnCluster lists the settings in cluster.yaml that a variable overrides on this node, and what Microsoft would refuse about such a
// variable.
func notesOnCluster(c *events.Cluster, e *proc.Env) (notes []string) {
	notes = mailer.NotesOnSettings(e)
	if c == nil {
		return notes
	}
	for _, s := range []struct{ key, value, variable, own string }{
		{"smtp_url", c.SMTPURL, "SMTP_URL", e.SMTPURL},
		{"mail_from", c.MailFrom, "MAIL_FROM", e.MailFrom},
		{"url", c.URL, "HTTP_URL", e.HTTPURL},
		{"public_listen", c.PublicListen, "PUBLIC_LISTEN", e.PublicListen},
		{"heartbeat_url", c.Heartbeat, "HEARTBEAT_URL", e.HeartbeatURL},
	} {
		if s.value != "" && s.own != "" && s.own != s.value {
			notes = append(notes, confdir.ClusterFile+": "+proc.Prefix+s.variable+" is set here, and wins over "+s.key+" on this node")
		}
	}
	if c.HTTPS != nil && e.HasCertificate() {
		notes = append(notes, confdir.ClusterFile+": "+proc.Prefix+"HTTP_CERT is set here, and wins over https: auto on this node")
	}
	return notes
}
