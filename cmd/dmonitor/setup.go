package main

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup"
	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

type setupCmd struct {
	Nodes         []string `arg:"" optional:"" name:"node" help:"The machines that should be nodes, as [USER@]HOST[:PORT][=ADDRESS]."`
	Here          bool     `help:"Set up this machine as the only node, without ssh."`
	Notify        []string `placeholder:"ADDRESS" help:"Add this recipient, and send a test mail."`
	SMTP          string   `name:"smtp" placeholder:"URL" help:"The mail server, as smtp://HOST or smtp://USER@HOST:587, without the password."`
	PasswordFile  string   `name:"smtp-password-file" placeholder:"FILE" help:"Read its password from this file, or with - from the standard input (default: ask)."`
	TokenURL      string   `name:"smtp-token-url" placeholder:"URL" help:"Log in to it with OAuth, and get the tokens here."`
	ClientID      string   `name:"smtp-client-id" placeholder:"ID" help:"With OAuth: the id of the application."`
	SecretFile    string   `name:"smtp-client-secret-file" placeholder:"FILE" help:"With OAuth: read the client secret from this file, or with - from the standard input (default: ask)."`
	Scope         string   `name:"smtp-scope" placeholder:"SCOPE" help:"With OAuth: the scope of the tokens (default at Microsoft: that of its mail server)."`
	MailFrom      string   `placeholder:"ADDRESS" help:"The sender of the mails."`
	HeartbeatFile string   `name:"heartbeat-url-file" placeholder:"FILE" help:"Read the address of the outgoing heartbeat from this file, or with - from the standard input (default: ask, if the cluster has none)."`
	Release       string   `placeholder:"FOLDER|URL" help:"Install the Debian packages of this release, after verifying its signature."`
	ReleaseKey    string   `placeholder:"FILE" help:"The public key that must have signed the release (default: /etc/apt/keyrings/dmonitor.gpg)."`
	Package       []string `sep:"none" placeholder:"FILE" help:"Install this Debian package; one for each architecture (default: this program)."`
	Prober        []string `placeholder:"MACHINE" help:"A machine that should be a remote prober."`
	Remove        []string `placeholder:"NAME" help:"Remove this node or remote prober. Its configuration files move to another node."`
	Restore       string   `placeholder:"BACKUP" help:"Bring this backup onto the machines, which must be empty."`
	KeyFile       string   `placeholder:"FILE" help:"With --restore: your copy of cluster.key."`
	Upgrade       bool     `help:"Also install where dmonitor is installed already, on one machine after the other."`
	DryRun        bool     `help:"Print the plan, and change nothing."`
	Yes           bool     `short:"y" help:"Don't ask."`
	RiskMajority  bool     `help:"With --yes: go on even if the cluster loses its quorum because nodes are down."`
}

// Help is shown under the command's flags.
func (setupCmd) Help() string {
	return "It logs in with ssh, uses sudo where needed, prints a plan, and asks:\n\n" +
		"    dmonitor setup root@tokyo.example.com root@fra.example.com \\\n" +
		"      ann@nyc.example.com --notify you@example.com \\\n" +
		"      --smtp smtp://mail.example.com \\\n" +
		"      --release https://packages.example.com/dmonitor\n\n" +
		"For only this machine, run \"dmonitor setup --here\". It asks before it begins only if the plan has a warning.\n" +
		"Without --release or --package, it installs this very program.\n" +
		"It changes only what is missing, so you can always run it again: with a longer list to add a node, or with an empty machine\n" +
		"under an old name to replace one. A node that is only missing in the list is never removed.\n" +
		"If all nodes are lost, --restore BACKUP --key-file FILE brings the cluster back. See docs/operations/backup.md.\n" +
		"PORT is that of ssh. ADDRESS is the line for nodes.txt, if the other nodes reach the machine by another name than you do."
}

// Run looks at the machines, prints a plan, asks, and carries it out.
func (c setupCmd) Run(a *app) error {
	s, err := c.setup(a)
	if err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	defer s.Close()
	err = c.run(a, s)
	if r, ok := errors.AsType[plan.Refusal](err); ok {
		return hintError{err, r.Remedy}
	}
	return err
}

func (c setupCmd) setup(a *app) (*setup.Setup, error) {
	o := setup.Options{
		Here: c.Here, Nodes: c.Nodes, Probers: c.Prober, Remove: c.Remove, Packages: c.Package, Upgrade: c.Upgrade, Notify: c.Notify, SMTP: c.SMTP,
		MailFrom: c.MailFrom, Backup: c.Restore, KeyFile: c.KeyFile, Release: c.Release, ReleaseKey: c.ReleaseKey,
		OAuth:   plan.OAuth{TokenURL: c.TokenURL, ClientID: c.ClientID, Scope: c.Scope},
		Environ: a.environ, Progress: func(line string) { fmt.Fprintln(a.stdout, line) },
	}
	if isTerminal(a.stdin) {
		o.Ask = a.askPassword
	}
	var err error
	if o.Password, err = c.mailSecret(a); err != nil {
		return nil, err
	}
	if strings.Contains(c.HeartbeatFile, "://") { // The error about a missing file would repeat the address.
		return nil, errors.New("--heartbeat-url-file: want a file that has the address; others can read an argument in the list of processes")
	}
	address, err := a.secretFrom(c.HeartbeatFile, "Address of the outgoing heartbeat:")
	if err != nil {
		return nil, fmt.Errorf("--heartbeat-url-file: %w", err)
	}
	o.Heartbeat = strings.TrimSpace(string(plaintext.Of([]byte(address))))
	if address != "" && o.Heartbeat == "" {
		return nil, errors.New("--heartbeat-url-file: its first line is empty")
	}
	return setup.New(o)
}

// mailSecret reads the password of the mail server, or the client secret.
func (c setupCmd) mailSecret(a *app) (string, error) {
	flag := "--smtp-password-file"
	question := "Password of the mail server:"
	switch byToken := c.TokenURL != ""; {
	case byToken && c.PasswordFile != "":
		return "", errors.New("OAuth needs no password; write --smtp-client-secret-file instead of --smtp-password-file")
	case byToken:
		flag = "--smtp-client-secret-file"
		question = "Client secret:"
	case c.SecretFile != "":
		return "", errors.New("--smtp-client-secret-file needs --smtp, --smtp-token-url and --smtp-client-id")
	}
	file := cmp.Or(c.PasswordFile, c.SecretFile)
	if file == "-" && c.HeartbeatFile == "-" && !isTerminal(a.stdin) {
		return "", fmt.Errorf("only one of %s and --heartbeat-url-file can read the standard input", flag)
	}
	secret, err := a.secretFrom(file, question)
	if errors.Is(err, os.ErrNotExist) && c.SecretFile != "" { // The error would repeat the name, which may be the secret.
		return "", errors.New(flag + ": there is no such file; want a file that has the secret, not the secret itself")
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w", flag, err)
	}
	return secret, nil
}

// secretFrom returns the first line of a file. With - it reads the standard input, or asks the question if that is a terminal.
func (a *app) secretFrom(file, question string) (secret string, err error) {
	switch {
	case file == "":
		return "", nil
	case file == "-" && isTerminal(a.stdin):
		secret, err = a.askPassword(question)
	case file == "-":
		secret = firstLineOf(a.stdin)
	default:
		var text []byte
		text, err = os.ReadFile(file)
		secret = firstLineOf(strings.NewReader(string(text)))
	}
	if err == nil && secret == "" {
		err = errors.New("its first line is empty")
	}
	return secret, err
}

func (c setupCmd) run(a *app, s *setup.Setup) error {
	p, err := s.Plan(a.ctx)
	if err != nil {
		return err
	}
	network, err := s.Network(a.ctx, p)
	if err != nil {
		return err
	}
	if mayAsk := !c.Yes && !c.DryRun && len(network.Blocked) == 0; mayAsk {
		p, err = s.AskForHeartbeat(p)
		if a.ctx.Err() != nil {
			return errors.New("interrupted; nothing was changed")
		}
		if err != nil {
			return err
		}
	}
	s.TryChecks(a.ctx, p)
	if a.ctx.Err() != nil {
		return errors.New("interrupted; nothing was changed")
	}
	printSetupPlan(a.stdout, p, network)
	if advice := s.Advice(a.ctx, p); advice != "" {
		fmt.Fprintf(a.stdout, "\n%s\n\n", advice)
	}
	if len(network.Blocked) > 0 {
		return hintError{errors.New(strings.Join(network.Blocked, "\n")), "nothing was changed; correct that, and run the command again"}
	}
	if c.DryRun {
		return nil
	}
	if err := c.confirm(a, p); err != nil {
		return err
	}
	if err := s.Prepare(p); err != nil {
		return err
	}
	if err := s.Do(a.ctx, p); err != nil {
		return setupFailed(a, s, p, err)
	}
	return c.finish(a, s, p)
}

// confirm asks. A script that says --yes knows what one or two nodes cost, but it can't know that a node is down today.
func (c setupCmd) confirm(a *app, p *plan.Plan) error {
	question := "Go on?"
	if len(p.Risks()) > 0 {
		question = "Go on, despite the warning?"
	}
	switch {
	case len(p.Steps) == 0, c.Here && len(p.Risks()) == 0, c.Yes && (!p.Weakened || c.RiskMajority):
		return nil
	case isTerminal(a.stdin) && a.agrees(question):
		return nil
	case isTerminal(a.stdin):
		return errors.New("nothing was changed")
	case p.Weakened:
		return hintError{errors.New("nothing was changed, because the cluster would lose its majority"), "bring the other nodes back first, or add --yes --risk-majority"}
	default:
		return hintError{errors.New("nothing was changed, because there is no terminal to ask at"), "add --yes"}
	}
}

// setupFailed adds the state of the cluster to an error, and what to do.
func setupFailed(a *app, s *setup.Setup, p *plan.Plan, err error) error {
	const again = "run the same command again: it does only what is missing"
	if a.ctx.Err() != nil {
		return hintError{errors.New("interrupted"), again}
	}
	hint := "correct that, and " + again
	if f, ok := errors.AsType[setup.Failure](err); ok {
		err = fmt.Errorf("%w\nthat was step %d of %d, and no further one was begun", err, f.Done+1, f.All)
		if f.Step.Do == plan.Upgrade {
			hint += ". To go back, run it with the package or program of " + f.Step.On.Version
		}
	}
	if state := s.State(a.ctx, p); state != "" {
		err = fmt.Errorf("%w\n%s", err, state)
	}
	return hintError{err, hint}
}

func (c setupCmd) finish(a *app, s *setup.Setup, p *plan.Plan) error {
	var mail error
	if len(c.Notify) > 0 {
		rows, err := s.TestMail(a.ctx, p)
		switch {
		case len(rows) > 0:
			printNotified(a.stdout, rows)
		case err == nil:
			fmt.Fprintln(a.stdout, "None was sent: each node has tried that less than a minute ago.")
		}
		if err == nil && slices.ContainsFunc(rows, func(r events.TrialRow) bool { return !r.Delivered }) {
			err = errors.New("it was not delivered from every node")
		}
		if err != nil {
			mail = hintError{fmt.Errorf("the cluster runs, but the test mail failed: %w", err), "correct the mail server or --smtp, and run the command again in a minute"}
		}
	}
	var names []string
	for _, m := range slices.Concat(p.Nodes, p.Probers) {
		names = append(names, m.Name)
	}
	fmt.Fprintf(a.stdout, "\ndmonitor runs on %s.\n", strings.Join(names, ", "))
	fmt.Fprintln(a.stdout, cmp.Or(s.MayFail(), "This release doesn't say how many nodes may fail")+".")
	const getLink = `For a link to the page, run "dmonitor login" on a node.`
	switch link, tunnel, err := s.Login(a.ctx, p); {
	case errors.Is(err, setup.ErrNoPerson):
		fmt.Fprintln(a.stdout, getLink)
	case err != nil:
		fmt.Fprintf(a.stdout, "%s Here it said:\n%v\n", getLink, err)
	case tunnel != "" && c.Here:
		fmt.Fprintf(a.stdout, "This link to the page logs you in once, within an hour:\n  %s\nIf your browser is on another machine, first run there:\n  %s\n", link, tunnel)
	case tunnel != "":
		fmt.Fprintf(a.stdout, "To open the page, run\n  %s\nand use this link, which logs you in once, within an hour:\n  %s\n", tunnel, link)
	default:
		fmt.Fprintf(a.stdout, "This link to the page logs you in once, within an hour:\n  %s\n", link)
	}
	printTodo(a.stdout, p.Todo)
	if c.Here {
		fmt.Fprint(a.stdout, nextSteps)
	}
	return mail
}

const nextSteps = `
Next, as root:
  dmonitor add https://www.example.com   # check a web page
  dmonitor notify --add ADDRESS          # be notified: a mail address, or one such as https://ntfy.sh/YOUR-SECRET-TOPIC
`

func printSetupPlan(w io.Writer, p *plan.Plan, network setup.Network) {
	var rows [][]string
	for _, m := range slices.Concat(p.Nodes, p.Probers) {
		rows = append(rows, []string{m.Name, m.Target, listedAs(m), foundOn(m)})
	}
	fmt.Fprintln(w)
	if first := p.Nodes[0]; first.Here {
		fmt.Fprintf(w, "This machine is the node %s. Found: %s.\n", first.Name, foundOn(first))
	} else {
		table(w, []string{"NODE", "SSH", "IN NODES.TXT", "FOUND"}, rows)
	}
	if network.RoundTrip > 0 && len(network.Blocked) == 0 {
		fmt.Fprintf(w, "The machines reach each other. The longest round trip takes %d ms.\n", max(network.RoundTrip.Milliseconds(), 1))
	}
	fmt.Fprintln(w)
	switch {
	case len(p.Steps) > 0:
		fmt.Fprintln(w, "The plan:")
	case p.Outdated:
		fmt.Fprintln(w, "Nothing has to be changed. To install the other version, add --upgrade.")
	default:
		fmt.Fprintln(w, "Nothing has to be changed.")
	}
	if p.NewKey {
		fmt.Fprintln(w, "  create a cluster key")
	}
	if p.KeyFrom != nil {
		fmt.Fprintln(w, "  use the key of "+p.KeyFrom.Name+" as the cluster key")
	}
	for _, name := range p.Leaving {
		fmt.Fprintln(w, "  remove "+name)
	}
	for _, s := range p.Steps {
		fmt.Fprintf(w, "  %s: %s\n", s.On.Name, s)
	}
	for _, note := range p.Notes {
		fmt.Fprintln(w, "note: "+note)
	}
	for _, todo := range p.Todo {
		fmt.Fprintln(w, "afterwards: "+todo)
	}
	if p.LacksHeartbeat {
		fmt.Fprintln(w, "note: the cluster has no outgoing heartbeat, so nobody is called if all nodes are down, or if an outage reaches nobody. "+
			"To add one, run setup with --heartbeat-url-file FILE")
	}
	for _, warning := range slices.Concat(network.Warnings, p.Risks()) {
		fmt.Fprintln(w, "WARNING: "+warning)
	}
	fmt.Fprintln(w)
}

func listedAs(m *plan.Place) string {
	if m.Role == plan.Prober {
		return "no: a remote prober"
	}
	return plan.Line(m.Listed)
}

func foundOn(m *plan.Place) string {
	switch {
	case m.Replaces:
		return "an empty machine, which replaces the node"
	case m.Version == "":
		return "no dmonitor"
	case m.Active:
		return m.Version + ", running"
	default:
		return m.Version + ", stopped"
	}
}

func firstLineOf(r io.Reader) string {
	line, _ := bufio.NewReader(r).ReadString('\n') // The last line needs no end.
	return strings.TrimRight(line, "\r\n")
}

// askPassword asks at the terminal, and doesn't show the answer.
func (a *app) askPassword(question string) (string, error) {
	stty := func(mode string) error {
		cmd := exec.Command("stty", mode)
		cmd.Stdin = a.stdin
		return cmd.Run()
	}
	if err := stty("-echo"); err != nil {
		return "", fmt.Errorf("hide the password: stty: %w", err)
	}
	defer fmt.Fprintln(a.stderr)
	fmt.Fprint(a.stderr, question+" ")
	answer := make(chan string, 1)
	go func() { answer <- firstLineOf(a.stdin) }()
	select {
	case line := <-answer:
		return line, stty("echo")
	case <-a.ctx.Done():
		return "", errors.Join(a.ctx.Err(), stty("echo"))
	}
}
