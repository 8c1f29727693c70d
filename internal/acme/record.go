package acme

import (
	"fmt"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	day = 24 * time.Hour
	// firstPause follows the first failure. It is short, because the next attempt uses the other kind of challenge.
	firstPause = 10 * time.Second
	// orderTimeout bounds one attempt.
	orderTimeout = 2 * time.Minute
)

// record is what the nodes share about one name. That of an account has only PEM and Got.
type record struct {
	PEM    string    `json:"pem,omitempty"` // the private key and the chain
	Got    time.Time `json:"got,omitzero"`
	Issuer string    `json:"issuer,omitempty"` // the directory of the authority
	From   time.Time `json:"from,omitzero"`
	Until  time.Time `json:"until,omitzero"`

	ALPN bool `json:"alpn,omitempty"` // the next attempt prefers TLS-ALPN-01 to HTTP-01
	attempts
}

// attempts are those since the last certificate.
type attempts struct {
	Tries     int       `json:"tries,omitempty"` // that have begun
	Failures  int       `json:"failures,omitempty"`
	Tried     time.Time `json:"tried,omitzero"`      // the last one
	Authority string    `json:"authority,omitempty"` // of the last one
	Edited    time.Time `json:"edited,omitzero"`     // of cluster.yaml, at the last one
	Failing   time.Time `json:"failing,omitzero"`    // since
	Reason    string    `json:"reason,omitempty"`
	Remedy    string    `json:"remedy,omitempty"`
	NotBefore time.Time `json:"not_before,omitzero"` // as the authority has asked

	Path   string `json:"path,omitempty"`   // of the open challenge by HTTP; empty for one by TLS
	Answer string `json:"answer,omitempty"` // its text, or its key and certificate in PEM
}

// settings is what the configuration says.
type settings struct {
	events.HTTPS
	edited time.Time
	sites  map[string]string // by name: its address
	page   string            // the name of the operators' page
}

// settingsOf returns nil unless https is auto. authority is the default.
func settingsOf(c events.Catalog, authority string) *settings {
	if c.Cluster == nil || c.Cluster.HTTPS == nil {
		return nil
	}
	s := &settings{HTTPS: *c.Cluster.HTTPS, edited: c.Cluster.Edited, sites: map[string]string{}}
	if s.Authority == "" {
		s.Authority = authority
	}
	s.add(c.Cluster.PublicURL)
	for i := range c.Pages {
		if !c.Pages[i].Login {
			s.add(c.Pages[i].URL)
		}
	}
	s.page = s.add(c.Cluster.URL)
	return s
}

// add returns the name in an address, if it gets a certificate. An address with a path belongs to another web server.
func (s *settings) add(address string) string {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "https" || u.Path != "" {
		return ""
	}
	name := strings.ToLower(u.Hostname())
	if _, err := netip.ParseAddr(name); err == nil || events.ValidateHost(name) != nil || slices.Contains(s.Skip, name) {
		return ""
	}
	s.sites[name] = "https://" + u.Host
	return name
}

func (r *record) life() time.Duration { return r.Until.Sub(r.From) }

// renewal returns when the certificate should be replaced: with a third of its life left, or half of a short life. It is kept for a
// while in any case, because a wrong clock must not use up the authority's limits.
func (r *record) renewal() time.Time {
	left := r.life() / 3
	if r.life() < 10*day {
		left = r.life() / 2
	}
	return moment.Later(r.Until.Add(-left), r.Got.Add(r.life()/4))
}

// pause returns how long to wait after the last attempt. Let's Encrypt allows five failures an hour for a name.
func (r *record) pause(s *settings) time.Duration {
	if !r.Edited.Equal(s.edited) { // Somebody has repaired something, and wants to see whether it works.
		return firstPause
	}
	pauses := []time.Duration{firstPause, 5 * time.Minute, 20 * time.Minute, time.Hour, 2 * time.Hour, 4 * time.Hour}
	pause := pauses[min(r.Tries, len(pauses))-1]
	if r.PEM != "" && r.Issuer == s.Authority { // A short life must have room for several attempts.
		pause = min(pause, max(r.life()/24, firstPause))
	}
	return pause
}

// due returns when to order; zero means now.
func (r *record) due(s *settings) (at time.Time) {
	if r.PEM != "" && r.Issuer == s.Authority {
		at = r.renewal()
	}
	if r.Tries > 0 && r.Authority == s.Authority {
		at = moment.Later(at, moment.Later(r.Tried.Add(r.pause(s)), r.NotBefore))
	}
	return at
}

// ordering reports whether some node may be ordering now.
func (r *record) ordering(now time.Time) bool {
	return r.Tries > r.Failures && now.Before(r.Tried.Add(orderTimeout))
}

// problem returns what is wrong with a name, if anything. This node has wanted it since a time.
func (r *record) problem(name string, s *settings, wanted, now time.Time) (events.Problem, bool) {
	since := wanted.Add(2 * orderTimeout)
	if r.PEM != "" {
		since = r.renewal().Add(r.life() / 24)
	}
	why := "no node has finished an order"
	remedy := "nothing can be stored while a disk fails or too few nodes are up: see the other lines of dmonitor status, and the log"
	if r.Authority == s.Authority && (r.Failures > 1 || !r.NotBefore.IsZero()) {
		why = r.Reason
		since = r.Failing
		remedy = fmt.Sprintf("%s; the next attempt is at %s", r.Remedy, when(r.due(s)))
		if r.NotBefore.IsZero() {
			remedy += ", or after an edit of cluster.yaml"
		}
	} else if now.Before(since) {
		return events.Problem{}, false
	}
	found := func(code problem.Code, what string) events.Problem {
		return problem.New(code, events.Problem{Subject: name, Cause: why, Text: what + ": " + why, Remedy: remedy, Since: since})
	}
	// A new time makes it news, so the operators are notified again near the end, and at the end.
	switch near := r.Until.Add(-r.life() / 12); {
	case r.PEM == "":
		return found(problem.CertificateMissing, name+" has no certificate"), true
	case now.After(r.Until):
		since = moment.Later(since, r.Until)
		return found(problem.CertificateExpired, fmt.Sprintf("the certificate for %s expired on %s", name, when(r.Until))), true
	case now.After(near):
		since = moment.Later(since, near)
		return found(problem.CertificateExpires, fmt.Sprintf("the certificate for %s expires soon, on %s", name, when(r.Until))), true
	default:
		return found(problem.CertificateUnrenewed, fmt.Sprintf("the certificate for %s can't be renewed, and expires on %s", name, when(r.Until))), true
	}
}

func when(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 UTC") }
