package cover

import (
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// AsksRegistry reports whether a check asks a registry about a domain. It says nothing about its host, and registries limit the requests.
func AsksRegistry(r events.Run) bool {
	r, _ = r.Unwrap()
	r, _ = r.Unrestricted()
	return r.Plugin == "domain"
}

// needsHost reports whether a check is only up if its own host answers. address is that in the host's file, if any.
func needsHost(r events.Run, address string) bool {
	r, _ = r.Unwrap()
	r, _ = r.Unrestricted()
	wantsNoAnswer := slices.Contains(r.Args, "--closed")
	if beat.Is(r) || AsksRegistry(r) || wantsNoAnswer {
		return false
	}
	isOwn := func(target string) bool {
		name := hostIn(target)
		return strings.EqualFold(name, r.Host) || address != "" && strings.EqualFold(name, address)
	}
	return len(r.Args) == 0 || slices.ContainsFunc(targets(r), isOwn)
}

// targets returns the arguments that may say where a check connects to. For somebody's own plugin, that may be any of them.
func targets(r events.Run) []string {
	options := []string{"--host", "--hostname", "-H"} // The first one that is given counts.
	switch r.Plugin {
	case events.WebPlugin:
		options = []string{"--proxy", "--address", "--host", "--url"}
	case "http", "https":
		options = append([]string{"--address", "--IP-address", "--ip", "-I"}, options...)
	case "dns":
		options = append([]string{"--server", "-s"}, options...)
	}
	for _, option := range options {
		if value, given := valueOf(option, r.Args); given {
			return []string{value}
		}
	}
	first := r.Args[0]
	if isAddress := strings.ContainsAny(hostIn(first), ".:") && !strings.HasPrefix(first, "-"); isAddress {
		return []string{first}
	}
	return r.Args
}

// valueOf returns the value of an option, as in `-H db` or `--host=db`.
func valueOf(option string, args []string) (value string, given bool) {
	for i, arg := range args {
		if arg == option && i+1 < len(args) {
			return args[i+1], true
		}
		if value, given := strings.CutPrefix(arg, option+"="); given {
			return value, true
		}
	}
	return "", false
}

// hostIn returns the host in an argument such as db, db:5432, --target=db or https://db/health.
func hostIn(arg string) string {
	if strings.HasPrefix(arg, "-") {
		_, arg, _ = strings.Cut(arg, "=")
	}
	if _, rest, isURL := strings.Cut(arg, "://"); isURL {
		arg = rest
	}
	if end := strings.IndexAny(arg, "/?#"); end >= 0 {
		arg = arg[:end]
	}
	if _, err := netip.ParseAddr(arg); err == nil {
		return arg
	}
	afterLogin := arg[strings.LastIndex(arg, "@")+1:]
	return (&url.URL{Host: afterLogin}).Hostname()
}
