package setup

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A Failure is a step that didn't work. No step after it was begun.
type Failure struct { //nolint:errname // It reads better as what it is.
	Step      plan.Step
	Done, All int
	Err       error
}

func (f Failure) Error() string { return fmt.Sprintf("%s: %s: %v", f.Step.On.Name, f.Step, f.Err) }
func (f Failure) Unwrap() error { return f.Err }

// Prepare asks for the password of the mail server or the client secret, if the plan needs it.
func (s *Setup) Prepare(p *plan.Plan) (err error) {
	if !p.NeedsPassword {
		return nil
	}
	question := "Password for " + s.o.SMTP + ":"
	refusal := plan.Refusal{Why: "the mail server needs a password; nothing was changed", Remedy: "add --smtp-password-file FILE; with - it reads the standard input"}
	if s.want.Mail.ByToken() {
		question = "Client secret of " + s.o.OAuth.ClientID + " (its value, not its id):"
		refusal = plan.Refusal{Why: "OAuth needs a client secret; nothing was changed", Remedy: "add --smtp-client-secret-file FILE; with - it reads the standard input"}
	}
	if s.o.Ask != nil {
		s.o.Password, err = s.o.Ask(question)
	}
	s.want.Mail.Password = s.o.Password != ""
	if err == nil && !s.want.Mail.Password {
		return refusal
	}
	return err
}

// Do carries out the steps, and waits until the cluster is as planned. The error is a Failure if a step has failed.
func (s *Setup) Do(ctx context.Context, p *plan.Plan) error {
	if p.NewKey {
		s.key = key.New() + "\n"
	}
	// The cluster has yet to follow a start or a new list. An earlier run may have ended before it did, so every run waits at least once.
	changing, waited := false, false
	for i, step := range p.Steps {
		// A node is stopped only when all that stay have the new list, also if an earlier run has written it.
		if changing && step.Do != plan.Start && step.Do != plan.WriteList || !waited && step.Do == plan.Stop {
			if err := s.awaitCluster(ctx, p); err != nil {
				return err
			}
			changing, waited = false, true
		}
		what := fmt.Sprintf("[%d/%d] %s: %s", i+1, len(p.Steps), step.On.Name, step)
		if err := s.showing(what, func() error { return s.step(ctx, p, step) }); err != nil {
			return Failure{step, i, len(p.Steps), err}
		}
		changing = changing || (step.Do == plan.Start || step.Do == plan.WriteList) && step.On.Role == plan.Node
	}
	if changing || !waited || p.Has(plan.Stop) {
		if err := s.awaitCluster(ctx, p); err != nil {
			return err
		}
	}
	if err := s.awaitProbers(ctx, p); err != nil {
		return err
	}
	return s.showing("Waiting until the replicas of the data are complete", func() error { return s.awaitCopies(ctx, p, true) })
}

func (s *Setup) step(ctx context.Context, p *plan.Plan, step plan.Step) (err error) {
	m, unit := s.at(step.On), step.On.Service
	switch step.Do {
	case plan.Install:
		return m.install(ctx, step.Program, "")
	case plan.WriteKey:
		_, err = m.run(ctx, `if [ -e $etc/cluster.key ]; then echo "it has got a key meanwhile" >&2; exit 1; fi
			put $etc/cluster.key root:dmonitor 0640 "$1"
			if [ "$2" = true ]; then rm -f "$data/own.key"; fi`, s.key, strconv.FormatBool(step.DropsOwnKey))
	case plan.WriteCreds:
		return s.writeCreds(ctx, m, step.On.Name)
	case plan.SetVariables:
		return m.edit(ctx, defaultsFile, func(text string) string { return withVariables(text, step.Values) })
	case plan.CopyVariables:
		return m.copyVariables(ctx, s.at(step.From), step.Values)
	case plan.UnsetAgree:
		return m.edit(ctx, defaultsFile, withoutAgree)
	case plan.CopyFiles:
		return s.copyFiles(ctx, m, s.at(step.From), step.Values[0])
	case plan.RestoreFiles:
		return s.fromBackup(ctx, m, "files", step.Values[0])
	case plan.RestoreData:
		return s.fromBackup(ctx, m, "data", "")
	case plan.WriteBeatSecret:
		return s.writeBeatSecret(ctx, m)
	case plan.WriteList:
		return m.edit(ctx, "/etc/dmonitor/nodes.txt", func(text string) string { return withRemoved(withNodes(text, step.Values), step.Removed) })
	case plan.Start:
		how := "restart"
		if step.On.Active && step.On.Unit == unit && (unit == plan.ProberUnit || step.On.Member || len(p.List) == 1) {
			how = "start" // It only has to be enabled.
		}
		if _, err = m.run(ctx, script("start"), unit, how); err != nil {
			return m.withLog(ctx, unit, err)
		}
	case plan.Restart, plan.Upgrade:
		return s.restart(ctx, p, step)
	case plan.Restore:
		return s.restore(ctx, m, step.Values[0])
	case plan.WriteMail:
		return s.writeMail(ctx, m)
	case plan.WriteHeartbeat:
		return s.writeHeartbeat(ctx, m)
	case plan.AddRecipient:
		_, err = m.run(ctx, `mkdir -p $etc/alert.d; [ -e "$etc/alert.d/$1" ] || : >"$etc/alert.d/$1"`, step.Values[0])
	case plan.Revoke:
		return s.revoke(ctx, step.On, step.Values[0])
	case plan.Stop:
		return s.stop(ctx, p, step.On)
	case plan.Forget, plan.ForgetProber:
		return s.forget(ctx, m, step.Values[0], step.Do == plan.ForgetProber)
	}
	return err
}

// install installs a program. With a unit, that one starts again.
func (m *machine) install(ctx context.Context, p plan.Program, unit string) error {
	file, err := os.Open(p.File)
	if err != nil {
		return err
	}
	defer file.Close()
	kind, files := "package", ""
	if !p.Package {
		kind = "program"
		if files, err = unpack(); err != nil {
			return err
		}
	}
	_, err = m.send(ctx, file, files+script("install"), kind, p.Sum, unit)
	return err
}

// edit reads a file again before it changes it, because an earlier step may have written it.
func (m *machine) edit(ctx context.Context, path string, change func(string) string) error {
	a, err := m.run(ctx, `file text "$1"`, path)
	if err != nil {
		return err
	}
	if text := change(a["text"]); text != a["text"] {
		_, err = m.run(ctx, `put "$1" "" 0644 "$2"`, path, text)
	}
	return err
}

func (s *Setup) writeCreds(ctx context.Context, m *machine, name string) error {
	ring, err := key.Parse("cluster.key", []byte(s.key))
	if err != nil {
		return err
	}
	now, err := s.timeOfNodes(ctx)
	if err != nil {
		return err
	}
	creds, _, err := ring.Mint(events.CredentialProber, name, now, time.Time{})
	if err != nil {
		return err
	}
	_, err = m.run(ctx, `put "${DMONITOR_BUS_CREDS:-$1}" dmonitor:dmonitor 0600 "$2"`, plan.CredsFile, string(creds))
	return err
}

// timeOfNodes returns the middle one of the nodes' clocks. They date revocations, and this machine's clock may differ.
func (s *Setup) timeOfNodes(ctx context.Context) (time.Time, error) {
	var all []time.Time
	var failed error
	for _, m := range s.machines {
		if m.Role != plan.Node {
			continue
		}
		a, err := m.run(ctx, "tell now date +%s")
		failed = errors.Join(failed, err)
		if now := time.Unix(0, 0).Add(seconds(a.line("now"))); err == nil && now.After(moment.Earliest) {
			all = append(all, now)
		}
	}
	if len(all) == 0 && failed != nil {
		return time.Time{}, fmt.Errorf("ask the nodes for the time: %w", failed)
	}
	if len(all) == 0 {
		return time.Time{}, errors.New("no node has a clock that is set; run timedatectl set-ntp true there")
	}
	slices.SortFunc(all, time.Time.Compare)
	return all[(len(all)-1)/2], nil
}

// writeMail writes both files in one script, so that no server gets the password of another.
func (s *Setup) writeMail(ctx context.Context, m *machine) error {
	a, err := m.run(ctx, `file text $etc/cluster.yaml`)
	if err != nil {
		return err
	}
	_, err = m.run(ctx, `if [ -n "$2" ]; then
			[ -e $etc/secrets.d ] || install -d -g dmonitor -m 2750 $etc/secrets.d
			put "$etc/secrets.d/$3" root:dmonitor 0640 "$2"
		fi
		put $etc/cluster.yaml "" 0644 "$1"`, withMail(a["text"], s.want.Mail), s.o.Password+strings.Repeat("\n", min(len(s.o.Password), 1)), mailSecret(s.want.Mail))
	return err
}

// revoke waits until the nodes have disconnected the prober. If it stopped properly before, they would report it only after ten minutes.
func (s *Setup) revoke(ctx context.Context, on *plan.Place, name string) error {
	if _, err := s.at(on).run(ctx, `dmonitor creds revoke --because "removed by dmonitor setup" prober "$1"`, name); err != nil {
		return err
	}
	return await(ctx, func() error {
		now, err := s.state(ctx, on)
		if err == nil && slices.ContainsFunc(now.Nodes, func(n plan.Peer) bool { return n.Name == name && n.Up }) {
			return errors.New(name + " is still connected")
		}
		return err
	})
}

// forget has no --yes, so the node refuses a change that does damage. It tries again, because the copied files may not be in force yet.
func (s *Setup) forget(ctx context.Context, m *machine, name string, prober bool) error {
	return await(ctx, func() error {
		a, err := m.run(ctx, `out=$(dmonitor nodes forget -- "$1" 2>&1) || { printf '%s\n' "$out" >&2; exit 1; }
			printf %s "$out" | say out`, name)
		s.relay(a["out"])
		if !prober && causeOf(err) == NothingToForget {
			return nil
		}
		return err
	})
}

// withLog adds the end of a unit's log to an error.
func (m *machine) withLog(ctx context.Context, unit string, err error) error {
	a, _ := m.run(ctx, `tell log journalctl -q -o cat -n 8 -u "$1.service"`, unit) // The first error is the one that counts.
	if a.line("log") == "" {
		return err
	}
	return fmt.Errorf("%w\nthe end of its log:\n  %s", err, strings.ReplaceAll(printable(a["log"]), "\n", "\n  "))
}
