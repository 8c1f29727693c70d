package plugins

import (
	"errors"
	"fmt"

	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

// request returns the request of a step. If its URL was captured, a server has chosen it, so a secret goes only to hosts that the file names.
func (r *webRun) request(step *webcheck.Step) (webcheck.Request, error) {
	req := step.Request(&r.values)
	if step.Abroad == nil {
		return req, nil
	}
	if req.URL == nil {
		return req, errors.New(step.Where(&r.values) + " is no URL of a web page, and no path")
	}
	named := sameServer(r.check.Origin(&r.values), req.URL)
	if !named {
		req = step.Abroad.Request(&r.values)
	}
	for _, other := range r.check.Steps {
		named = named || other.Abroad == nil && sameServer(other.Origin(&r.values), req.URL)
	}
	switch {
	case req.Private && !named:
		return req, fmt.Errorf("%s leads to %s, and a secret goes to no host that the file doesn't name", step.Where(&r.values), quote(req.URL.Host))
	case req.Private && req.URL.Scheme == "http" && !r.check.Cleartext && (len(r.check.Secrets) > 0 || r.check.Origin(&r.values).Scheme == "https"):
		return req, fmt.Errorf("%s leads to %s, so a secret would be sent without TLS", step.Where(&r.values), quote(where(req.URL)))
	}
	return req, nil
}
