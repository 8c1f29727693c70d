package imports

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// loses notes that a condition is lost, or means something else. The check is written, but switched off, and doesn't count as converted.
func (c *check) loses(format string, args ...any) {
	c.lost = append(c.lost, fmt.Sprintf(format, args...))
}

func (c *check) isOff() bool { return len(c.lost) > 0 }

// offLines returns the lines that switch a check off, and say why.
func (d *draft) offLines(c *check) string {
	if !c.isOff() {
		return ""
	}
	var b strings.Builder
	for _, why := range c.lost[:min(len(c.lost), maxReasons)] {
		fmt.Fprintf(&b, "# To do: %s\n", strings.Join(strings.Fields(d.note("", "", "%s", why).Text), " "))
	}
	return b.String() + "off: true # remove this line when the check is right\n"
}

// maxReasons keeps a file small. The notes have all reasons.
const maxReasons = 10

// A key that the import doesn't know is only a note: a newer Kuma may have added it to every monitor. These are known to decide a verdict.
var (
	conditionKey = pattern.Lazy(`(?i)^(?:conditions|expected_tls_alert|upside_down|filter_\w+)\b|^".*status.?(?:code|es)`) // A column has quotes.
	requestKey   = pattern.Lazy(`^(?:headers|body|http_body_encoding)\b`)
)

// decides reports whether a setting of the check in the other tool has a say in its verdict.
func (c *check) decides(path string) bool {
	return conditionKey().MatchString(path) || c.isWeb() && requestKey().MatchString(path)
}

func (c *check) isWeb() bool { return usualPorts[c.plugin] != "" }

// noteUnused notes each key that no importer has marked. Notes never have its value, which may be a secret.
func (c *check) noteUnused(t *tree, kind string, decides func(path string) bool) {
	for _, path := range t.unused() {
		c.noteIf(decides(path), "its %s %s is not converted", kind, events.Excerpt(path))
	}
}

// noteIf is loses if the verdict is concerned, and else differs.
func (c *check) noteIf(verdict bool, format string, args ...any) {
	if verdict {
		c.loses(format, args...)
	} else {
		c.differs(format, args...)
	}
}

// noteDefaults notes what the included plugins judge in their own way.
func (c *check) noteDefaults() {
	has := func(options ...string) bool {
		return slices.ContainsFunc(c.args, func(arg string) bool { return slices.Contains(options, arg) })
	}
	if c.isWeb() && has(loginOption) {
		c.mayDiffer("checks for which a refused login (401 or 403) is unknown, not down")
	}
	overTLS := has("--tls", "--ssl", "--starttls") || slices.Contains([]string{"imaps", "pop3s", "smtps", "ldaps"}, c.plugin)
	if overTLS && c.plugin != "cert" && !has("--insecure", "-D") {
		c.louder(noiseCertificate)
	}
}

// logPlugin matches check_log and its relatives, but not check_login.
var logPlugin = pattern.Lazy(`(?i)\bcheck[_-]?(?:event)?log(?:s|files?|warn|\d+)?(?:\b|_)`)

// wholeRecord is why a check that compares a TXT record isn't converted.
const wholeRecord = "it wanted the whole TXT record to be the text; for dmonitor a part of the record is enough"
