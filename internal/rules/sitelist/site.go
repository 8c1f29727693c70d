package sitelist

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/net/idna"
	"golang.org/x/net/publicsuffix"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Site is one address of a list.
type Site struct {
	Line int
	URL  string // the same for all spellings of one address
	Host string // in lower case and in ASCII
	Port string // empty: that of https

	isBare bool // it was written without a scheme
}

var (
	schemeAndSlashes = regexp.MustCompile(`^[^/?]*://`)
	hostAndPort      = regexp.MustCompile(`^(?:[\pL\pN\pM._-]+\.\pL[\pL\pN-]+|[\pL\pN._-]*[\pL.][\pL\pN._-]*:\d+)(?::\d+)?(?:[/?#]|$)`)
)

func hasScheme(word string) bool { return schemeAndSlashes.MatchString(word) }

// looksLikeHost reports whether a word without a scheme has the form of an address. Dates, prices and mail addresses don't.
func looksLikeHost(word string) bool {
	host, _, _ := strings.Cut(word, "/")
	if _, err := netip.ParseAddr(host); err == nil {
		return strings.Contains(host, ".")
	}
	return hostAndPort.MatchString(word)
}

// privateEndings are usual in names that nobody can register.
var privateEndings = []string{"corp", "example", "home", "internal", "intranet", "invalid", "lan", "local", "localdomain", "localhost", "private", "test"}

// isDoubtful reports whether a word that looks like a host is more likely a person or a file: "J.Smith", "Contract.pdf", or "Co.KG" unless
// it is alone in its line.
func isDoubtful(word string, isAlone bool) bool {
	name := word[:strings.IndexAny(word+"/", "/?#")]
	if _, err := netip.ParseAddr(name); err == nil || strings.Contains(name, ":") {
		return false
	}
	ending := name[strings.LastIndex(name, ".")+1:]
	ascii, _ := idna.ToASCII(strings.ToLower(name)) // Parse says what is wrong with it.
	suffix, isPublic := publicsuffix.PublicSuffix(ascii)
	isKnown := isPublic || strings.Contains(suffix, ".") || slices.Contains(privateEndings, strings.ToLower(ending))
	hasCapital := ending != strings.ToLower(ending) && name != strings.ToUpper(name)
	return !isKnown || hasCapital && !isAlone
}

// Parse reads one URL, or a host with or without a path, which gets https. Its errors never repeat a password.
func Parse(address string) (Site, error) {
	s := Site{isBare: !hasScheme(address)}
	if s.isBare {
		address = "https://" + address
	}
	address, _, _ = strings.Cut(address, "#") // Browsers don't send that part.
	scheme, rest, _ := strings.Cut(address, "://")
	scheme = strings.ToLower(scheme)
	usualPort := map[string]string{"http": "80", "https": "443"}[scheme]
	end := strings.IndexAny(rest+"/", "/?")
	u, err := url.Parse("//" + rest[:end])
	switch {
	case usualPort == "":
		return Site{}, errors.New("a URL must begin with http:// or https://")
	case strings.Contains(rest[:end], "@"):
		return Site{}, errors.New("the URL has a login; leave it out, because a site that asks for a password counts as up")
	case err != nil:
		return Site{}, fmt.Errorf("%q is not a host", events.Excerpt(rest[:end]))
	}
	s.Host = strings.ToLower(strings.TrimSuffix(u.Hostname(), "."))
	if ascii, err := idna.Lookup.ToASCII(s.Host); err == nil {
		s.Host = ascii
	}
	if err := events.ValidateHost(s.Host); err != nil {
		return Site{}, err
	}
	authority := s.Host
	if strings.Contains(s.Host, ":") {
		authority = "[" + s.Host + "]"
	}
	port := cmp.Or(u.Port(), usualPort)
	if port != usualPort {
		authority += ":" + port
	}
	if port != "443" {
		s.Port = port
	}
	s.URL = scheme + "://" + authority + "/" + strings.TrimPrefix(rest[end:], "/")
	return s, nil
}

// Domain returns the domain that somebody has registered for a host: example.co.uk for www.example.co.uk. It is empty for an address, and for a
// name that a hoster lends, such as ann.github.io.
func Domain(host string) string {
	host = strings.ToLower(host)
	suffix, isPublic := publicsuffix.PublicSuffix(host)
	isLent := !isPublic && strings.Contains(suffix, ".")
	if _, err := netip.ParseAddr(host); err == nil || isLent {
		return ""
	}
	domain, _ := publicsuffix.EffectiveTLDPlusOne(host) // A name without a dot has none.
	return domain
}
