package webcheck

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/theory/jsonpath/spec"
)

// maxAhead is how far in the future a recent time may be, because of a wrong clock or a missing time zone.
const maxAhead = 24 * time.Hour

// Answer is what a server answered to a step.
type Answer struct {
	Status    int
	Header    http.Header
	Body      []byte // in UTF-8
	Size      int    // bytes of the body as it came, after decompression
	BodyErr   error  // why the body can't be judged
	Took      time.Duration
	IP        string
	Expires   time.Time // of the certificate that expires first, chains and redirects included; zero without TLS
	Expiring  string    // the server with that certificate, unless that one answered last
	Authority string    // whose certificate it is, in quotes; empty if it is the server's own
	URL       *url.URL  // that answered
	Now       time.Time

	document any
	decoded  bool
	notJSON  error
}

// Finding is what a condition or a capture found. Ask for its texts when the run is over, and all captured values are known.
type Finding struct {
	Holds bool
	Err   error // a limit was reached, so it neither holds nor fails; the words follow the subject

	subject string // the place of the value
	verb    string // "is", or all that there is to say
	values  []any  // what follows the verb
	remark  string
	amount  string // a number and its unit, as performance data
}

// Subject returns the place of the value that decided: $.checks[2].status.
func (f Finding) Subject(v *Values) string { return shorten(v.Hide(f.subject), 2*maxShown) }

// Found returns what follows the subject: is "DOWN".
func (f Finding) Found(v *Values) string {
	verb := shorten(v.Hide(f.verb), 3*maxShown) // It may name a place in the answer.
	switch {
	case f.Err != nil:
		return f.Err.Error()
	case f.values == nil:
		return verb
	}
	return verb + " " + v.showSome(f.values) + v.Hide(f.remark)
}

// Amount returns the value as performance data; empty if it isn't one number, or is private.
func (f Finding) Amount(v *Values) string {
	if len(f.values) == 1 && strings.Contains(v.showSome(f.values), mask) {
		return ""
	}
	return f.amount
}

// WithoutText returns the finding without the texts of the answer.
func (f Finding) WithoutText() Finding {
	f.values = slices.Clone(f.values)
	for i, value := range f.values {
		switch value.(type) {
		case string, []any:
			f.values[i] = words(mask)
		}
	}
	return f
}

// Compact returns a finding with the same texts that doesn't keep the answer in memory.
func (f Finding) Compact() Finding {
	f.values = compact(f.values)
	return f
}

// Judge tests the condition. The context ends a search that takes too long.
func (c *Condition) Judge(ctx context.Context, a *Answer, v *Values) Finding {
	found, whyNot, ok := c.matches(ctx, a, v)
	switch {
	case !ok:
		return whyNot
	case c.countsMatches(found.matches):
		return c.judgeCount(found, v)
	case c.op == "absent":
		return c.judgeAbsent(found, a, v)
	}
	// Take $.checks[*].status. If checks itself is missing, the path selects nothing. If one entry lacks status, the finding names that entry.
	gapInEntry := found.gap != nil && found.gap.depth > c.path.fixed
	switch {
	case len(found.matches) == 0 && !gapInEntry:
		return Finding{subject: c.Subject, verb: c.nothing()}
	case found.gap != nil:
		return c.atGap(found.gap)
	}
	return c.judgeEach(found.matches, a, v)
}

// judgeCount tests a condition that counts the matches. If a list is missing, there may be more matches than were found. Then those that
// were found can only answer > and >=.
func (c *Condition) judgeCount(found selection, v *Values) Finding {
	wantsAtLeast := c.op == ">" || c.op == ">="
	foundSuffice := wantsAtLeast && len(found.matches) > 0
	if found.noList != nil && !foundSuffice {
		return c.withoutList(found.noList)
	}
	return c.countMatches(found.matches, v)
}

// judgeAbsent tests "absent". An entry that lacks the value is what it wants, but a missing list might have had the value.
func (c *Condition) judgeAbsent(found selection, a *Answer, v *Values) Finding {
	switch {
	case len(found.matches) > 0:
		return c.judgeEach(found.matches, a, v)
	case found.noList != nil:
		return c.withoutList(found.noList)
	}
	return Finding{Holds: true, subject: c.Subject, verb: c.nothing()}
}

// judgeEach tests one or more matches. It returns the finding for the first that fails, or else one with the values of all.
func (c *Condition) judgeEach(matches []*match, a *Answer, v *Values) Finding {
	several := len(matches) > 1
	var values []any
	for _, m := range matches {
		f := c.judgeOne(m.value, a, v)
		if !f.Holds && c.path != nil && !c.path.singular() {
			f.subject = c.at(m)
		}
		if !several {
			return f
		}
		if !f.Holds {
			f.amount = "" // One of several numbers is no performance data.
			return f
		}
		values = append(values, f.values...)
	}
	return Finding{Holds: true, subject: c.Subject, verb: "is", values: values}
}

// countsMatches reports whether the condition counts the matches of its path. If the path names lists, as $.groups[*].members
// does, it counts the entries of each list instead.
func (c *Condition) countsMatches(matches []*match) bool {
	if c.kind != ofCount || c.path.singular() {
		return false
	}
	isList := func(m *match) bool { _, ok := m.value.([]any); return ok }
	return !selectsOne(c.path.segments[len(c.path.segments)-1]) || !slices.ContainsFunc(matches, isList)
}

// countMatches tests the number of matches. An object in place of a list is often an error, so a final [*] doesn't count its members.
func (c *Condition) countMatches(matches []*match, v *Values) Finding {
	for _, m := range matches {
		if _, isMember := m.key.(spec.Name); isMember && c.path.entries {
			f := c.withoutList(&gap{match: m.parent, why: isNoList})
			f.remark += " (.* counts the members of an object)"
			return f
		}
	}
	return c.counted(len(matches), v)
}

// atGap is the finding if an entry lacks the rest of the path.
func (c *Condition) atGap(g *gap) Finding {
	if g.why == isNoList || g.why == isEmpty {
		return c.withoutList(g)
	}
	return Finding{subject: c.at(g.match), verb: g.why}
}

// at returns the subject for one place of its path.
func (s *subject) at(m *match) string {
	return strings.TrimPrefix(string(s.kind)+" ", "$ ") + m.String()
}

func (s *subject) nothing() string {
	switch {
	case s.kind == ofCertificate:
		return "is missing, because an answer came without TLS"
	case s.path != nil && !s.path.singular():
		return "selects nothing"
	}
	return "is missing"
}

// matches returns the values that the subject is about. If it can't tell, it returns false and a finding that says why.
func (s *subject) matches(ctx context.Context, a *Answer, v *Values) (selection, Finding, bool) {
	var value any
	switch {
	case s.onBody() && a.BodyErr != nil:
		return selection{}, Finding{subject: "the body", Err: a.BodyErr}, false
	case s.path != nil:
		return s.selected(ctx, a, v)
	case s.header != "" && len(a.Header.Values(s.header)) == 0, s.kind == ofCertificate && a.Expires.IsZero(), s.kind == ofIP && a.IP == "":
		return selection{}, Finding{}, true
	case s.header != "":
		value = strings.Join(a.Header.Values(s.header), ", ")
	case s.kind == ofBody, s.kind == ofNumber:
		value = string(a.Body)
	case s.kind == ofIP:
		value = a.IP
	case s.kind == ofDomain:
		value = DomainOf(a.URL)
	}
	return selection{matches: []*match{{value: value}}}, Finding{}, true
}

func (s *subject) selected(ctx context.Context, a *Answer, v *Values) (selection, Finding, bool) {
	if !a.decoded {
		a.document, a.notJSON = decode(a.Body)
		a.decoded = true
	}
	if errors.Is(a.notJSON, errNotJSON) {
		return selection{}, Finding{subject: s.Subject, verb: "is missing, because the body is not JSON but", values: []any{string(a.Body)}}, false
	}
	if a.notJSON != nil {
		return selection{}, Finding{subject: s.Subject, Err: a.notJSON}, false
	}
	segments, ok := s.path.filled(v)
	if !ok {
		return selection{}, Finding{subject: s.Subject, verb: "is no JSONPath with the values of its placeholders"}, false
	}
	found, err := find(ctx, segments, a.document)
	return found, Finding{subject: s.Subject, Err: err}, err == nil
}

// withoutList is the finding if a list is missing. An empty list has no matches, but nobody knows what a missing one would have.
func (c *Condition) withoutList(g *gap) Finding {
	f := Finding{subject: c.Subject, verb: "is not known, because " + g.String() + " " + g.why}
	switch {
	case g.why == isNoList && g.parent == nil:
		f.verb, f.values = "is not known, because the body is", []any{g.value}
	case g.why == isNoList:
		f.verb, f.values, f.remark = "is not known, because "+g.String()+" is", []any{g.value}, " instead of a list"
	case g.depth <= c.path.fixed && g.why == isMissing:
		f.verb = "is not known, because the list is missing"
	}
	return f
}

func (c *Condition) counted(n int, v *Values) Finding {
	text := strconv.Itoa(n)
	return Finding{Holds: c.holds(number(n), v), subject: c.Subject, verb: "is", values: []any{words(text)}, amount: text}
}

func (c *Condition) timed(d time.Duration, v *Values) Finding {
	return Finding{
		Holds: c.holds(number(int64(d)), v), subject: c.Subject, verb: "is", values: []any{words(asOperand(d))},
		amount: strconv.FormatFloat(d.Seconds(), 'f', 3, 64) + "s",
	}
}

func size(value any) (int, bool) {
	switch value := value.(type) {
	case []any:
		return len(value), true
	case map[string]any:
		return len(value), true
	}
	return 0, false
}

// judgeOne tests one of the subject's values.
func (c *Condition) judgeOne(value any, a *Answer, v *Values) (f Finding) {
	unfit := func(want string) Finding {
		return Finding{subject: c.Subject, verb: "is not known, because", values: []any{value}, remark: " is not " + want}
	}
	switch c.kind {
	case ofStatus:
		f = c.counted(a.Status, v)
	case ofTime:
		f = c.timed(a.Took, v)
	case ofCertificate:
		f = c.timed(a.Expires.Sub(a.Now), v)
		f.verb = "expires in"
		if a.Expiring != "" {
			f.remark = " at " + a.Expiring
		}
		if a.Authority != "" {
			f.remark += " (that of the authority " + a.Authority + ")"
		}
	case ofNumber:
		n, ok := asNumber(value)
		if !ok {
			return unfit("a number")
		}
		return c.judgeValue(n, v)
	case ofAge:
		then, ok := parseTime(value)
		switch {
		case !ok:
			return unfit("a time")
		case then.Sub(a.Now) > maxAhead && c.op[0] == '<' && c.holds(number(0), v): // It would count as recent for ever.
			return unfit("in the past")
		}
		return c.timed(a.Now.Sub(then), v)
	case ofCount, ofLength:
		n, ok := size(value)
		if text, isText := value.(string); isText && c.kind == ofLength {
			n, ok = utf8.RuneCountInString(text), true
		} else if c.path == nil {
			n, ok = a.Size, true
		}
		if _, isObject := value.(map[string]any); !ok || isObject && n > 0 && c.kind == ofCount {
			return unfit("a list")
		}
		return c.counted(n, v)
	case ofPath, ofBody, ofHeader, ofIP, ofDomain:
		return c.judgeValue(value, v)
	}
	f.amount = "" // Every result has these numbers already, or has no use for them.
	return f
}

func (c *Condition) judgeValue(value any, v *Values) Finding {
	if c.kind == ofBody && c.op != "contains" && c.op != "matches" {
		value = strings.TrimSpace(fmt.Sprint(value)) // Most servers end it with a line break.
	}
	f := Finding{Holds: c.holds(value, v), subject: c.Subject, verb: "is", values: []any{value}}
	switch n, isNumber := value.(json.Number); {
	case c.kind == ofBody && c.negative() && !c.mayBeEmpty && strings.TrimSpace(fmt.Sprint(value)) == "": // as after a crash
		return Finding{subject: c.Subject, verb: "is empty"}
	case isNumber && len(n) <= maxShown:
		f.amount = string(n)
	case strings.EqualFold(c.header, "Set-Cookie"): // It may be a session.
		f.values = []any{words("set")}
	case c.kind == ofBody && c.not && c.op != "in" && !f.Holds: // The start of a page says nothing about what was found in it.
		f.verb, f.values = "has "+shorten(c.operand, maxShown), nil
		if c.pattern != nil {
			f.verb = "has a match"
		}
	}
	if _, isText := value.(string); isText && !f.Holds && c.kind == ofPath && len(c.wants) > 0 {
		if _, wantsNumber := c.wants[0].value.(json.Number); wantsNumber {
			f.remark = ", a text"
		}
	}
	return f
}
