package imports

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// noise is a way in which dmonitor may notify people where the other tool didn't, and that no key converts. Its value is the note, with the
// remedy. TOOL stands for the tool's name.
type noise string

// What follows from dmonitor's own rules.
const (
	noiseAddsUp noise = `TOOL began to wait anew after each success; dmonitor adds up outages that follow closely. ` +
		`If several restarts in a row notify people, make "for" longer`
	noiseWarnsAtOnce noise = `TOOL tried again or waited before it notified of a warning; "for" and "after" delay only outages. ` +
		`To sleep through a short peak, write "warnings: daily" in alert.d`
	noiseFailsOften noise = `a check that fails again and again is a warning in dmonitor, even if each failure is short. ` +
		`To get that in the digest, write "warnings: daily" in alert.d`
	noiseCertificate noise = `dmonitor warns before the certificate expires, which this check didn't do in TOOL. ` +
		`To turn that off, add --certificate 0 to args, or "warn: certificate > 0s" to a web check`
	noiseBody noise = `TOOL didn't wait for the page; in dmonitor, a page that hangs or breaks off is down. ` +
		`If the status is enough, add -N to args, or "method: HEAD" to a web check`
	noiseRecovery  noise = `TOOL didn't notify everybody of a recovery; dmonitor always does. A mail filter can look for subjects that begin with UP`
	noiseReminders noise = `dmonitor reminds people of an outage every four hours. If TOOL didn't, write "remind: off", or set DMONITOR_REMIND`
	noiseShortest  noise = `TOOL had several waits or reminders for the same check; the shortest now counts for all its recipients. ` +
		`Look at "for" and "remind"`
)

// What Nagios and Icinga do.
const (
	noiseHostDown noise = `TOOL didn't notify of services while their host was down; dmonitor does, and groups them. ` +
		`To sleep through a reboot, give them a "for" as long as that of the host's check`
	noiseClientError noise = `a 4xx was a warning in TOOL; in dmonitor it is down, but a 401 is up unless the check sends a secret. ` +
		`If a page is meant to answer 403, add -e 403 to args`
	noiseUnreachable noise = `a parent suppresses nothing while somebody is notified of the host behind it, but not of the parent. ` +
		`Add these people to the parent's recipients`
	noiseEscalation noise = `TOOL could stop notifying somebody during a long outage; dmonitor reminds all recipients until the end. ` +
		`Acknowledge the outage, or make "remind" longer`
	noiseFlapping noise = `TOOL may have noticed flapping earlier; dmonitor notifies of three outages in an hour, and then of the flapping. ` +
		`DMONITOR_FLAPPING changes that`
	noiseRuntime noise = `the file lacks the downtimes, acknowledgements and disabled notifications that people set while TOOL ran. ` +
		`Repeat them with "dmonitor silence"`
)

// What single tools do.
const (
	noiseSuccesses noise = `Gatus ended an alert only after several successes (success-threshold, by default 2); dmonitor ends an outage at once, ` +
		`so the next failure can notify again. A lower DMONITOR_FLAPPING limits that`
	noiseGroupRetries noise = `the retries of a group are not converted. To notify the group's recipients later, give them "after" in alert.d`
	noiseMaintenance  noise = `the file lacks the maintenance that people have planned in TOOL. Write it into the host's file _maintenance`
	noiseNoAnswer     noise = `without an answer, Upptime waited for several timeouts in a row (three times maxRetries), which "for" doesn't include. ` +
		`If the site hangs now and then, make "for" longer`
	noiseRobot noise = `the file doesn't say whether UptimeRobot delayed notifications, or ignored errors of certificates. ` +
		`If so, make "for" longer, or add --insecure to args`
	noiseAlertmanager noise = `Alertmanager's settings are not read. Add its group_wait (by default 30s) to "for", and write repeat_interval as "remind", ` +
		`time intervals as "when", and inhibit_rules as parents. Repeat its silences with "dmonitor silence"`
	noiseNoRules noise = `the import found no rule such as "probe_success == 0", so dmonitor notifies at once. ` +
		`If your alerts waited, write that time as "for"`
)

// louder remembers ways in which a check may notify more than before.
func (c *check) louder(all ...noise) { c.noises = append(c.noises, all...) }

// louderNotes returns one line for each kind of noise, with the number of its checks.
func (d *draft) louderNotes() (lines []string) {
	warned := map[string]bool{} // recipients whose file says warnings: now
	for _, c := range d.checks {
		for address, n := range c.to {
			warned[address] = warned[address] || n.warnings
		}
	}
	count := map[noise]int{}
	for _, c := range d.checks {
		if c.muted {
			continue
		}
		all := slices.Concat(d.noises, c.noises, c.noiseOfWaits(warned))
		slices.Sort(all)
		for _, n := range slices.Compact(all) {
			count[n]++
		}
	}
	for _, n := range slices.Sorted(maps.Keys(count)) {
		lines = append(lines, fmt.Sprintf("%s: %s", events.Count(count[n], "check"), strings.ReplaceAll(string(n), "TOOL", d.tool)))
	}
	return lines
}

// noiseOfWaits returns what a check's for and its recipients' after don't hold back.
func (c *check) noiseOfWaits(warned map[string]bool) (all []noise) {
	if c.heartbeat {
		return nil
	}
	if c.validWait() > 0 {
		all = append(all, noiseAddsUp)
	}
	for address := range c.to {
		if warned[address] {
			return append(all, noiseFailsOften)
		}
	}
	return all
}

// warnsOfCertificate reports whether a request gets the warning that dmonitor gives by itself.
func (r request) warnsOfCertificate() bool {
	verifies := strings.HasPrefix(r.url, "https://") && !r.insecure
	return verifies && !slices.ContainsFunc(r.wants, func(w want) bool { return strings.HasPrefix(w.condition, "certificate ") })
}
