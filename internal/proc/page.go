package proc

import (
	"fmt"
	"net/url"
	"strings"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An error in a setting of the page must not stop the monitoring. So Load corrects such a setting where its meaning is clear, and
// otherwise ignores it. An ignored setting is a problem of the process, and `dmonitor validate` reports it.

// noName replaces an invalid name in DMONITOR_HTTP_NAMES: as long as there are names, a page without a key shows only /status.
const noName = "name.invalid"

// PageMistakes returns what Load ignored in the settings of the page, each with the variable's name and the remedy.
func (e *Env) PageMistakes() []error { return e.pageMistakes }

func (e *Env) reportMistakes(problems *Problems, log zerolog.Logger) {
	report := func(err error, consequence string) {
		text := err.Error() + "; " + consequence
		log.Error().Msg(text)
		problems.Report(err.Error(), problem.New(problem.SettingIgnored, events.Problem{
			Cause: err.Error(),
			Text:  text, Remedy: "correct the setting and restart dmonitor",
		}))
	}
	for _, err := range e.pageMistakes {
		report(err, "dmonitor ignores this setting")
	}
	for _, err := range e.proxyMistakes {
		report(err, "until that is corrected, dmonitor's own requests fail or bypass the proxy")
	}
}

func (e *Env) mendPage() {
	fail := func(name string, err error) {
		e.pageMistakes = append(e.pageMistakes, fmt.Errorf("%s%s: %w", Prefix, name, err))
	}
	if e.PublicListen == HTTPOff {
		e.PublicListen = ""
		e.publicOff = true
	}
	if err := e.checkPublic(); err != nil {
		fail("PUBLIC_LISTEN", err)
		e.PublicListen = ""
	}
	var public, names []string
	for _, p := range splitWords(e.HTTPPublic) {
		if err := events.ValidatePattern(p); err != nil {
			fail("HTTP_PUBLIC", err)
			continue
		}
		public = append(public, p)
	}
	for _, n := range splitWords(e.HTTPNames) {
		host := hostOf(n)
		if err := events.ValidateHost(host); err != nil {
			fail("HTTP_NAMES", err)
			host = noName
		}
		names = append(names, host)
	}
	e.HTTPPublic, e.HTTPNames = public, names
	if err := e.checkHTTP(); err != nil {
		fail("HTTP_LISTEN", err)
		e.HTTPListen = HTTPOff
	}
	if u, err := confdir.PageURL(e.HTTPURL); err != nil {
		fail("HTTP_URL", err)
		e.HTTPURL = ""
	} else {
		e.HTTPURL = u
	}
}

// splitWords also splits a list at spaces, for entries that can't contain any.
func splitWords(list []string) (out []string) {
	for _, s := range list {
		out = append(out, strings.Fields(s)...)
	}
	return out
}

// hostOf returns the host of an address copied from a browser.
func hostOf(name string) string {
	if u, err := url.Parse(name); err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Hostname() != "" {
		name = u.Hostname()
	}
	return strings.TrimSuffix(name, ".")
}
