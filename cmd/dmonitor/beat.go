package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/beater"
	"github.com/dmonitor/dmonitor/cmd/dmonitor/machine"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

type beatCmd struct {
	URL      []string      `arg:"" optional:"" name:"url" help:"The check's address on each node. Other users of this machine can read arguments; --urls avoids that."`
	URLs     string        `name:"urls" placeholder:"FILE" help:"A file with one address in each line."`
	Plugin   string        `placeholder:"NAME" help:"Run this plugin, such as disk, and report its result. Its arguments follow after --."`
	Timeout  time.Duration `default:"1m" placeholder:"TIME" help:"How long the plugin may take (default: 1m). A job has no limit."`
	NoOutput bool          `help:"Don't report the job's last lines."`
	RetryFor time.Duration `default:"30s" placeholder:"TIME" help:"How long to repeat the report if no node takes it (default: 30s)."`
	CAFile   string        `name:"ca-file" placeholder:"FILE" help:"Trust the certificate authorities in this PEM file instead of the system's."`

	command []string // what follows --
}

// Help is shown under the command's flags.
func (beatCmd) Help() string {
	return "The job follows after --. It always runs, even if no node answers. Input, output, signals and the exit code pass through. " +
		"The nodes are tried in turn. Without a job, the command reports one success.\n\n" +
		"    dmonitor beat --urls /etc/backup.urls -- borg create ::{now} /home\n" +
		"    dmonitor beat --urls /etc/disk.urls --plugin disk -- -w 10% -c 5% -p /"
}

// takeCommand returns the arguments without the job, which no parser may touch.
func (c *beatCmd) takeCommand(args []string) []string {
	i := slices.Index(args, "--")
	if i < 0 || args[0] != "beat" {
		return args
	}
	c.command = append([]string{}, args[i+1:]...)
	return args[:i]
}

// despite prints a mistake in the flags, and runs the job all the same: an empty variable in a crontab must not cost a backup.
func (c beatCmd) despite(a *app, args []string, mistake error) error {
	text := regexp.MustCompile(`[^\s"]*(://|/ping/)[^\s"]*`).ReplaceAllString(mistake.Error(), "URL")
	fmt.Fprintf(a.stderr, "dmonitor: %s\nhint: dmonitor beat --help\n", text)
	flags := args[:len(args)-len(c.command)]
	if len(c.command) == 0 || slices.ContainsFunc(flags, func(s string) bool { return strings.HasPrefix(s, "--plug") }) {
		return exitError(proc.ExitUsage)
	}
	r, _ := beater.NewReporter(nil, "", 0) // Only a file can make it fail.
	return beatCmd{command: c.command, NoOutput: true}.runJob(a, r)
}

// Run exits with the job's exit code. Without a job it exits with 1 if no node took the report.
func (c beatCmd) Run(a *app) error {
	if err := c.misused(); err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	addresses, problems := beater.Addresses(c.URL, c.URLs)
	r, err := beater.NewReporter(addresses, c.CAFile, c.RetryFor)
	if err := errors.Join(append(problems, err)...); err != nil {
		proc.Fail(a.stderr, "dmonitor", err)
	}
	switch {
	case c.Plugin != "":
		return c.reportPlugin(a, r)
	case c.command == nil:
		return r.Success(a.ctx)
	}
	return c.runJob(a, r)
}

func (c beatCmd) runJob(a *app, r *beater.Reporter) error {
	exit, err := r.Run(a.ctx, beater.Job{Command: c.command, Env: a.environ, Stdin: a.stdin, Stdout: a.stdout, Stderr: a.stderr, Private: c.NoOutput})
	if err != nil {
		proc.Fail(a.stderr, "dmonitor", err)
	}
	return exitError(exit)
}

// misused returns an error for a command line that would report a success without having run the job.
func (c beatCmd) misused() error {
	switch {
	case c.command == nil && slices.ContainsFunc(c.URL, func(s string) bool { return !strings.Contains(s, "://") }):
		return errors.New("an argument is no URL; write -- before the job, as in: dmonitor beat --urls FILE -- backup.sh")
	case c.command != nil && len(c.command) == 0 && c.Plugin == "":
		return errors.New("the job is missing after --")
	case c.Plugin != "" && (c.Timeout < events.MinTimeout || c.Timeout > events.MaxTimeout):
		return fmt.Errorf("--timeout: want %v to %v", events.MinTimeout, events.MaxTimeout)
	}
	return nil
}

// reportPlugin prints nothing unless the plugin has no result, because cron mails all output.
func (c beatCmd) reportPlugin(a *app, r *beater.Reporter) error {
	answer, err := c.runPlugin(a)
	switch {
	case answer.Stopped:
		return errors.New("interrupted; nothing was reported")
	case err != nil:
		answer.Verdict = plugin.Verdict{Status: events.Unknown, Output: err.Error()}
	}
	err = r.Result(a.ctx, beat.Result{Status: answer.Status, Output: answer.Output, Detail: answer.Detail, Perf: answer.Perf}, answer.Elapsed)
	if answer.Status == events.Unknown {
		return errors.Join(errors.New("the plugin has no result: "+answer.Output), err)
	}
	return err
}

// runPlugin finds and runs the plugin as a node would. It may also be given as the path of its file.
func (c beatCmd) runPlugin(a *app) (plugin.Answer, error) {
	e, err := a.env()
	if err != nil {
		return plugin.Answer{}, err
	}
	dir, err := os.MkdirTemp("", "dmonitor-plugins-")
	if err != nil {
		return plugin.Answer{}, fmt.Errorf("create a folder for the shipped plugins: %w", err)
	}
	defer os.RemoveAll(dir)
	further, err := shippedPlugins(dir)
	if err != nil {
		return plugin.Answer{}, err
	}
	o := machine.PluginOptions(&e, further...)
	folder, name := filepath.Split(c.Plugin)
	name = strings.TrimPrefix(name, plugin.Prefix)
	if folder != "" {
		o.Dirs = []string{folder}
	}
	runner, err := plugin.NewRunner(o)
	if err != nil {
		return plugin.Answer{}, err
	}
	defer runner.Close()
	run := events.Run{Host: "localhost", Test: name, Plugin: name, Args: c.command, Timeout: events.Millis(c.Timeout)}
	return runner.Run(a.ctx, run), nil
}
