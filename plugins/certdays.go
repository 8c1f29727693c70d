package plugins

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// maxDays bounds days in options.
const maxDays = 36500

// dayBounds are the days before expiry at which a certificate becomes a warning and a fail; 0 is no limit.
type dayBounds struct {
	warn, crit float64
	text       string
}

// judge returns the exit code for this remaining time.
func (b *dayBounds) judge(left time.Duration) int {
	switch days := left.Hours() / 24; {
	case days < b.crit:
		return exitFail
	case days < b.warn:
		return exitWarning
	}
	return exitOK
}

// judgeIfAsked is judge for plugins that check something else. Without the option, an expired certificate is a matter of verification:
// --insecure accepts it, and so does STARTTLS that nobody asked for.
func (b *dayBounds) judgeIfAsked(left time.Duration) int {
	if b.text == "" {
		return exitOK
	}
	return b.judge(left)
}

// expiring is chainExpiring for the server's own certificate.
func (c *call) expiring(o *outcome, exit int, ends time.Time) {
	c.chainExpiring(o, exit, expiry{ends, ownPlace})
}

// chainExpiring worsens an outcome to the exit code for a certificate's remaining time. TLS has only failed if no time is left.
func (c *call) chainExpiring(o *outcome, exit int, end expiry) {
	if exit == exitFail && o.exit != exitFail {
		o.overLimit = !c.course.noteCertificate(findings{ends: end.at, place: end.chainPlace}, time.Now())
	}
	o.exit = max(o.exit, exit)
}

// perf returns the remaining time as perfdata.
func (b *dayBounds) perf(left time.Duration) string {
	s := fmt.Sprintf("cert_days=%.1f;%s:", left.Hours()/24, plain(b.warn))
	if b.crit > 0 {
		s += ";" + plain(b.crit) + ":"
	}
	return s
}

func plain(f float64) string { return strconv.FormatFloat(f, 'f', -1, 64) }

// Set implements pflag.Value: WARN or WARN,CRIT.
func (b *dayBounds) Set(s string) error {
	warn, crit, both := strings.Cut(s, ",")
	var r dayBounds
	var err error
	if r.warn, err = parseDays(warn); err != nil {
		return err
	}
	if both {
		if r.crit, err = parseDays(crit); err != nil {
			return err
		}
		if r.crit > r.warn {
			return fmt.Errorf("days %s: want more for the warning than for the fail", quote(s))
		}
	}
	r.text = s
	*b = r
	return nil
}

// parseDays parses a number of days, which may have a fraction.
func parseDays(s string) (float64, error) {
	f, err := strconv.ParseFloat(s, 64)
	if err != nil || !(f >= 0 && f <= maxDays) {
		return 0, fmt.Errorf("days %s: want 0 to %d", quote(s), maxDays)
	}
	return f, nil
}

// String implements pflag.Value.
func (b *dayBounds) String() string { return b.text }

// Type implements pflag.Value; it names the value in --help.
func (b *dayBounds) Type() string { return "days" }
