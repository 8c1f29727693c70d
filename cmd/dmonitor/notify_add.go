package main

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/machine"
	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/notifydesk"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/destination"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
)

const addElsewhere = "run the command as root on a node; if your configuration is in git, add the file to alert.d there"

// add creates a recipient, and sends it a test.
func (c notifyCmd) add(a *app) error {
	if c.JSON {
		return fmt.Errorf("%w: --json is only for --test and --drill", proc.ErrUsage)
	}
	desk, err := a.notifyDesk()
	if err != nil {
		return err
	}
	if desk.Bus != nil {
		defer closeBus(desk.Bus)
	}
	if desk.Bus != nil && len(c.From) > 0 {
		if _, err := c.nodes(a.ctx, desk.Bus); err != nil {
			return fmt.Errorf("nothing was added: %w", err)
		}
	}
	to, err := a.destination(strings.Join(c.Recipients, " "))
	if err != nil {
		return fmt.Errorf("%w: %w", proc.ErrUsage, err)
	}
	added, err := desk.Add(a.ctx, access.Person{Name: a.person(), Role: access.Admin}, to) // Whoever may write the files is an admin.
	if errors.Is(err, fs.ErrPermission) {
		return hintError{fmt.Errorf("nothing was added: %w", err), addElsewhere}
	}
	if err != nil {
		return fmt.Errorf("nothing was added: %w", err)
	}
	test := "dmonitor notify --test " + added.Recipient
	if added.Existed {
		fmt.Fprintf(a.stdout, "Unchanged: this address is the recipient %s already. To send it a test: %s\n", added.Recipient, test)
		return nil
	}
	fmt.Fprintf(a.stdout, "Created %s\n", added.File)
	if desk.Bus == nil {
		fmt.Fprintf(a.stdout, "No test was sent, because dmonitor doesn't run here. Start it, and run: %s\n", test)
		return nil
	}
	if !added.InForce {
		return hintError{errors.New("no test was sent: no node has read the file"), `is this the folder of a node? "dmonitor validate" finds other causes; then run: ` + test}
	}
	if err = c.test(a, desk.Bus, []string{added.Recipient}); err != nil {
		fmt.Fprintf(a.stdout, "If the address is wrong, delete that file. Otherwise repair the cause, and run: %s\n", test)
	}
	return err
}

// notifyDesk returns the desk for this machine's folder. The caller closes its bus, if it has one.
func (a *app) notifyDesk() (notifydesk.Desk, error) {
	e, err := a.env()
	if err != nil {
		return notifydesk.Desk{}, err
	}
	desk := notifydesk.Desk{Node: e.Node, Config: e.Config, Now: func() time.Time { return time.Now().Add(-a.clockAhead) }}
	if operator, _ := operatorOf(e); operator != "" { // Connecting reports credentials that can't be read.
		return desk, hintError{errors.New("nothing was added: these credentials may not change a node's files"), addElsewhere}
	}
	if !desk.CanAdd() {
		return desk, hintError{fmt.Errorf("nothing was added: can't write to alert.d in %s", e.Config), addElsewhere}
	}
	service, err := machine.ServiceUser("", e.Data, machine.UnitDirs)
	if err != nil {
		return desk, err
	}
	desk.Service = &service.User
	desk.Ring, _ = e.LoadKey() // Likewise.
	if !isStopped(&e) {
		desk.Bus, _, err = a.connectAs(events.CredentialNode)
	}
	return desk, err
}

// destination reads an address, and asks for what else its channel needs. Without a terminal, each answer is a line of the standard input.
func (a *app) destination(address string) (destination.Destination, error) {
	to, err := notifydesk.Recognize(a.ctx, address)
	if err != nil || to.IsMail() {
		return to, err
	}
	if !slices.Contains(channels.Names(), to.Channel) {
		return to, fmt.Errorf("want a mail address, a URL with https:// or http://, or one of these channels: %s", strings.Join(channels.Names(), ", "))
	}
	answers := map[string]string{channels.QuestionURL: to.Settings.URL}
	lines := bufio.NewScanner(a.stdin)
	for _, q := range channels.Questions(to.Channel) {
		if answers[q.Name] != "" {
			continue
		}
		if answers[q.Name], err = a.answer(q, lines); err != nil {
			return to, err
		}
	}
	to.Settings = events.ChannelSettings{URL: answers[channels.QuestionURL], Values: answers}
	delete(answers, channels.QuestionURL)
	return to, channels.Validate(to.Channel, channels.Settings(to.Settings))
}

func (a *app) answer(q channels.Question, lines *bufio.Scanner) (string, error) {
	if isTerminal(a.stdin) {
		text, err := a.askPassword(fmt.Sprintf("%s (%s; your typing is hidden):", q.Name, q.Meaning))
		return strings.TrimSpace(text), err
	}
	if !lines.Scan() {
		return "", fmt.Errorf("there is no terminal to ask for %s (%s); use one, as with docker exec -it, or write each answer as a line to the standard input", q.Name, q.Meaning)
	}
	return strings.TrimSpace(lines.Text()), nil
}
