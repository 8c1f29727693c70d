package imports

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
)

// jobsHost has the heartbeat checks. The other tools don't know on which host a job runs.
const jobsHost = "jobs"

// passive is the reason for a check whose results another program sends in a form that dmonitor doesn't receive.
func passive(tool string) string {
	return "a passive check: another program sends its results to " + tool + "; make it a heartbeat check, see docs/guides/cron-jobs.md"
}

// expectation is what a heartbeat check waits for.
type expectation struct {
	expect   string
	grace    time.Duration // 0: dmonitor's default
	failures int
	id       string // in the job's address
	moves    bool   // the job's address has a form that dmonitor doesn't serve
	bare     bool   // it is only a host name and the id, as at hc-ping.com
}

func every(period time.Duration) string {
	const day = 24 * time.Hour
	if period = min(max(period, 5*time.Second), beat.MaxPeriod); period%day == 0 {
		return fmt.Sprintf("every %dd", period/day)
	}
	return "every " + confdir.Duration(period)
}

// heartbeat makes a heartbeat check. Whoever knows its id can report for the job, so only its file has it, and not everybody may read that.
func (d *draft) heartbeat(c *check, name string, e expectation) (problem string) {
	if problem := unsetIn(e.id); problem != "" {
		return problem
	}
	if e.id == "" {
		return "the file doesn't have its address"
	}
	if beat.ValidateID(e.id) != nil || d.beats[beat.HashID(e.id)] { // The new id is as hard to guess as the old one.
		sum := sha256.Sum256(fmt.Appendf(nil, "%s\n%s\n%d", e.id, c.name, len(d.beats)))
		e.id, e.moves = hex.EncodeToString(sum[:16]), true
	}
	d.beats[beat.HashID(e.id)] = true
	c.host, c.tests = d.host(jobsHost, c.where), []string{testName(d.hide(name)), testName(d.hide(c.name)), "job"}
	c.interval, c.timeout, c.heartbeat = 0, 0, true
	c.keys = "expect: " + quoteYAML(e.expect) + "\n"
	if e.grace > 0 {
		c.keys += "grace: " + confdir.Duration(min(max(e.grace, beat.MinGrace), beat.MaxPeriod)) + "\n"
	}
	if e.failures > 1 {
		c.keys += fmt.Sprintf("failures: %d\n", min(e.failures, beat.MaxFailures))
	}
	c.keys += "id: " + quoteYAML(e.id) + "\n"
	switch {
	case e.moves:
		c.differs("its job needs a new address: /ping/ID on any node, with the id in its file; see docs/guides/cron-jobs.md")
	case e.bare:
		d.left("heartbeat check", "in hosts.d/"+jobsHost+"; change the address of each job to that of a node, and put /ping before its id")
	default:
		d.left("heartbeat check", "in hosts.d/"+jobsHost+"; change the host name in the address of each job to that of a node")
	}
	return ""
}

// push converts a push monitor. Kuma waits for its retries before it notifies anybody.
func (k *kuma) push(c *check, m *tree) (problem string) {
	retries, _ := strconv.ParseUint(m.str("maxretries"), 10, 8)
	period := cmp.Or(c.interval, defaultInterval)
	again := min(cmp.Or(c.seconds(m.get("retry_interval"), time.Second), period), beat.MaxPeriod)
	return k.heartbeat(c, c.name, expectation{
		expect: every(period), grace: max(time.Duration(retries)*again, min(period, time.Minute)), failures: int(retries) + 1, id: m.str("push_token"),
	})
}

// external converts an endpoint whose results another program sends.
func (g *gatus) external(e *tree) {
	c := g.newCheck(e)
	if e.get("enabled").isFalse() {
		g.off(c, "switched off in Gatus")
		return
	}
	period := c.duration(e.get("heartbeat", "interval"))
	failures := g.fewestFailures(c, e)
	missed := retrying(failures-1, period) // Each interval without a result is one failure.
	if missed > time.Hour {
		c.differs(`as in Gatus, a missed run is reported only %s later; to hear of it sooner, shorten "grace"`, confdir.Duration(missed))
	}
	if period == 0 {
		period = beat.MaxPeriod
		c.differs("Gatus didn't expect it at any time, so only failures count; write in expect how often its job runs")
	}
	expected := expectation{expect: every(period), grace: max(missed, min(period, time.Minute)), failures: failures, id: e.str("token"), moves: true}
	if problem := g.heartbeat(c, e.str("name"), expected); problem != "" {
		g.fail(c, "%s", problem)
		return
	}
	g.finishEndpoint(c, e)
}

// fewestFailures returns the threshold of an external endpoint's earliest alert; 0 if it has none.
func (g *gatus) fewestFailures(c *check, e *tree) (fewest int) {
	for _, a := range e.get("alerts").items() {
		defaults := g.alerting.peek(a.str("type")).peek("default-alert")
		if alertIsOff(a, defaults) {
			continue
		}
		threshold := failureThreshold(a, defaults)
		if fewest != 0 && fewest != threshold {
			c.differs(`its alerts had different thresholds; the lowest counts, so give the later recipients "after" in alert.d`)
		}
		fewest = min(cmp.Or(fewest, threshold), threshold)
	}
	return fewest
}

// Healthchecks converts the list of checks that its API returns for /api/v3/checks/.
func Healthchecks(o Options, file string, data []byte) (Result, error) {
	all, err := parseJSON(file, readText(data))
	if err != nil {
		return Result{}, err
	}
	if all.peek("checks").empty() {
		return Result{}, inputError(file, 0, "no \"checks\"; want the answer of Healthchecks to /api/v3/checks/")
	}
	d := newDraft(o, "Healthchecks", file)
	d.noises = []noise{noiseReminders}
	for _, t := range all.get("checks").items() {
		d.healthcheck(t)
	}
	d.reportUnused(all, file, "Healthchecks")
	return d.finish(), nil
}

func (d *draft) healthcheck(t *tree) {
	c := &check{where: d.at(t), name: cmp.Or(t.str("name"), t.str("slug"), "unnamed"), source: t, note: t.str("desc")}
	c.titles = []string{t.str("name")}
	if t.str("status") == "paused" {
		d.off(c, "paused in Healthchecks")
		return
	}
	address := t.str("ping_url")
	e := expectation{grace: c.seconds(t.get("grace"), time.Second), id: cmp.Or(t.str("uuid"), address[strings.LastIndex(address, "/")+1:])}
	e.bare = !strings.Contains(address, beat.PingPath)
	period, schedule, zone := c.seconds(t.get("timeout"), time.Second), strings.TrimSpace(t.str("schedule")), cmp.Or(t.str("tz"), "UTC")
	switch {
	case e.id == "":
		d.fail(c, "the file doesn't have its address; get the list with an API key that is not read-only")
		return
	case schedule == "" && period == 0:
		d.fail(c, "it has neither a period nor a schedule")
		return
	case schedule == "":
		e.expect = every(period)
	case strings.Contains(schedule, "\n"):
		d.fail(c, "it has several schedules; a heartbeat check has one")
		return
	case len(strings.Fields(schedule)) == 5:
		e.expect = "cron " + schedule + " " + zone
	default:
		e.expect = "calendar " + schedule + " " + zone
		if _, err := confdir.ParseExpect(e.expect, zone); err != nil { // It may name a zone itself.
			e.expect = "calendar " + schedule
			if _, err := time.LoadLocation(schedule[strings.LastIndex(schedule, " ")+1:]); err != nil {
				e.expect += " " + zone
			}
		}
	}
	if problem := d.heartbeat(c, cmp.Or(t.str("slug"), c.name), e); problem != "" {
		d.fail(c, "%s", problem)
		return
	}
	for tag := range strings.FieldsSeq(t.str("tags")) {
		d.list("tags, which are not converted", tag)
	}
	c.unused = t.str("status") == "new" && cmp.Or(t.str("n_pings"), "0") == "0" // A check that was paused and resumed is new, too.
	if c.unused {
		c.differs(`Healthchecks waited for its first ping, and notified nobody; remove "recipients: none" from its file when its job runs`)
	}
	c.muted = t.str("channels") == ""
	if !c.muted {
		d.todo(d.file, "integrations", "the file has only their ids; create a file in alert.d for each person and channel")
	}
	t.ignore(strings.Fields(`n_pings started last_ping next_ping last_duration manual_resume badge_url update_url pause_url resume_url unique_key`)...)
	filters := false // They look for keywords in what a job sends.
	for _, key := range []string{"filter_subject", "filter_body", "filter_http_body"} {
		filters = filters || t.peek(key).text == "true"
		t.usual(key, "false")
	}
	t.usual("filter_default_fail", "false")
	if !filters {
		t.ignore("subject", "subject_fail", "start_kw", "success_kw", "failure_kw", "filter_default_fail")
	}
	d.add(c)
}
