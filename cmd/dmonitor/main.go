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

	"github.com/dmonitor/dmonitor/cmd/dmonitor/progress"
	"github.com/dmonitor/dmonitor/cmd/dmonitor/single"
	"github.com/dmonitor/dmonitor/internal/base/resolvers"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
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
	resolvers.Install()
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

// commands is the command line, as kong reads it. The help lists the commands in this order, under the titles of helpGroups.
type commands struct {
	Status   statusCmd   `cmd:"" group:"daily" help:"Show what is down, and whether dmonitor itself is OK."`
	Why      whyCmd      `cmd:"" group:"daily" help:"Explain why people were notified, or why not."`
	Outages  outagesCmd  `cmd:"" group:"daily" help:"List outages, or follow them live."`
	Try      tryCmd      `cmd:"" group:"daily" help:"Run a check on every node now."`
	Silence  silenceCmd  `cmd:"" group:"daily" help:"Silence checks: no notifications for a while."`
	Silences silencesCmd `cmd:"" group:"daily" help:"List silences."`
	Lift     liftCmd     `cmd:"" group:"daily" name:"unsilence" help:"Remove a silence."`
	History  historyCmd  `cmd:"" group:"daily" help:"Show availability and response times, by hour or day."`
	Report   reportCmd   `cmd:"" group:"daily" help:"Report a month's availability, next to the targets."`
	Expiring expiringCmd `cmd:"" group:"daily" help:"List certificates and domains by when they expire."`
	Incident incidentCmd `cmd:"" group:"daily" help:"List, open, update and resolve incidents on status pages."`
	Login    loginCmd    `cmd:"" group:"daily" help:"Print a link that logs a person in on the web page, once."`

	Add      addCmd        `cmd:"" group:"config" help:"Add checks of a host."`
	Remove   removeCmd     `cmd:"" group:"config" help:"Remove a check, or all checks of a host."`
	Checks   checksCmd     `cmd:"" group:"config" help:"List the checks and their recipients, or all settings of one."`
	Validate validateCmd   `cmd:"" group:"config" help:"Check the configuration folder for mistakes."`
	Apply    applyCmd      `cmd:"" group:"config" help:"Put a folder, such as a git checkout, in force on all nodes."`
	Config   configCmd     `cmd:"" group:"config" help:"List the sources; show, restore and drop their files."`
	Plugin   pluginCmd     `cmd:"" group:"config" help:"Run a plugin on this host and show how its result counts."`
	Beat     beatCmd       `cmd:"" group:"config" help:"Run a job, and report its start and end to a heartbeat check."`
	Groups   groupsCmd     `cmd:"" group:"config" help:"List the groups of hosts; accept a list that lacks many hosts."`
	Inbound  inboundCmd    `cmd:"" group:"config" help:"List the tools that send alerts, with their keys and addresses."`
	Page     statusPageCmd `cmd:"" group:"config" name:"status-page" help:"Write a status page as files for any web server."`
	Lists    subscribeCmd  `cmd:"" group:"config" name:"subscribers" help:"List, add and remove the subscribers of a status page."`
	Import   importCmd     `cmd:"" group:"config" help:"Import the configuration of another monitoring tool."`
	Compare  compareCmd    `cmd:"" group:"config" help:"Compare another monitoring tool's reports with dmonitor's."`
	Export   exportCmd     `cmd:"" group:"config" help:"Write the checks from the web page or the API as files."`
	Replay   replayCmd     `cmd:"" group:"config" help:"Repeat past decisions, or try another value of agree."`

	Ack     ackCmd     `cmd:"" group:"oncall" help:"Acknowledge outages: no more reminders."`
	Unack   unackCmd   `cmd:"" group:"oncall" help:"Undo an acknowledgement: reminders again."`
	Comment commentCmd `cmd:"" group:"oncall" help:"Comment on an outage, also after its end."`
	OnCall  onCallCmd  `cmd:"" group:"oncall" name:"oncall" help:"Show who is on call; swap turns, and set absences."`
	Whom    whomCmd    `cmd:"" group:"oncall" help:"Show who would be notified of an outage, and when."`
	Notify  notifyCmd  `cmd:"" group:"oncall" help:"Add a recipient, or send a test notification from every node."`
	Alert   alertCmd   `cmd:"" group:"oncall" help:"Raise an alert: notify whoever is on call."`
	Resolve resolveCmd `cmd:"" group:"oncall" help:"Close alerts."`

	Demo     demoCmd     `cmd:"" group:"cluster" help:"Show three nodes, a host that goes down, and the mails."`
	Setup    setupCmd    `cmd:"" group:"cluster" help:"Set up, add, replace, remove and upgrade nodes, through ssh."`
	Nodes    nodesCmd    `cmd:"" group:"cluster" help:"List the nodes; forget one that is gone for good."`
	Backup   backupCmd   `cmd:"" group:"cluster" help:"Write everything that the cluster has stored to a file."`
	Restore  restoreCmd  `cmd:"" group:"cluster" help:"Fill an empty data folder from a backup."`
	Creds    credsCmd    `cmd:"" group:"cluster" help:"Create, show and revoke credentials."`
	Keygen   keygenCmd   `cmd:"" group:"cluster" help:"Create a cluster key, by which the nodes trust each other."`
	Audit    auditCmd    `cmd:"" group:"cluster" help:"List who logged in, and who changed what."`
	Run      runCmd      `cmd:"" group:"cluster" help:"Run a node: all parts in one process."`
	Bus      busCmd      `cmd:"" group:"cluster" help:"Run a third node beside two: it stores, but runs no checks."`
	Prober   proberCmd   `cmd:"" group:"cluster" help:"Run a remote prober: checks from a place without a node."`
	Version  versionCmd  `cmd:"" group:"cluster" help:"Print the version."`
	Runner   runnerCmd   `cmd:"" group:"cluster" hidden:"" help:"Run plugins for a node, as another user."`
	Complete completeCmd `cmd:"" group:"cluster" hidden:"" help:"List completions of the last word."`
}

const description = `dmonitor monitors hosts. With several sites, it reports an outage only when two of them see it.

Checks and recipients are files in /etc/dmonitor. Environment variables configure the process: see "dmonitor run --help".

To see it at work: dmonitor demo

To add a first check, and somebody to notify, run this on a node:

    dmonitor add https://www.example.com/
    dmonitor notify --add you@example.com

The manual is in the folder docs, which the package installs as /usr/share/doc/dmonitor.`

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
	parser, err := a.parser(&c, func(code int) { left = code })
	if err != nil {
		return proc.Fail(a.stderr, "dmonitor", err)
	}
	k, err := parser.Parse(c.prepare(args))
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
		limitMemory()
		return a.exitCode(run(a))
	}
	if isTerminal(a.stderr) && !c.keepsTerminal(k.Command()) && !slices.Contains(args, "-") { // With "-", somebody may be typing.
		line := progress.Start(os.Stderr, progress.HasTerminal)
		defer line.Stop()
		a.stdout, a.stderr = line.Before(os.Stdout), line.Before(os.Stderr)
	}
	return a.exitCode(k.Run(a))
}

// keepsTerminal reports whether a command shows no progress: it waits on purpose, has its own, or passes the terminal to another program.
func (c *commands) keepsTerminal(command string) bool {
	name, _, _ := strings.Cut(command, " ")
	return slices.Contains([]string{"beat", "demo", "setup"}, name) || c.Outages.Follow || len(c.Silence.command) > 0
}

// parser returns the parser that fills c. It calls exit after it has printed the help.
func (a *app) parser(c *commands, exit func(code int)) (*kong.Kong, error) {
	return kong.New(c, kong.Name("dmonitor"), kong.Description(description), kong.Writers(a.stdout, a.stderr),
		kong.Exit(exit), kong.UsageOnError(), kong.Bind(a),
		kong.TypeMapper(reflect.TypeFor[time.Duration](), kong.MapperFunc(durationFlag)),
		kong.ExplicitGroups(helpGroups), kong.Help(printHelp),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true, NoExpandSubcommands: true}))
}

// prepare returns the arguments for the parser. If they end with a job for beat or silence, that command keeps the job.
func (c *commands) prepare(args []string) []string {
	return pastedTimes(c.Silence.takeCommand(c.Beat.takeCommand(customary(args))))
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
	e, err := single.Load(a.environ, a.host, single.Command)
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
