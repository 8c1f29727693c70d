package webcheck

import (
	"net"
	"net/url"
	"strings"

	"golang.org/x/net/http/httpguts"
	"golang.org/x/net/publicsuffix"
)

// kind is what a subject looks at.
type kind string

const (
	ofPath        kind = "$"
	ofStatus      kind = "status"
	ofTime        kind = "time"
	ofBody        kind = "body"
	ofHeader      kind = "header"
	ofCount       kind = "count"
	ofLength      kind = "length"
	ofAge         kind = "age"
	ofNumber      kind = "number"
	ofCertificate kind = "certificate"
	ofIP          kind = "ip"
	ofDomain      kind = "domain"
)

// subject is the part of an answer that a condition or a capture is about. Count, length, age and number are those of the path or the header, or
// else of the body.
type subject struct {
	Subject string // as it was written

	kind   kind
	path   *path
	header string
}

func (s *subject) onBody() bool {
	return s.path != nil || s.kind == ofBody || s.kind == ofLength || s.kind == ofNumber && s.header == ""
}

// placeholders returns those of the subject's path.
func (s *subject) placeholders() template {
	if s.path == nil {
		return nil
	}
	return parseTemplate(s.path.text)
}

// OnStatus reports whether the subject is the status.
func (s *subject) OnStatus() bool { return s.kind == ofStatus }

// OnAnswer reports whether the subject is something that the server sent as its answer.
func (s *subject) OnAnswer() bool {
	return s.kind != ofTime && s.kind != ofCertificate && s.kind != ofIP
}

// cutSubject parses the subject at the start of a text.
func cutSubject(text string) (s subject, rest string, m *Mistake) {
	word, rest := cutWord(text)
	s.kind = kind(word)
	switch inner, after := cutWord(rest); {
	case strings.HasPrefix(text, "$"):
		s.kind = ofPath
		s.path, rest, m = cutPath(text)
	case s.kind == ofStatus, s.kind == ofTime, s.kind == ofBody, s.kind == ofCertificate, s.kind == ofIP, s.kind == ofDomain:
	case (s.kind == ofLength || s.kind == ofNumber) && inner == "body":
		rest = after
	case s.kind == ofHeader:
		s.header, rest, m = cutHeader(rest)
	case (s.kind == ofAge || s.kind == ofNumber) && inner == "header":
		s.header, rest, m = cutHeader(after)
	case s.kind != ofCount && s.kind != ofLength && s.kind != ofAge && s.kind != ofNumber:
		m = mistake(quoted(strings.Fields(text + " ?")[0])+" is no subject",
			"begin with a JSONPath such as $.status, or with status, time, body, header, count, length, age, number, certificate, ip or domain")
	case strings.HasPrefix(rest, "$"):
		s.path, rest, m = cutPath(rest)
	default:
		m = mistake(word+" needs a JSONPath", "write for example "+word+" $.name")
	}
	s.Subject = strings.TrimSpace(text[:len(text)-len(rest)])
	return s, strings.TrimSpace(rest), m
}

func cutHeader(text string) (name, rest string, m *Mistake) {
	end := strings.IndexAny(text+" ", " \t=!<>")
	if !httpguts.ValidHeaderFieldName(text[:end]) {
		return "", "", mistake(quoted(text[:end])+" is not the name of a header", `write for example header Content-Type contains "json"`)
	}
	return text[:end], text[end:], nil
}

// cutWord returns the word at the start of a text, and what follows the spaces after it.
func cutWord(text string) (word, rest string) {
	rest = strings.TrimLeftFunc(text, isWord)
	return text[:len(text)-len(rest)], strings.TrimLeft(rest, " \t")
}

// DomainOf returns the registered domain of a URL: example.co.uk for www.example.co.uk. If there is none, it returns the host.
func DomainOf(u *url.URL) string {
	host := strings.TrimSuffix(strings.ToLower(u.Hostname()), ".")
	domain, err := publicsuffix.EffectiveTLDPlusOne(host)
	if err != nil || net.ParseIP(host) != nil {
		return host
	}
	return domain
}
