package plugins

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"golang.org/x/net/dns/dnsmessage"
)

// judge returns the outcome of a response, without the response time.
func (d *dnsCheck) judge(r dnsReply, mine clockState) outcome {
	who, rcode := d.whom(), rcodeName(r.rcode)
	if r.explained != "" {
		rcode += " (" + r.explained + ")"
	}
	switch {
	case d.none && r.rcode == noSuchName:
		return good("%s answered %s: there is no such name, as expected", who, d.asked())
	case d.none:
		return fail("%s answered %s with %s, and it should not exist", who, d.asked(), rcode)
	case r.rcode == refuses && d.plain:
		return good("%s answered: it won't say %s, as is usual of one that knows its own names only; -l NAME asks for one of them", who, d.asked())
	case r.rcode == noSuchName:
		return fail("%s says that there is no name %s (NXDOMAIN)", who, d.name.String())
	case r.rcode == serverFails:
		return fail("%s can't answer %s: %s", who, d.asked(), rcode)
	case r.rcode != noError:
		return fail("%s won't answer %s: %s", who, d.asked(), rcode)
	}
	answers, values := d.values(r)
	switch {
	case d.authority && !r.authoritative:
		return fail("%s answered %s, but the answer is not authoritative: %s", who, d.asked(), cmp.Or(answers, "nothing"))
	case len(values) == 0 && !d.plain:
		return fail("%s has no record %s%s", who, d.asked(), d.instead(r))
	}
	text := fmt.Sprintf("%s answered %s: %s", who, d.asked(), cmp.Or(answers, "nothing"))
	why := d.unexpected(values)
	if why != "" && slices.ContainsFunc(values, func(r dnsRecord) bool { return r.text == unreadable }) {
		return unknown("%s, but this node can't compare it with the expected value", text)
	}
	if why != "" {
		return fail("%s, but %s", text, why)
	}
	if d.dnssec {
		note, ok := r.secured(d.typ, time.Now())
		if note == signedAhead && mine == clockUnsynced {
			return unknown("this node can't tell: its own clock is not synchronised, and %s, but %s", text, note)
		}
		if !ok {
			return fail("%s, but %s", text, note)
		}
		text += ", " + note
	}
	return good("%s", text)
}

// values returns the records of the requested type, and the first of them as text for people.
func (d *dnsCheck) values(r dnsReply) (shown string, values []dnsRecord) {
	var texts []string
	for _, rec := range r.records {
		if rec.typ == d.typ {
			values = append(values, rec)
			texts = append(texts, clean(rec.text, maxQuoted))
		}
	}
	slices.Sort(texts) // servers turn them round
	shown = strings.Join(texts[:min(len(texts), maxListed)], ", ")
	if n := len(texts) - maxListed; n > 0 {
		shown += fmt.Sprintf(" and %d more", n)
	}
	return shown, values
}

// instead returns what the response contains in place of the requested records.
func (d *dnsCheck) instead(r dnsReply) string {
	for _, rec := range r.records {
		if rec.typ == dnsType(dnsmessage.TypeCNAME) {
			return ": the name leads to " + quote(rec.text) + " and ends there"
		}
	}
	if !r.recursive && !r.authoritative && !d.norec {
		return ": it neither knows the name itself nor asks others"
	}
	return ""
}

// unexpected returns how the values differ from --expect and --all; empty if they don't.
func (d *dnsCheck) unexpected(values []dnsRecord) string {
	if len(d.expect) == 0 {
		return ""
	}
	met := make([]bool, len(d.expect))
	for _, v := range values {
		known := false
		for i, want := range d.expect {
			if v.is(want) {
				met[i], known = true, true
			}
		}
		if d.all && !known {
			return "unexpected value " + quote(v.text)
		}
	}
	first := slices.Index(met, false)
	switch {
	case d.all && first >= 0:
		return quote(d.expect[first]) + " is missing"
	case slices.Contains(met, true):
		return ""
	}
	want := make([]string, len(d.expect))
	for i, e := range d.expect {
		want[i] = quote(e)
	}
	return strings.Join(want[:min(len(want), maxListed)], " or ") + " is expected"
}

// is reports whether a record has a value: the whole, a part of it, or an address in a network. Names may lack their last
// dot and are compared without case; text is not.
func (r dnsRecord) is(want string) bool {
	if r.typ == dnsType(dnsmessage.TypeTXT) {
		return hasPart(r.text, want)
	}
	if a, err := netip.ParseAddr(r.text); err == nil {
		if p, err := netip.ParsePrefix(want); err == nil {
			return p.Contains(a)
		}
		w, err := netip.ParseAddr(want)
		return err == nil && w == a
	}
	same := func(s string) bool {
		return strings.EqualFold(strings.TrimSuffix(s, "."), strings.TrimSuffix(want, "."))
	}
	return same(r.text) || slices.ContainsFunc(r.fields, same)
}

// hasPart reports whether a text has a part, without cutting a word, a name or an address: "sp=reject" doesn't have "p=reject".
func hasPart(text, part string) bool {
	const inWord = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_"
	cutsWord := func(at int) bool {
		return 0 < at && at < len(text) && strings.Trim(text[at-1:at+1], inWord) == ""
	}
	for at := range len(text) {
		if strings.HasPrefix(text[at:], part) && !cutsWord(at) && !cutsWord(at+len(part)) {
			return true
		}
	}
	return false
}

// signedAhead is the note for a signature that begins in the future.
const signedAhead = "its signature is not valid yet"

// secured reports whether DNSSEC protects a response, as far as that shows without validating it: the server says that it
// has validated it, or is the authority and sends signatures that are valid now.
func (r dnsReply) secured(typ dnsType, now time.Time) (note string, ok bool) {
	if r.validated {
		return "validated", true
	}
	if !r.authoritative {
		return "it does not say that it validated that (no AD)", false
	}
	var end time.Time
	for _, s := range r.signed {
		if s.covers == typ && s.begun(now) && s.end(now).After(end) {
			end = s.end(now)
		}
	}
	switch {
	case end.IsZero() && slices.ContainsFunc(r.signed, func(s signature) bool { return s.covers == typ && !s.begun(now) }):
		return signedAhead, false
	case end.IsZero():
		return "it is not signed", false
	case end.Before(now):
		return fmt.Sprintf("its signature expired %s ago", days(now.Sub(end))), false
	}
	return fmt.Sprintf("signed for another %s", days(end.Sub(now))), true
}
