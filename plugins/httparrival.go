package plugins

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/plugins/internal/web"
)

// streamWait is how long a run waits for a body that may never end.
const streamWait = time.Second

// awaitPage reads what nobody has read yet of the first part of the last response. It returns an error if the page breaks off there, or
// hangs short of its announced length. Without a length it may be a stream, unless it is HTML. A run that has failed already keeps its reason, and only reads what comes soon.
//
// Unless it fails the run, the wait is no part of the response time.
func (x *exchange) awaitPage(ctx context.Context, resp *http.Response, failed bool) error {
	missing := x.page.Missing()
	if missing == 0 {
		return nil
	}
	c := x.web.call
	last := c.course.stopTiming()
	began := time.Now()
	var err error
	switch {
	case failed:
		_ = discardBriefly(ctx, resp.Body, missing)
	case x.page.Length != web.NoLength:
		_, err = io.CopyN(io.Discard, resp.Body, missing)
	case announcesHTML(resp.Header):
		_, err = io.Copy(io.Discard, io.LimitReader(resp.Body, missing))
	default:
		err = discardBriefly(ctx, resp.Body, missing)
	}
	waited := time.Since(began)
	if err != nil {
		c.course.add(last, waited)
		return err
	}
	c.start = c.start.Add(waited)
	return nil
}

func announcesHTML(h http.Header) bool {
	kind, _, _ := strings.Cut(h.Get("Content-Type"), ";")
	return strings.EqualFold(strings.TrimSpace(kind), "text/html")
}

// discardBriefly reads up to n bytes. A body that ends before that, or stays open, is no error.
func discardBriefly(ctx context.Context, body io.ReadCloser, n int64) error {
	wait := min(streamWait, timeLeft(ctx)/4) // Further requests may need the rest.
	timer := time.AfterFunc(wait, func() { _ = body.Close() })
	_, err := io.CopyN(io.Discard, body, n)
	staysOpen := !timer.Stop() || timedOut(err)
	if staysOpen || errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// unfinished returns the result of reading a page whose end didn't come.
func (x *exchange) unfinished(err error) pageSeen {
	if x.page.Length == web.NoLength {
		return pageSeen{err: err, missing: "its end"}
	}
	return pageSeen{err: err, missing: fmt.Sprintf("its end, after %d of %d bytes", x.page.Arrived, x.page.Length)}
}
