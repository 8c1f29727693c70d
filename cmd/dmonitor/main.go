// Some devices' own certificates have a negative serial number. That must not make a check DOWN.
//go:debug x509negativeserial=1

// Command dmonitor runs a monitoring node in one process. It is also the command line for operators.
//
// It makes no decisions of its own: `run` connects the services to one bus, and the other commands read the data of the services. If it is
// called by the name of an included plugin (check_ssh, through a link), it is that plugin.
//
// Exit codes: 0 OK, 1 something is down or invalid, 2 wrong usage, 3 can't reach the bus.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/proc"
	"github.com/dmonitor/dmonitor/plugins"
	"github.com/dmonitor/dmonitor/plugins/frames"
)

func main() {
	stopProfiling()
	if os.Args[0] == frames.Program {
		os.Exit(plugins.Worker())
	}
	ctx, cancel := proc.Signals(context.Background())
	defer cancel()
	if name := filepath.Base(os.Args[0]); strings.HasPrefix(name, "check_") && plugins.Has(name) {
		os.Exit(plugins.Run(ctx, name, os.Args[1:], os.Getenv, os.Stdout))
	}
	a := &app{ctx: ctx, environ: os.Environ(), host: proc.Host(), stdin: os.Stdin, stdout: os.Stdout, stderr: os.Stderr}
	os.Exit(a.main(os.Args[1:]))
}

// app has the context, environment and streams for every command.
type app struct {
	ctx            context.Context
	environ        []string
	host           string
	stdin          io.Reader
	stdout, stderr io.Writer
	clockAhead     time.Duration // of this machine, compared to the cluster; known after connect
}

// commands is the command line, as kong reads it.
type commands struct {
	Run      runCmd        `cmd:"" help:"Run a node: all parts in one process."`
	Bus      busCmd        `cmd:"" help:"Run a third node beside two: it stores the history, but runs no checks."`
	Prober   proberCmd     `cmd:"" help:"Run a remote prober: checks from a place without a node."`
	Runner   runnerCmd     `cmd:"" hidden:"" help:"Run plugins for a node, as another user."`
	Demo     demoCmd       `cmd:"" help:"Show three nodes, a host that goes down, and the mails."`
	Setup    setupCmd      `cmd:"" help:"Set up, add, replace, remove and upgrade nodes, through ssh."`
	Add      addCmd        `cmd:"" help:"Add checks of a host."`
	Remove   removeCmd     `cmd:"" help:"Remove a check, or all checks of a host."`
	Export   exportCmd     `cmd:"" help:"Write the checks that were made on the page or by the API as files."`
	Import   importCmd     `cmd:"" help:"Import the configuration of another monitoring tool."`
	Validate validateCmd   `cmd:"" help:"Check the configuration folder for mistakes."`
	Apply    applyCmd      `cmd:"" help:"Put a folder, such as a git checkout, in force on all nodes."`
	Config   configCmd     `cmd:"" help:"List the sources of the configuration; show, restore and drop their files."`
	Checks   checksCmd     `cmd:"" help:"List the checks with their files and recipients, or all settings of one."`
	Status   statusCmd     `cmd:"" help:"Show what is down, and whether dmonitor itself is OK."`
	Nodes    nodesCmd      `cmd:"" help:"List the nodes; forget one that is gone for good."`
	Groups   groupsCmd     `cmd:"" help:"List the groups of hosts; accept a list that lacks many hosts."`
	Inbound  inboundCmd    `cmd:"" help:"List the tools that send alerts, with their keys and addresses."`
	Outages  outagesCmd    `cmd:"" help:"List outages, or follow them live."`
	History  historyCmd    `cmd:"" help:"Show availability and response times, by hour or day."`
	Report   reportCmd     `cmd:"" help:"Report how available checks were in a month, next to their targets."`
	Compare  compareCmd    `cmd:"" help:"Compare the reports of another monitoring tool with dmonitor's."`
	Why      whyCmd        `cmd:"" help:"Explain why people were notified, or why not."`
	Whom     whomCmd       `cmd:"" help:"Show who would be notified of an outage, and when."`
	OnCall   onCallCmd     `cmd:"" name:"oncall" help:"Show who is on call; swap turns, and set absences."`
	Ack      ackCmd        `cmd:"" help:"Acknowledge outages: no more reminders."`
	Unack    unackCmd      `cmd:"" help:"Undo an acknowledgement: reminders again."`
	Alert    alertCmd      `cmd:"" help:"Raise an alert: notify whoever is on call."`
	Resolve  resolveCmd    `cmd:"" help:"Close alerts."`
	Silence  silenceCmd    `cmd:"" help:"Silence checks: no notifications for a while."`
	Silences silencesCmd   `cmd:"" help:"List silences."`
	Lift     liftCmd       `cmd:"" name:"unsilence" help:"Remove a silence."`
	Incident incidentCmd   `cmd:"" help:"List the incidents on status pages; open, update and resolve them."`
	Page     statusPageCmd `cmd:"" name:"status-page" help:"Write a status page as files for any web server."`
	Lists    subscribeCmd  `cmd:"" name:"subscribers" help:"List, add and remove the subscribers of a status page."`
	Try      tryCmd        `cmd:"" help:"Run a check on every node now."`
	Notify   notifyCmd     `cmd:"" help:"Send a test notification from every node."`
	Replay   replayCmd     `cmd:"" help:"Repeat past decisions, or try another value of agree."`
	Plugin   pluginCmd     `cmd:"" help:"Run a plugin on this host and show how its result counts."`
	Beat     beatCmd       `cmd:"" help:"Run a job, and report its start and end to a heartbeat check."`
	Backup   backupCmd     `cmd:"" help:"Write everything that the cluster has stored to a file."`
	Restore  restoreCmd    `cmd:"" help:"Fill an empty data folder from a backup."`
	Keygen   keygenCmd     `cmd:"" help:"Create a cluster key, by which the nodes trust each other."`
	Creds    credsCmd      `cmd:"" help:"Create, show and revoke credentials."`
	Login    loginCmd      `cmd:"" help:"Print a link that logs a person in on the web page, once."`
	Audit    auditCmd      `cmd:"" help:"List who logged in, and who changed what."`
	Version  versionCmd    `cmd:"" help:"Print the version."`
	Complete completeCmd   `cmd:"" hidden:"" help:"List completions of the last word."`
}

const description = `dmonitor monitors hosts. It reports an outage only when two or more monitoring hosts see it.

Checks and recipients are files in /etc/dmonitor. Environment variables configure the process: see "dmonitor run --help".

To see it at work: dmonitor demo`

// exitError ends the program with an exit code, but without a message, because the command has printed everything.
type exitError int

func (e exitError) Error() string { return fmt.Sprintf("exit code %d", int(e)) }

// hintError is an error with a hint on what to do next.
type hintError struct {
	error
	hint string
}

func (e hintError) Unwrap() error { return e.error }

func (a *app) main(args []string) int {
	var c commands
	left := -1 // because kong tries to exit by itself after --help
	parser, err := kong.New(&c, kong.Name("dmonitor"), kong.Description(description), kong.Writers(a.stdout, a.stderr),
		kong.Exit(func(code int) { left = code }), kong.UsageOnError(), kong.Bind(a),
		kong.TypeMapper(reflect.TypeFor[time.Duration](), kong.MapperFunc(durationFlag)),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true, NoExpandSubcommands: true}))
	if err != nil {
		return proc.Fail(a.stderr, "dmonitor", err)
	}
	k, err := parser.Parse(pastedTimes(c.Silence.takeCommand(c.Beat.takeCommand(customary(args)))))
	if left >= 0 {
		return left
	}
	if err != nil && args[0] == "beat" {
		return a.exitCode(c.Beat.despite(a, args, err))
	}
	if err != nil {
		fmt.Fprintf(a.stderr, "dmonitor: %v\nhint: %s --help\n", err, called(err))
		return proc.ExitUsage
	}
	if run := c.lasting(k.Command()); run != nil {
		return a.exitCode(run(a))
	}
	return a.exitCode(k.Run(a))
}

// lasting returns the command of that name if it runs for months, or nil. Run by kong, it would keep 1.4 MB in use: the model of all
// commands.
func (c *commands) lasting(name string) func(*app) error {
	return map[string]func(*app) error{"run": c.Run.Run, "bus": c.Bus.Run, "prober": c.Prober.Run, "runner": c.Runner.Run}[name]
}

// durationFlag reads the value of a flag that is a duration.
func durationFlag(ctx *kong.DecodeContext, target reflect.Value) error {
	var text string
	if err := ctx.Scan.PopValueInto("duration", &text); err != nil {
		return err
	}
	d, err := confdir.ParseDuration(text)
	if err != nil {
		return fmt.Errorf("%q is not a duration such as 30m, 36h or 7d", text)
	}
	target.SetInt(int64(d))
	return nil
}

// customary supports arguments that people know from other programs: "help", "help status" and "--version". Without arguments, it selects
// the help, too.
func customary(args []string) []string {
	switch {
	case len(args) == 0:
		return []string{"--help"}
	case args[0] == "help":
		return append(slices.Clone(args[1:]), "--help")
	case args[0] == "--version" || args[0] == "-V":
		return append([]string{"version"}, args[1:]...)
	default:
		return args
	}
}

// called returns the full name of the command on the command line, as far as the parser recognized it.
func called(err error) string {
	if p, ok := errors.AsType[*kong.ParseError](err); ok {
		if command := p.Context.Selected(); command != nil {
			return command.FullPath()
		}
	}
	return "dmonitor"
}

func (a *app) exitCode(err error) int {
	var code exitError
	switch {
	case err == nil:
		return proc.ExitFine
	case errors.As(err, &code):
		return int(code)
	}
	exit := proc.Fail(a.stderr, "dmonitor", err)
	if hint, ok := errors.AsType[hintError](err); ok {
		fmt.Fprintln(a.stderr, "hint: "+hint.hint)
	}
	if errors.Is(err, errBusGone) {
		return proc.ExitBusGone
	}
	return exit
}

// env reads the environment. An invalid setting is a usage error.
func (a *app) env() (proc.Env, error) {
	e, err := proc.Load(a.environ, a.host)
	if err != nil {
		return e, fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	return e, nil
}

type versionCmd struct{}

func (versionCmd) Run(a *app) error {
	fmt.Fprintln(a.stdout, proc.VersionLine("dmonitor"))
	return nil
}
