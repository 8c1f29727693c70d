package main

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/validate"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
)

// beatFlags are the flags of `dmonitor add` for a heartbeat check.
type beatFlags struct {
	Expect  string `placeholder:"SCHEDULE" help:"Wait for a job to report: 'daily 03:00', 'every 5m', 'cron 0 3 * * 1-5' or 'calendar Mon..Fri 03:00'. A time zone may follow."`
	Grace   string `placeholder:"TIME" help:"With --expect: how late the job may report (default: its period, at most 1h)."`
	Runtime string `placeholder:"TIME" help:"With --expect: how long it may run after it has reported its start (default: the grace)."`
}

// addBeat creates the files of heartbeat checks, and prints how their jobs report.
func (c addCmd) addBeat(a *app, e *proc.Env) error {
	spec, content, err := c.Beat.beatContent(e.Defaults().Zone)
	if err != nil {
		return err
	}
	if err := c.refuseTaken(a, e); err != nil {
		return err
	}
	secret := a.newPingSecret(e)
	defer secret.close()
	if err := secret.find(); err != nil {
		return err
	}
	done, problems, err := confdir.Add(e.Config, c.Host, c.Tests, append(content, c.content()...))
	if len(problems) > 0 {
		return fmt.Errorf("%w: nothing was created: %w", proc.ErrUsage, problems.Err())
	}
	if err != nil {
		return hintError{fmt.Errorf("can't create the files: %w", err), whyNotWritten(err, e.Config)}
	}
	for _, check := range done.Existing {
		fmt.Fprintf(a.stdout, "%s has a file already, which is unchanged: %s\n", check.Check, filepath.Join(e.Config, check.File))
	}
	if err := secret.create(printPingNews(a.stdout)); err != nil {
		return err
	}
	if len(done.Created) == 0 {
		return exitIf(true)
	}
	var at []beat.Entrance
	if !isStopped(e) {
		if b, _, err := a.connect(); err == nil { // Otherwise this command's own settings count.
			at = entrances(a.ctx, b, done.Created[0])
			closeBus(b)
		}
	}
	for _, check := range done.Created {
		fmt.Fprintf(a.stdout, "Created %s\n  expects %s; first due %s\n", filepath.Join(e.Config, confdir.HostsDir, check.Host, check.Test),
			spec.Words(), spec.Expect.Clock(spec.Expect.Next(time.Now()).At, time.Now()))
		addresses, note := beatAddresses(e, at, secret.value, secret.unknown, check)
		if len(addresses) > 0 {
			address := addresses[0]
			fmt.Fprintf(a.stdout, "The job reports to this address. Keep it secret:\n  %s\nFor the crontab%s:\n  %s\n", address, inZone(spec.Expect), crontabLine(spec.Expect, addresses))
			printFallbacks(a.stdout, addresses[1:])
		}
		if note != "" {
			fmt.Fprintln(a.stdout, "note: "+note)
		}
	}
	if len(recipientsIn(e.Config)) == 0 {
		fmt.Fprintln(a.stdout, "note: "+validate.NoRecipients(*e, a.ask))
	}
	return exitIf(len(done.Existing) > 0)
}

// beatContent returns the lines of a heartbeat check's file. They name the time zone, so that a copy means the same on another node.
func (f beatFlags) beatContent(zone string) (spec beat.Spec, content []byte, err error) {
	if f.Expect == "" {
		return spec, nil, hintError{fmt.Errorf("%w: --grace and --runtime need --expect", proc.ErrUsage), "say when the job runs, such as --expect 'daily 03:00'"}
	}
	if spec.Expect, err = confdir.ParseExpect(f.Expect, zone); err == nil && spec.Expect.Next(time.Now()).At.IsZero() {
		err = errors.New("all of its runs are over")
	}
	if err != nil {
		return spec, nil, hintError{fmt.Errorf("%w: --expect: %w", proc.ErrUsage, err), "write for example 'every 5m', 'daily 03:00 Europe/Berlin' or 'cron 0 3 * * 1-5'"}
	}
	text := spec.Expect.String()
	if strings.HasPrefix(text, "every ") {
		text = strings.Join(strings.Fields(f.Expect), " ")
	}
	b := bytes.NewBufferString("expect: " + text + "\n")
	if f.Grace != "" {
		fmt.Fprintf(b, "grace: %s\n", inQuotes(f.Grace))
		spec.Grace, _ = confdir.ParseDuration(f.Grace) // Add explains a mistake.
	}
	if f.Runtime != "" {
		fmt.Fprintf(b, "runtime: %s\n", inQuotes(f.Runtime))
		spec.Runtime, _ = confdir.ParseDuration(f.Runtime)
	}
	return spec.Filled(), b.Bytes(), nil
}

// inZone returns the reminder that cron goes by the clock of its own host.
func inZone(s *beat.Schedule) string {
	if words := strings.Fields(s.String()); words[0] != "every" {
		return ", if the time zone of the job's host is " + words[len(words)-1]
	}
	return ""
}
