package customer

import (
	"net/netip"
	"net/url"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Path is the beginning of the addresses at which the nodes serve all pages.
const Path = "/status/"

// addressOf returns the address of a page for its feeds and mails: its own url, or else its place under the common name of the nodes. A
// private page is only where people can log in. The result is empty if there is no such name. cluster may be nil.
func addressOf(page *events.StatusPage, cluster *events.Cluster) string {
	if page.URL != "" || cluster == nil {
		return page.URL
	}
	base := cluster.CommonURL()
	if page.Login {
		base = cluster.URL
	}
	if base == "" {
		return ""
	}
	return base + Path + page.Name
}

// FormAddress returns the address below which the nodes take a page's forms, for the links in mails and for an exported page. The page's own
// url may lead to a server that has only the exported files, so public_url comes first. The result is empty if the nodes have no address.
func FormAddress(page *events.StatusPage, cluster *events.Cluster) string {
	if cluster != nil && cluster.PublicURL != "" {
		return cluster.PublicURL + Path + page.Name
	}
	return addressOf(page, cluster)
}

// OwnName returns the name under which a page is served at /; empty if there is none.
func OwnName(p *events.StatusPage) string {
	if u, err := url.Parse(p.URL); err == nil && u.Path == "" && !p.Login {
		return strings.ToLower(u.Hostname())
	}
	return ""
}

// NameIn returns the name in a request's Host header.
func NameIn(host string) string {
	return strings.TrimSuffix(strings.ToLower((&url.URL{Host: host}).Hostname()), ".")
}

// ForOperators reports whether the operators' page, whose address is page, has a name. No status page may take that name from it.
func ForOperators(name, page string) bool {
	if _, err := netip.ParseAddr(name); err == nil || name == "localhost" {
		return true
	}
	own, err := url.Parse(page)
	return err == nil && strings.EqualFold(name, own.Hostname())
}
