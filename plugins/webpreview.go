package plugins

import (
	"context"
	"net"
	"time"

	"github.com/dmonitor/dmonitor/plugins/internal/web"
	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

// previewTime is how long a person waits for a preview.
const previewTime = 3 * time.Second

// Preview says who answers in place of a page. It is empty if the page's own site answers, or nobody.
type Preview struct {
	OtherSite  string // the scheme and host to which redirects lead
	Challenger string // the vendor of a bot challenge
}

// PreviewOf requests a URL once, as a web check does.
func PreviewOf(ctx context.Context, address string) (p Preview) {
	c := newCall(plugin{name: prefix + webcheck.Plugin}, func(string) string { return "" }, net.DefaultResolver)
	defer c.end()
	r := newWebRun(c)
	if err := c.parse([]string{"--url=" + address}); err != nil || len(r.check.Secrets) > 0 {
		return p
	}
	s := &stepResult{step: r.check.Steps[0]}
	r.runStep(ctx, s, time.Now().Add(previewTime))
	if s.route.leavesSite() {
		p.OtherSite = clean(where(s.route.to), maxLine)
	}
	p.Challenger = web.Challenger(s.answer.Header)
	return p
}
