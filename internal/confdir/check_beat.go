package confdir

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// beatKeys are the keys of a heartbeat check. The first makes it one.
var beatKeys = []string{"expect", "grace", "runtime", "failures", "id", "methods"}

// ParseExpect reads the value of the key expect. zone is the time zone for a text that names none.
func ParseExpect(text, zone string) (*beat.Schedule, error) {
	if words := strings.Fields(text); len(words) == 2 && words[0] == "every" {
		if d, err := ParseDuration(words[1]); err == nil { // It may have days.
			text = "every " + d.String()
		}
	}
	return beat.ParseSchedule(text, zone)
}

// heartbeat reads the keys of a heartbeat check, and makes the definition one.
func (p *checkParser) heartbeat(fields []field, zone string) {
	var spec beat.Spec
	for _, f := range fields {
		switch f.key {
		case "expect":
			spec.Expect = p.expect(f, zone)
		case "grace":
			spec.Grace = p.duration(f, "10m or 2h", beat.MinGrace, beat.MaxPeriod, 0).Duration()
		case "runtime":
			spec.Runtime = p.duration(f, "10m or 2h", beat.MinGrace, beat.MaxPeriod, 0).Duration()
		case "failures":
			spec.Failures = p.failures(f)
		case "id":
			spec.ID = p.beatID(f)
		case "methods":
			spec.Methods = p.beatMethods(f)
		}
	}
	if _, ok := p.at["expect"]; !ok {
		for _, key := range beatKeys {
			if line, ok := p.at[key]; ok {
				p.report(line, key+": only a heartbeat check has it", "add a line such as expect: daily 03:00, or remove this one")
			}
		}
		return
	}
	for _, key := range []string{"plugin", "args", "url", "secrets"} {
		if line, ok := p.at[key]; ok {
			p.report(line, key+": a heartbeat check runs nothing, it waits for the job to report", "remove this line, or the one with expect")
		}
	}
	if p.def.For > 0 {
		p.report(p.at["for"], "for: a heartbeat check can't have it",
			"write grace to give the job more time, or failures to allow some failed runs")
	}
	if len(p.problems) > 0 {
		return
	}
	spec = spec.Filled()
	p.def.Plugin, p.def.Args = events.BeatPlugin, spec.Args()
	if _, own := p.at["interval"]; !own { // how often the nodes look whether the job is overdue
		p.def.Interval = min(p.def.Interval, events.Millis(min(spec.Expect.Period(), spec.Grace, spec.Runtime)))
	}
}

func (p *checkParser) expect(f field, zone string) *beat.Schedule {
	s, ok := p.one(f)
	if !ok {
		return nil
	}
	schedule, err := ParseExpect(s.text, zone)
	if err != nil {
		p.report(s.line, "expect: "+err.Error(), "write for example every 5m, daily 03:00 Europe/Berlin, cron 0 3 * * 1-5 or calendar Mon..Fri 03:00")
	}
	return schedule
}

func (p *checkParser) failures(f field) int {
	s, ok := p.one(f)
	if !ok {
		return 0
	}
	n, err := strconv.Atoi(s.text)
	if err != nil || n < 1 || n > beat.MaxFailures {
		p.report(s.line, fmt.Sprintf("failures: %s is not a number of runs", quoted(s.text)), fmt.Sprintf("write 1 to %d", beat.MaxFailures))
	}
	return n
}

func (p *checkParser) beatMethods(f field) string {
	known := []string{"GET", "HEAD", "POST"}
	methods := p.names(f, len(known), "every method counts", func(s string) error {
		if !slices.Contains(known, strings.ToUpper(s)) {
			return fmt.Errorf("%s is not GET, HEAD or POST", quoted(s))
		}
		return nil
	})
	for i := range methods {
		methods[i] = strings.ToUpper(methods[i])
	}
	slices.Sort(methods)
	return strings.Join(slices.Compact(methods), ",")
}

// beatID returns the hash of an id. No problem quotes the id: whoever knows it can report for the job.
func (p *checkParser) beatID(f field) string {
	s, ok := p.one(f)
	if !ok {
		return ""
	}
	if err := beat.ValidateID(s.text); err != nil {
		p.report(s.line, "id: "+err.Error(), "write what follows /ping/ or /api/push/ in the job's address, or remove the line")
	} else if p.def.Host == anyHost {
		p.report(s.line, "id: all hosts of the group would have the same address", "remove the line, and each host gets its own")
	}
	return beat.HashID(s.text)
}
