package plugins

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/plugins/internal/web"
	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

// maxSearch limits the time in which the conditions of one step search its answer.
const maxSearch = 2 * time.Second

var errLongBody = fmt.Errorf("has more than %d KiB", webcheck.MaxBody>>10)

// stepResult is what happened in one step.
type stepResult struct {
	step    *webcheck.Step
	number  int    // from 1
	skipped string // why it didn't run

	trouble  outcome // why there is no answer to judge; its exit is OK if there is one
	answer   webcheck.Answer
	status   string // "200 OK"
	redirect string // what became of redirects
	route    route
	odd      []string
	took     times
	leg      *leg   // the run's last one when the step ended
	address  string // that accepted its last connection, or else all that didn't

	expires   time.Time // of the certificate that expires first, chains and redirects included
	expiring  string    // the server that has it
	authority string    // whose certificate it is, unless it is the server's own
	leftTLS   bool      // a redirect led from https to http

	conditions []webcheck.Finding
	captures   []webcheck.Finding
}

// runStep sends the step's request, and judges the answer.
func (r *webRun) runStep(ctx context.Context, s *stepResult, end time.Time) {
	began := time.Now()
	tookBefore := r.call.responseTime()
	asking, cancel := context.WithDeadline(ctx, end)
	defer cancel()
	r.call.budget = max(end.Sub(began), 0) // Messages name it, and name servers get half of it.
	before, earlier := r.call.course.now()
	defer func() { s.noteCourse(&r.call.course, before, earlier) }()
	req, err := r.request(s.step)
	if err != nil {
		s.trouble = fail("%v", err)
		return
	}
	s.route.from = req.URL
	r.x.retries429 = !r.accepts(ctx, s.step, http.StatusTooManyRequests)
	resp, err := r.follow(asking, s, &req)
	s.route.to = req.URL
	if err != nil {
		s.trouble = r.client.noAnswer(asking, err)
		return
	}
	defer resp.Body.Close()
	s.status, s.odd = resp.Status, r.x.odd
	s.noteCourse(&r.call.course, before, earlier)
	s.answer = webcheck.Answer{Status: resp.StatusCode, Header: resp.Header, IP: s.address, URL: req.URL}
	if vendor := web.Challenger(resp.Header); vendor != "" {
		s.trouble = challenged(req.URL, resp.Status, vendor)
		return
	}
	if !s.leftTLS {
		s.answer.Expires, s.answer.Authority = s.expires, s.authority
	}
	if s.expiring != req.URL.Host {
		s.answer.Expiring = s.expiring
	}
	if s.step.NeedsBody() {
		if err := r.read(asking, resp, &s.answer); err != nil {
			s.trouble = r.cutOff(asking, s, err)
			return
		}
	}
	s.answer.Now = time.Now()
	s.answer.Took = r.call.responseTime() - tookBefore
	r.judge(ctx, s)
	s.answer = webcheck.Answer{Status: resp.StatusCode, Header: resp.Header} // The body must not stay while a later step hangs.
	if s.failsByStatus() {
		r.x.noteBadStatus(resp)
	}
	if refusesLogin(resp.StatusCode) && req.Secret && !s.wantsStatus() {
		s.trouble = unknown("%s answered %s to a request with a secret: is the secret still valid?", where(req.URL), quote(resp.Status))
	}
	if err := r.x.awaitPage(asking, resp, s.exit() >= exitFail); err != nil {
		s.trouble = r.cutOff(asking, s, err)
	}
}

// cutOff returns the outcome of a step whose page didn't arrive.
func (r *webRun) cutOff(ctx context.Context, s *stepResult, err error) outcome {
	return r.client.cutOff(ctx, where(s.route.to)+" answered "+quote(s.status), r.x.unfinished(err))
}

// noteCourse stores what has happened since the step began, when the course had the given times and last leg.
func (s *stepResult) noteCourse(k *course, before times, earlier *leg) {
	s.took, s.leg = k.now()
	for p, d := range before {
		s.took[p] -= d
	}
	if s.leg != earlier {
		s.address = addressList(s.leg.addrs)
	}
}

func (r *webRun) judge(ctx context.Context, s *stepResult) {
	if s.step.NeedsBody() {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, maxSearch)
		defer cancel()
	}
	for _, c := range s.step.Conditions {
		s.conditions = append(s.conditions, c.Judge(ctx, &s.answer, &r.values).Compact())
	}
	for _, c := range s.step.Captures { // also after a failure: a step with "always" may need the value to clean up
		s.captures = append(s.captures, c.Take(ctx, &s.answer, &r.values))
	}
	// A value that a capture has missed can't be masked. Unless the server reports an error, the answer probably has it.
	if s.answer.Status < http.StatusBadRequest && slices.ContainsFunc(s.captures, func(f webcheck.Finding) bool { return !f.Holds }) {
		for i, f := range s.conditions {
			s.conditions[i] = f.WithoutText()
		}
	}
}

// wantsStatus reports whether the conditions name the status, and accept it.
func (s *stepResult) wantsStatus() bool {
	for i, c := range s.step.Conditions {
		if c.OnStatus() && !s.conditions[i].Holds {
			return false
		}
	}
	return s.step.NamesStatus()
}

// accepts reports whether the conditions of a step name the status, and would accept this one.
func (r *webRun) accepts(ctx context.Context, step *webcheck.Step, status int) bool {
	for _, c := range step.Conditions {
		if c.OnStatus() && !c.Judge(ctx, &webcheck.Answer{Status: status}, &r.values).Holds {
			return false
		}
	}
	return step.NamesStatus()
}

// follow sends a request and follows redirects. It leaves the last request in req.
func (r *webRun) follow(ctx context.Context, s *stepResult, req *webcheck.Request) (*http.Response, error) {
	for followed := 0; ; followed++ {
		resp, err := r.x.send(ctx, req)
		if err != nil {
			return nil, err
		}
		r.noteCertificate(s, resp, req.URL)
		if !leadsOn(resp) {
			return resp, nil
		}
		location := resp.Header.Get("Location")
		to, err := destinationOf(req, resp, followed, s.step.Redirects, r.shownTarget)
		switch {
		case s.step.Redirects == 0:
			s.redirect = "it redirects to " + r.shownTarget(location)
			return resp, nil
		case err != nil:
		case req.Private && !r.secretMayFollow(req.URL, to):
			s.redirect = "a secret follows no redirect to another host, " + r.shownTarget(location)
			return resp, nil
		case req.Private && req.URL.Scheme == "https" && to.Scheme == "http" && !r.check.Cleartext:
			s.redirect = "a secret follows no redirect away from TLS, " + r.shownTarget(location)
			return resp, nil
		}
		_ = resp.Body.Close() // Nobody needs it.
		if err != nil {
			return nil, err
		}
		s.redirect = ""
		if sameServer(s.route.from, to) { // Another server is named by the route.
			s.redirect = "after a redirect to " + r.shownTarget(location)
		}
		redirect(req, to, resp.StatusCode)
	}
}

// secretMayFollow reports whether a redirect stays at its server, or only adds or removes "www.". The check's address holds for one name,
// so with an address the other name could be another server.
func (r *webRun) secretMayFollow(from, to *url.URL) bool {
	return sameServer(from, to) || r.client.addr == "" && sameServer(withoutWWW(from), withoutWWW(to))
}

// noteCertificate notes when the chain of one answer expires. Nobody gets as far as a redirect if the certificate before it has expired.
func (r *webRun) noteCertificate(s *stepResult, resp *http.Response, from *url.URL) {
	if resp.TLS == nil {
		s.leftTLS = !s.expires.IsZero()
		return
	}
	f, _ := inspect(resp.TLS.PeerCertificates, from.Hostname(), r.x.conf.RootCAs, time.Now())
	if s.expires.IsZero() || f.ends.Before(s.expires) {
		s.expires, s.expiring, s.authority = f.ends, from.Host, ""
		if f.last != f.leaf {
			s.authority = quote(f.last.Subject.String())
		}
	}
}

// shownTarget is shownLocation without secrets and captured values.
func (r *webRun) shownTarget(location string) string {
	return shownLocation(r.values.Hide(location))
}

// read reads the body into the answer. A body over the limit is no error: the other conditions still count.
func (r *webRun) read(ctx context.Context, resp *http.Response, a *webcheck.Answer) error {
	err := r.x.readPage(ctx, resp, func(page io.Reader) error {
		body, err := io.ReadAll(io.LimitReader(page, webcheck.MaxBody+1))
		if err == nil || len(body) > webcheck.MaxBody {
			a.Body = body
		}
		return err
	})
	a.Size = len(a.Body)
	if a.Size > webcheck.MaxBody {
		a.Body, a.BodyErr = nil, errLongBody
		return nil
	}
	// Many servers send UTF-8 and declare something else. Some encodings of Asia and UTF-16 can look like UTF-8, but have these bytes.
	if !utf8.Valid(a.Body) || slices.Contains(a.Body, 0) || slices.Contains(a.Body, 0x1b) {
		text := pageText{bytes: a.Body, kind: resp.Header.Get("Content-Type")}
		text.settle()
		if text.charset != nil {
			a.Body = text.shown()
		}
	}
	return err
}
