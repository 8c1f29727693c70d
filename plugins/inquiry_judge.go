package plugins

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"
)

const (
	// distantZone is where a random name shows that a resolver reaches the Internet. The host's own top-level domain can't show that.
	// Without any uplink, a resolver still denies names under .test or .lan by itself, and names under .se or the root from the NSEC
	// records in its cache (RFC 8198). The denials of .com cover no other name (NSEC3 with opt-out), so it must ask for each.
	distantZone = "com."
	// leastSilence is how long a healthy name may well take if nothing about it is cached.
	leastSilence = time.Second
)

// meaning is what a resolver says about a question.
type meaning int

const (
	saysOther   meaning = iota // it refuses, isn't there, or can't be understood
	saysNothing                // to repeated queries
	saysFailure                // SERVFAIL
	saysNone                   // there is no such name, or no such record
	saysAddress
)

// response is how one question to a resolver ended.
type response struct {
	dnsReply
	name string
	says meaning
}

func (r response) fails() bool { return r.says == saysFailure || r.says == saysNothing }

func (r response) answers() bool { return r.says == saysNone || r.says == saysAddress }

// resolverReplies is all that one resolver said in an inquiry.
type resolverReplies struct {
	resolver      netip.Addr
	lookups       []response    // about the host's full names
	waited        time.Duration // for a lookup without a reply
	before, after []response    // to the control questions

	askedTooRarely bool // repetitions were left out for a domain that hasn't turned out to be silent
}

func meaningOf(r dnsReply, asked dnsType) meaning {
	hasAddress := slices.ContainsFunc(r.records, func(record dnsRecord) bool { return record.typ == asked })
	switch {
	case r.rcode == serverFails && !r.unwilling:
		return saysFailure
	case r.rcode == noError && (hasAddress || r.truncated): // Only a reply with many records is cut.
		return saysAddress
	case r.rcode == noError, r.rcode == noSuchName:
		return saysNone
	}
	return saysOther
}

// brokenDNS returns an error if the replies prove that the DNS of a host is broken. That takes a resolver which fails for one of
// the host's full names, and works just before and just after. No resolver may know an address for any of the names.
func brokenDNS(names []string, all []resolverReplies) error {
	for _, t := range all {
		if t.findsAddress() {
			return nil
		}
	}
	if len(names) == 1 && isSingleWord(names[0]) {
		return rejectedWord(names[0], all)
	}
	for _, name := range names {
		for _, t := range all {
			failure, failed := t.failureOf(name)
			if failed && t.worksIn(topLevelOf(name)) {
				return nameError{t.describe(failure), faultBrokenDNS}
			}
		}
	}
	return nil
}

// Suppose a container has stopped. Docker then passes its name on, and systemd-resolved rejects every single word. Without a search domain, that
// is the only answer.

// rejectedWord returns an error if all resolvers reject or deny a single word, and one of them works just before and just after.
func rejectedWord(name string, all []resolverReplies) error {
	mayKnowIt := func(r response) bool { return r.says != saysFailure && r.says != saysNone }
	if slices.ContainsFunc(all, func(t resolverReplies) bool { return slices.ContainsFunc(t.lookups, mayKnowIt) }) {
		return nil
	}
	for _, t := range all {
		if t.stillFails() && t.worksIn(distantZone) {
			const text = "host name %s not found: the resolver %s works for other names, but rejects this one; if it is a container, it doesn't run"
			return nameError{fmt.Errorf(text, strings.TrimSuffix(name, "."), t.resolver), faultNoName}
		}
	}
	return nil
}

// stillFails reports whether a lookup has failed, and none has found an address.
func (t *resolverReplies) stillFails() bool {
	return slices.ContainsFunc(t.lookups, response.fails) && !t.findsAddress()
}

// update replaces the responses to the lookups with newer ones. Where no newer reply has come, the older response stays.
func (t *resolverReplies) update(lookups []response) {
	for i, r := range lookups {
		if r.says != saysNothing {
			t.lookups[i] = r
		}
	}
}

func (t *resolverReplies) findsAddress() bool {
	return slices.ContainsFunc(t.lookups, func(r response) bool { return r.says == saysAddress })
}

// failureOf returns the response that shows best how the resolver fails for a name. It returns false if the resolver doesn't fail, or
// if that says nothing about the name's DNS.
func (t *resolverReplies) failureOf(name string) (failure response, failed bool) {
	if isSingleWord(name) { // For a single word, systemd-resolved replies SERVFAIL without asking anybody.
		return response{}, false
	}
	for _, r := range t.lookups {
		switch {
		case r.name != name:
		case r.says == saysOther, r.says == saysNothing && (t.waited < leastSilence || t.askedTooRarely):
			return response{}, false
		case r.fails() && failure.says != saysFailure:
			failure = r
		}
	}
	return failure, failure.fails()
}

// worksIn reports whether the resolver reached the Internet, and answered for a top-level domain, before and after the lookups. If it
// fails for the whole top-level domain, it probably forwards that to a server that is dead.
func (t *resolverReplies) worksIn(zone string) bool {
	works := func(controls []response) bool { return reachesOut(controls) && controlIn(controls, zone).answers() }
	return works(t.before) && works(t.after)
}

// reachesOut reports whether a resolver had to ask another server for its answer to a control question. An authoritative answer comes
// from its own data, and a validated one may be derived from its cache.
func reachesOut(controls []response) bool {
	r := controlIn(controls, distantZone)
	return r.answers() && r.recursive && !r.authoritative && !r.validated
}

// controlIn returns the response to the control question in a zone; the zero value if there was none.
func controlIn(controls []response, zone string) response {
	for _, r := range controls {
		if topLevelOf(r.name) == zone {
			return r
		}
	}
	return response{}
}

// controlZones returns the zones in which a resolver must answer for random names.
func controlZones(names []string) []string {
	zones := []string{distantZone}
	for _, name := range names {
		zone := topLevelOf(name)
		if !isSingleWord(name) && !slices.Contains(zones, zone) {
			zones = append(zones, zone)
		}
	}
	return zones
}

// topLevelOf returns "uk." for "www.example.co.uk.".
func topLevelOf(name string) string {
	lastDot := strings.LastIndexByte(strings.TrimSuffix(name, "."), '.')
	return strings.ToLower(name[lastDot+1:])
}

func isSingleWord(name string) bool { return strings.Count(name, ".") == 1 }

func (t *resolverReplies) describe(failure response) error {
	seen := "replies SERVFAIL"
	switch {
	case failure.says == saysNothing:
		seen = "doesn't reply to repeated queries within " + fineSpan(t.waited)
	case failure.explained != "":
		seen += " (" + failure.explained + ")"
	}
	name := strings.TrimSuffix(failure.name, ".")
	return fmt.Errorf("the DNS of %s is broken: the resolver %s works for other names, but for this one it %s", name, t.resolver, seen)
}
