// Package setup makes a cluster of machines that ssh reaches, or a single node of this machine. It looks at them, lets package plan
// decide, and carries that out.
//
//   - It writes only the files that people write by hand, each at once and with its owner and mode.
//   - Scripts, their arguments and all secrets travel as the input of ssh. The remote command line has none of them.
//   - It leaves the check of host keys to ssh and the user's configuration.
//   - What is missing follows from the next look. Its only state is the file "restored" in the data folder after a restore.
package setup

import (
	"context"
	"errors"
	"fmt"
	"net/mail"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"testing/fstest"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/release"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Options are the command line.
type Options struct {
	Nodes, Probers, Remove []string
	Here                   bool // this machine is the only node
	Packages               []string
	Release, ReleaseKey    string // a folder or an address with packages, and the file of the key that has signed them
	Upgrade                bool
	Notify                 []string
	SMTP, MailFrom         string
	OAuth                  plan.OAuth
	Password               string // of the mail server; with OAuth, the client secret
	Heartbeat              string // the address of the outgoing heartbeat
	Backup, KeyFile        string // to restore
	Environ                []string
	// Ask asks for a secret at the terminal; nil: there is none. Then ssh may ask nothing either.
	Ask func(question string) (string, error)
	// Progress gets a line when something begins, and now and then while it lasts.
	Progress func(line string)
}

// A Setup is one run. Close ends its connections.
type Setup struct {
	o         Options
	want      plan.Want
	dir       string          // for the sockets of ssh
	release   *release.Source // nil: none was named
	downloads string          // the folder with the verified packages of the release
	machines  []*machine
	key       string // the content of cluster.key
	mayFail   string // what the nodes have last said about the copies
}

// New checks the options, and reads the packages.
func New(o Options) (*Setup, error) {
	s := &Setup{o: o, want: plan.Want{Upgrade: o.Upgrade, Release: o.Release != "", Remove: o.Remove, Notify: o.Notify, Nearest: confdir.Nearest}}
	if err := checkMachines(o); err != nil {
		return nil, err
	}
	if o.Here {
		s.machines = []*machine{thisMachine(o.Environ)}
	}
	var err error
	if s.want.Mail, err = checkMail(o); err != nil {
		return nil, err
	}
	if err := checkRestore(o); err != nil {
		return nil, err
	}
	s.want.Heartbeat = o.Heartbeat != ""
	if err := setting.ValidateHeartbeat(o.Heartbeat); err != nil && s.want.Heartbeat {
		return nil, fmt.Errorf("--heartbeat-url-file: %w", err)
	}
	leaving := slices.DeleteFunc(slices.Clone(o.Remove), func(name string) bool {
		return !strings.Contains(name, "@") || slices.Contains(o.Nodes, name) || slices.Contains(o.Probers, name)
	})
	for role, targets := range [][]string{plan.Node: o.Nodes, plan.Prober: o.Probers, plan.Leaving: leaving} {
		for _, target := range targets {
			if _, err := s.add(target, plan.Role(role)); err != nil {
				return nil, err
			}
		}
	}
	if s.release, err = wantedRelease(o); err != nil {
		return nil, err
	}
	if s.release != nil {
		return s, nil // Plan gets its packages.
	}
	if s.want.Programs, err = programs(o.Packages); err != nil {
		return nil, err
	}
	return s, nil
}

func (s *Setup) add(target string, role plan.Role) (*machine, error) {
	m, err := parseTarget(target)
	if err != nil {
		return nil, err
	}
	m.Role, m.environ = role, s.o.Environ
	s.machines = append(s.machines, m)
	return m, nil
}

// checkMail applies the rules of cluster.yaml before anything is written. No message quotes the address, since it may have a password.
func checkMail(o Options) (plan.Mail, error) {
	want := plan.Mail{URL: o.SMTP, From: o.MailFrom, Password: o.Password != ""}
	for _, address := range o.Notify {
		if a, err := mail.ParseAddress(address); err != nil || a.Address != address || strings.Contains(address, "/") || events.ValidateRecipient(address) != nil {
			return want, fmt.Errorf("--notify %q: want a mail address, such as you@example.com", address)
		}
	}
	u, err := url.Parse(o.SMTP)
	if err != nil {
		return want, errors.New("--smtp: want smtp://HOST:25, smtps://HOST:465 or smtp://USER@HOST:587")
	}
	if _, has := u.User.Password(); has {
		return want, errors.New("--smtp has a password, which others can read in the list of processes. Leave it out: setup asks for it, or reads --smtp-password-file")
	}
	if want.OAuth, err = wantedOAuth(o); err != nil {
		return want, err
	}
	want.Login = u.User != nil
	if want.ByToken() && !want.Login {
		return want, errors.New("--smtp names no mailbox for OAuth; write smtp://monitor%40example.com@smtp.office365.com:587")
	}
	if want.Password && !want.Login {
		return want, errors.New("--smtp names no user for the password; write smtp://USER@HOST:587")
	}
	_, problems := confdir.ReadCluster(fstest.MapFS{confdir.ClusterFile: {Data: []byte(withMail("", want))}})
	if len(problems) > 0 {
		return want, fmt.Errorf("--smtp or --mail-from: %w", problems.Err())
	}
	return want, nil
}

// Close ends the connections.
func (s *Setup) Close() {
	each(s.machines, (*machine).close)
	if s.dir != "" {
		_ = os.RemoveAll(s.dir) // It has only sockets.
	}
	if s.downloads != "" {
		_ = os.RemoveAll(s.downloads) // It has only copies.
	}
}

// Plan looks at the machines, and returns what is to be done. It changes nothing.
func (s *Setup) Plan(ctx context.Context) (*plan.Plan, error) {
	if err := s.readBackup(ctx); err != nil {
		return nil, err
	}
	if err := s.fetchRelease(ctx); err != nil {
		return nil, err
	}
	s.o.Progress("Looking at " + events.Count(len(s.machines), "machine"))
	if err := s.look(ctx, s.machines); err != nil {
		return nil, err
	}
	// A node that is named only for its removal has to be stopped. The first node's user may log in there, too.
	for _, host := range plan.Elsewhere(s.seen(), s.want) {
		m, err := s.add(s.machines[0].user()+bracketed(host), plan.Leaving)
		if err == nil {
			m.optional = true
			err = s.look(ctx, []*machine{m})
		}
		if err != nil {
			return nil, err
		}
	}
	p, err := plan.Make(s.seen(), s.want)
	if err != nil {
		return nil, err
	}
	for _, n := range p.Nodes {
		if key := s.at(n).key; key != "" { // It may be newer than that of a backup.
			s.key = key
			break
		}
	}
	if p.KeyFrom != nil {
		s.key = s.at(p.KeyFrom).ownKey
	}
	return p, nil
}

func (s *Setup) seen() (all []plan.Machine) {
	for _, m := range s.machines {
		seen := m.Machine
		seen.SharesHeartbeat = s.isClusterHeartbeat(m.Env[plan.HeartbeatVar]) || s.isClusterHeartbeat(m.Running[plan.HeartbeatVar])
		all = append(all, seen)
	}
	return all
}

// at returns the connection to a machine of the plan.
func (s *Setup) at(p *plan.Place) *machine {
	return s.machines[slices.IndexFunc(s.machines, func(m *machine) bool { return m.Target == p.Target && m.Role == p.Role })]
}

// each does something for all at once.
func each[T any](all []T, do func(T)) {
	var wg sync.WaitGroup
	for _, one := range all {
		wg.Go(func() { do(one) })
	}
	wg.Wait()
}
