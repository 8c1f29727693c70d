package plugins

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"
)

// registriesTime is how long a person waits for AskRegistries.
const registriesTime = 5 * time.Second

// AskRegistries returns why check_domain wouldn't work for each of some registered domains; nil where it would. Registries limit the rate of
// requests, so it asks about one domain of each ending. bootstrap is the URL of the list of registries; empty: IANA's.
func AskRegistries(ctx context.Context, domains []string, bootstrap string, env func(string) string) []error {
	if len(domains) == 0 {
		return nil
	}
	ctx, stop := context.WithTimeout(ctx, registriesTime)
	defer stop()
	first := personsRegistry(env)
	defer first.call.end()
	first.bootstrap = cmp.Or(bootstrap, ianaBootstrap)
	list, err := first.list(ctx)
	if err != nil {
		return slices.Repeat([]error{err}, len(domains))
	}
	ofEnding := map[string][]int{}
	for i, domain := range domains {
		_, ending, _ := strings.Cut(domain, ".")
		ofEnding[ending] = append(ofEnding[ending], i)
	}
	why := make([]error, len(domains))
	var asking sync.WaitGroup
	for ending, places := range ofEnding {
		asking.Go(func() {
			r := personsRegistry(env)
			defer r.call.end()
			err := r.tellsExpiry(ctx, list, domains[places[0]], ending)
			for _, i := range places {
				why[i] = err
			}
		})
	}
	asking.Wait()
	return why
}

// personsRegistry returns a client for a question that no check asks.
func personsRegistry(env func(string) string) *registry {
	c := newCall(plugin{name: prefix + "domain"}, env, net.DefaultResolver)
	c.budget = registriesTime
	return &registry{call: c}
}

// tellsExpiry returns nil if the list of registries has a server for a domain, which says when it expires, or that nobody has registered it.
func (r *registry) tellsExpiry(ctx context.Context, list []byte, domain, ending string) (err error) {
	if r.server, err = serverFor(list, domain); err != nil {
		return fmt.Errorf("no registry of .%s is known to answer by RDAP", ending)
	}
	found, err := r.lookUp(ctx, domain)
	if err == nil && !found.missing && found.expires.IsZero() {
		return fmt.Errorf("the registry of .%s publishes no expiry dates", ending)
	}
	return err
}
