package events

import (
	"cmp"
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"
)

// ClusterSecret is the name under which a password or a client secret that stands in cluster.yaml itself is among a node's secrets. No other
// file may use it.
const ClusterSecret = "cluster.yaml"

// HeartbeatSecret is the same for the address of the outgoing heartbeat.
const HeartbeatSecret = ClusterSecret + ".heartbeat"

// Cluster is cluster.yaml: the settings that are the same on all nodes. An empty field isn't set there.
type Cluster struct {
	SMTPURL  string    `json:"smtp_url,omitempty"`        // without a password; it may name secrets
	Password string    `json:"password_secret,omitempty"` // the name of the secret that has the mail server's password; see ClusterSecret
	MailFrom string    `json:"mail_from,omitempty"`
	URL      string    `json:"url,omitempty"`     // of the page
	HTTPS    *HTTPS    `json:"https,omitempty"`   // nil unless https is auto
	Secrets  []string  `json:"secrets,omitempty"` // those that the mail settings name, sorted
	Edited   time.Time `json:"edited"`

	OAuth *MailOAuth `json:"smtp_oauth,omitempty"` // instead of Password

	Heartbeat      string   `json:"heartbeat_secret,omitempty"` // the name of the secret that has heartbeat_url; see HeartbeatSecret
	HeartbeatNames []string `json:"heartbeat_names,omitempty"`  // the secrets that heartbeat_url names, sorted

	PublicListen string `json:"public_listen,omitempty"` // host:port, with only what needs no login
	PublicURL    string `json:"public_url,omitempty"`    // as in the file; see CommonURL

	CheckFrom   []CheckFrom `json:"check_from,omitempty"`
	CheckFromIn string      `json:"-"` // the source whose check_from is in force; set by Merge

	From   string `json:"-"` // the source whose file is in force; set by Merge
	Sealed string `json:"-"` // ClusterSecret of that source, so that no server gets the password in another copy of the file; set by Merge

	SealedHeartbeat string `json:"-"` // likewise HeartbeatSecret
}

// CommonURL returns the address at which jobs, senders of alerts and the readers of status pages reach any node: public_url, or else url.
// It is empty if there is none. A url that only leads through a tunnel, such as http://localhost:8080, is none. c may be nil.
func (c *Cluster) CommonURL() string {
	switch {
	case c == nil:
		return ""
	case c.PublicURL != "":
		return c.PublicURL
	case leadsToOwnMachine(c.URL):
		return ""
	}
	return c.URL
}

func leadsToOwnMachine(address string) bool {
	u, err := url.Parse(address)
	if err != nil {
		return false
	}
	name := strings.ToLower(u.Hostname())
	ip, _ := netip.ParseAddr(name) // zero for a name
	return ip.IsLoopback() || name == "localhost" || strings.HasSuffix(name, ".localhost")
}

// HTTPS has the settings of https: auto. An empty field has its default.
type HTTPS struct {
	Authority string   `json:"acme_url,omitempty"`  // the address of its ACME directory
	Root      string   `json:"acme_root,omitempty"` // further certificates to trust for that address, in PEM
	Contact   string   `json:"acme_email,omitempty"`
	Skip      []string `json:"acme_skip,omitempty"` // names that get no certificate, sorted
	HTTPPort  int      `json:"http_port,omitempty"`
	HTTPSPort int      `json:"https_port,omitempty"`
}

func (h *HTTPS) validate() error {
	const maxRoot, maxPort = 16 << 10, 65535
	if h == nil {
		return nil
	}
	if len(h.Skip) > MaxList || min(h.HTTPPort, h.HTTPSPort) < 0 || max(h.HTTPPort, h.HTTPSPort) > maxPort {
		return fmt.Errorf("https: want at most %d names in acme_skip, and ports up to %d", MaxList, maxPort)
	}
	err := cmp.Or(validateText("acme_url", h.Authority, maxGlob), validateText("acme_root", h.Root, maxRoot), validateText("acme_email", h.Contact, maxGlob))
	for _, name := range h.Skip {
		err = cmp.Or(err, ValidateHost(name))
	}
	return err
}

func (c *Cluster) validate() error {
	if c == nil {
		return nil
	}
	err := cmp.Or(validateText("smtp_url", c.SMTPURL, maxGlob), validateText("mail_from", c.MailFrom, maxGlob), validateText("url", c.URL, maxGlob),
		validateText("public_listen", c.PublicListen, maxGlob), validateText("public_url", c.PublicURL, maxGlob),
		validateNamed(c.Secrets), validateNamed(c.HeartbeatNames), validateTime("edited", c.Edited), c.HTTPS.validate(), c.OAuth.validate(),
		validateCheckFrom(c.CheckFrom))
	if err == nil && c.Password != "" {
		err = ValidateSecret(c.Password)
	}
	if err == nil && c.Heartbeat != "" {
		err = ValidateSecret(c.Heartbeat)
	}
	if err != nil {
		return fmt.Errorf("cluster: %w", err)
	}
	return nil
}

// validateNamed checks the list of the secrets that one file names.
func validateNamed(names []string) error {
	if len(names) > MaxList {
		return fmt.Errorf("secrets: %d of them, at most %d are allowed", len(names), MaxList)
	}
	for _, name := range names {
		if err := ValidateSecret(name); err != nil {
			return err
		}
	}
	return nil
}

// tidied returns a copy as a reader gets it.
func (c *Cluster) tidied() *Cluster {
	if c == nil {
		return nil
	}
	out := *c
	out.Secrets, out.Edited, out.From, out.Sealed = omitEmpty(c.Secrets), stamp(c.Edited), "", ""
	out.HeartbeatNames = omitEmpty(c.HeartbeatNames)
	out.SealedHeartbeat = ""
	out.CheckFrom = omitEmpty(c.CheckFrom)
	out.CheckFromIn = ""
	if c.OAuth != nil {
		out.OAuth = new(*c.OAuth)
	}
	if c.HTTPS != nil {
		out.HTTPS = new(*c.HTTPS)
		out.HTTPS.Skip = omitEmpty(c.HTTPS.Skip)
	}
	return &out
}

// HasSettings reports whether the file has more than check_from.
func (c *Cluster) HasSettings() bool {
	return c.SMTPURL+c.MailFrom+c.URL+c.PublicURL+c.PublicListen+c.Heartbeat != "" || c.HTTPS != nil
}

// mergeCluster returns the newest check_from, and the other settings from the newest copy that has any; nil if there is no file.
func mergeCluster(sorted []Contribution) *Cluster {
	settings := newestCluster(sorted, func(c *Cluster) bool { return c.HasSettings() || len(c.CheckFrom) == 0 })
	from := newestCluster(sorted, func(c *Cluster) bool { return len(c.CheckFrom) > 0 })
	merged := cmp.Or(settings, from)
	if from != nil {
		merged.CheckFrom = from.CheckFrom
		merged.CheckFromIn = from.From
	}
	return merged
}

// newestCluster returns the newest of the copies that count; nil if there is none.
func newestCluster(sorted []Contribution, counts func(*Cluster) bool) (newest *Cluster) {
	for i := range sorted {
		source := &sorted[i]
		if source.Cluster == nil || !counts(source.Cluster) {
			continue
		}
		c := *source.Cluster
		c.From, c.Edited = source.Node, editTime(c.Edited, source.Time)
		if newest != nil && !c.Edited.After(newest.Edited) {
			continue
		}
		c.Sealed = sealedIn(source, ClusterSecret)
		c.SealedHeartbeat = sealedIn(source, HeartbeatSecret)
		newest = &c
	}
	return newest
}

// sealedIn returns a source's own copy of a secret; empty if it has none, or hasn't published the value.
func sealedIn(source *Contribution, name string) string {
	at := slices.IndexFunc(source.Secrets, func(s Secret) bool { return s.Name == name })
	if at < 0 {
		return ""
	}
	return source.Secrets[at].Sealed
}
