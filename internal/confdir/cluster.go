package confdir

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// ClusterFile has the settings that are the same on all nodes. It may be in any one source.
const ClusterFile = "cluster.yaml"

var clusterKeys = append([]string{"smtp_url", "smtp_password", oauthKey, "mail_from", "url", "public_url", "public_listen", "heartbeat_url", checkFromKey}, httpsKeys...)

// ReadCluster reads only ClusterFile. The snapshot has Cluster and the secrets in the file, unless the file is missing, empty, or has a
// mistake outside check_from.
func ReadCluster(fsys fs.FS) (Snapshot, Problems) {
	r := &reader{fsys: fsys}
	r.cluster()
	return r.snapshot, r.problems
}

// cluster reads cluster.yaml. A password or a heartbeat's address in it becomes one of the node's secrets, and so is published only encrypted.
func (r *reader) cluster() {
	if _, err := fs.Stat(r.fsys, ClusterFile); errors.Is(err, fs.ErrNotExist) && !r.dangling(ClusterFile) {
		return
	}
	data, edited, ok := r.read(ClusterFile)
	if !ok {
		return
	}
	c, own, problems := parseCluster(data, r.mode(ClusterFile), edited)
	r.problems = append(r.problems, problems...)
	if len(problems) > 0 { // If only check_from has mistakes, the mail server must still work.
		c, own, problems = parseCluster(checkFromLines.ReplaceAll(data, nil), r.mode(ClusterFile), edited)
	}
	if len(problems) > 0 {
		return
	}
	if !c.HasSettings() && len(c.CheckFrom) == 0 { // An empty file on a new node must not take the settings from all others.
		return
	}
	if len(r.snapshot.Secrets)+len(own) > events.MaxSecrets { // All or none: half of them would go with the previous file.
		r.report(ClusterFile, "this node has too many secrets", "move the file to another node")
		return
	}
	for _, name := range slices.Sorted(maps.Keys(own)) {
		r.ownSecret(name, own[name], edited)
	}
	r.snapshot.Cluster = &c
}

// parseCluster reads cluster.yaml, and returns the secrets that stand in it by their reserved names. No problem quotes a value that may be secret.
func parseCluster(data []byte, mode fs.FileMode, edited time.Time) (events.Cluster, map[string]events.SecretValue, Problems) {
	l := &lines{file: ClusterFile, secret: true}
	c := events.Cluster{Edited: edited}
	own := map[string]events.SecretValue{}
	var server, password scalar
	fields := l.fields(data, clusterKeys)
	for _, f := range fields {
		if f.key == checkFromKey {
			c.CheckFrom = l.checkFrom(f)
			continue
		}
		if f.key == oauthKey || slices.Contains(httpsKeys, f.key) {
			continue
		}
		text := strings.TrimSpace(l.word(f))
		switch {
		case text == "":
		case f.key == "smtp_url":
			server = scalar{text, f.line}
		case f.key == "smtp_password":
			password = scalar{f.vals[0].text, f.line}
		case f.key == "heartbeat_url":
			c.Heartbeat, c.HeartbeatNames = l.heartbeatURL(scalar{text, f.line}, mode)
			if c.Heartbeat == events.HeartbeatSecret {
				own[c.Heartbeat] = events.NewSecretValue(text)
			}
		case strings.Contains(text, "{{"):
			l.report(f.line, f.key+": placeholders don't work here", "write the value itself; it is no secret")
		case f.key == "mail_from":
			c.MailFrom = l.mailFrom(scalar{text, f.line}, "dmonitor@example.com, or Monitoring <dmonitor@example.com>")
		case f.key == "public_url":
			c.PublicURL = l.publicURL(scalar{text, f.line})
		case f.key == "public_listen":
			c.PublicListen = l.publicListen(scalar{text, f.line})
		default:
			var err error
			if c.URL, err = PageURL(text); err != nil {
				l.report(f.line, "url: "+err.Error(), "")
			}
		}
	}
	oauth := l.oauth(fields, clusterMailSecret)
	c.HTTPS = l.https(fields, c.URL)
	l.publicWithHTTPS(fields, &c)
	if len(l.problems) > 0 { // What follows would miss the lines that are wrong.
		return c, nil, l.problems
	}
	account := l.mailAccount(server, password, oauth, clusterMailSecret)
	c.SMTPURL = account.url
	c.Secrets = account.names
	if oauth == nil {
		c.Password = l.mailSecret(account.secret, "a password", mode, own)
	} else {
		c.OAuth = &oauth.MailOAuth
		c.OAuth.Secret = l.mailSecret(account.secret, "a client secret", mode, own)
	}
	return c, own, l.problems
}

// mailSecret returns the name of the secret that has the value of smtp_password or client_secret. A value that is not only a name is added
// to own.
func (l *lines) mailSecret(value scalar, what string, mode fs.FileMode, own map[string]events.SecretValue) (name string) {
	switch {
	case value.text == "":
	case isOneSecret(value.text):
		name, _ = nameIn(value.text) // The caller reports a mistake.
	case !byName.MatchString(value.text) && mode.Perm()&tooOpen != 0:
		l.report(value.line, fmt.Sprintf("mode %#o is too open for %s", mode.Perm(), what), orByName)
	default:
		name = events.ClusterSecret
		own[name] = events.NewSecretValue(value.text)
	}
	return name
}

// keepCluster is Keep for cluster.yaml. What is secret in it is kept with the secrets.
func (s *Snapshot) keepCluster(old, fresh Snapshot, problems Problems) {
	s.Cluster = fresh.Cluster
	switch {
	case old.Cluster == nil || !problems.Cover(ClusterFile):
	case s.Cluster == nil:
		s.Cluster = old.Cluster
	case s.Cluster.CheckFrom == nil: // The mistake is in check_from.
		s.Cluster = new(*fresh.Cluster)
		s.Cluster.CheckFrom = old.Cluster.CheckFrom
	}
}
