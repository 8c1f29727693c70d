package key

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base32"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// SiteProof returns the proof that a node is at a site: a MAC of both names. It is useless for any other node, so it needn't be secret. It
// returns "" without a key.
func (r *Ring) SiteProof(node, site string) string {
	k, err := r.inUse()
	if err != nil {
		return ""
	}
	return k.siteProof(node, site)
}

// ProvesSite reports whether a key of the ring has made this proof.
func (r *Ring) ProvesSite(node, site, proof string) bool {
	if r == nil || proof == "" {
		return false
	}
	for _, k := range r.keys {
		if hmac.Equal([]byte(proof), []byte(k.siteProof(node, site))) {
			return true
		}
	}
	return false
}

func (k *derived) siteProof(node, site string) string {
	mac := hmac.New(sha256.New, k.sites)
	mac.Write([]byte(node + "\x00" + site)) // names have no such byte
	return strings.ToLower(base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(mac.Sum(nil)[:16]))
}

// The tags of a credential. NATS puts them into lower case, as all of this is.
const (
	tagSite      = "site:"
	tagSiteProof = "site-proof:"
)

// siteTags returns what a credential says about a site.
func (k *derived) siteTags(node, site string) []string {
	return []string{tagSite + site, tagSiteProof + k.siteProof(node, site)}
}

// readSite reads the tags of a credential.
func (c *Credential) readSite(tags []string) {
	for _, tag := range tags {
		if site, ok := strings.CutPrefix(tag, tagSite); ok && events.ValidateSite(site) == nil {
			c.Site = site
		}
		if proof, ok := strings.CutPrefix(tag, tagSiteProof); ok {
			c.SiteProof = proof
		}
	}
}
