package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/bus/folder"
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/proc"
)

// pingSecret is the secret from which the addresses of heartbeat checks and the keys of senders are derived.
type pingSecret struct {
	value   events.SecretValue
	unknown error // the cluster has one, but this command can't read it
	isNew   bool  // its file must be created
	app     *app
}

// beatSecretOrNew returns the cluster's secret, or a new one if it surely has none: a second one would break crontabs.
func (a *app) beatSecretOrNew(e *proc.Env) (pingSecret, error) {
	all, unsure := a.sourcesForPing(e)
	_, own := os.Lstat(filepath.Join(e.Config, source.PingFile))
	switch {
	case source.HasPing(all) || !errors.Is(own, fs.ErrNotExist):
		return openPing(e, all), nil
	case unsure != nil:
		return pingSecret{}, hintError{
			fmt.Errorf("nothing was created: can't find out whether another node has %s: %w", source.PingFile, unsure),
			"run the command as root on a node that is up, while more than half of the nodes run; or copy that file to this host",
		}
	}
	if source.NeedsPing(events.Merge(all)) {
		if err := a.refuseLostPing(e); err != nil {
			return pingSecret{}, err
		}
	}
	return pingSecret{value: events.NewSecretValue(rand.Text() + rand.Text()), isNew: true, app: a}, nil
}

// refuseLostPing returns an error if the cluster once had the secret and can give it back. A new one would change the addresses of all jobs.
func (a *app) refuseLostPing(e *proc.Env) error {
	ring, _ := e.LoadKey() // Without a key, the cluster stores no secrets.
	if ring == nil {
		return nil
	}
	if e.BusURL == "" && !runsHere(e) {
		return hintError{
			fmt.Errorf("nothing was created: jobs or senders need %s, and a node that is stopped can't tell whether that file is lost", source.PingFile),
			"start dmonitor, and run the command again",
		}
	}
	b, _, err := a.connectAs(events.CredentialNode)
	if err != nil {
		return err
	}
	defer closeBus(b)
	ctx, cancel := context.WithTimeout(a.ctx, storeWait)
	defer cancel()
	lost, err := source.NewShelf(b).FindLostPing(ctx, ring)
	if err != nil || lost == nil {
		return err
	}
	file := filepath.Join(e.Config, source.PingFile)
	return hintError{
		fmt.Errorf("%s is lost, and a new one would change the addresses of all jobs and the keys of senders", source.PingFile),
		fmt.Sprintf("to get it back: dmonitor config restore %s --version %d --to old && install -D -g %s -m 0640 old/%s %s; "+
			"to begin anew, write a random line of 32 characters into that file", lost.Source, lost.Version.Number, group, source.PingFile, file),
	}
}

// sourcesForPing returns the sources as far as they are known. Without an error, no source has a secret that they lack.
func (a *app) sourcesForPing(e *proc.Env) ([]events.Contribution, error) {
	if e.BusURL == "" && !runsHere(e) {
		all, err := bus.RememberedIn(e.Data)
		if err == nil && hasOtherNodes(e) {
			err = errors.New("dmonitor doesn't run here")
		}
		return all, err
	}
	b, _, err := a.connect()
	if err != nil {
		return nil, err
	}
	defer closeBus(b)
	ctx, cancel := context.WithTimeout(a.ctx, askTimeout)
	defer cancel()
	all, err := b.Contributions(ctx)
	if err != nil || source.HasPing(all) {
		return all, err
	}
	return bus.RawOf(b).Sources(ctx) // This node's copy may be behind.
}

func openPing(e *proc.Env, all []events.Contribution) (s pingSecret) {
	ring, _ := e.LoadKey() // Without it, the file on this host counts.
	s.value, s.unknown = proc.OpenSecret(events.Merge(all), events.BeatSecret, ring, e.Config)
	return s
}

// create writes the file of a new secret, and waits until the node has published it. If another node was first, s becomes that node's secret.
func (s *pingSecret) create(w io.Writer, e *proc.Env) error {
	if !s.isNew {
		return nil
	}
	isStopped := e.BusURL == "" && !runsHere(e)
	if isStopped || e.BusCreds != "" { // Nothing would publish the file now.
		return s.write(w, e)
	}
	b, _, err := s.app.connectAs(events.CredentialNode)
	if err != nil {
		return err
	}
	defer closeBus(b)
	ctx, cancel := context.WithTimeout(s.app.ctx, 2*storeWait)
	defer cancel()
	all, err := source.NewShelf(b).CreatePing(ctx, func() error { return s.write(w, e) })
	switch {
	case errors.Is(err, source.ErrUnpublished):
		fmt.Fprintf(w, "note: no node has published %s yet; until one has, don't create it on another node\n", source.PingFile)
	case err != nil:
		return err
	case s.isNew:
		*s = openPing(e, all)
	}
	return nil
}

func (s *pingSecret) write(w io.Writer, e *proc.Env) error {
	dir := filepath.Join(e.Config, confdir.SecretsDir)
	err := os.Mkdir(dir, 0o750)
	if err == nil && letGroupRead(dir) != "" {
		err = os.Chmod(dir, 0o750) //nolint:gosec // a folder
	}
	file := filepath.Join(e.Config, source.PingFile)
	if err == nil || errors.Is(err, fs.ErrExist) {
		err = folder.Create(file, []byte(s.value.Reveal()+"\n"), 0o600)
	}
	if err != nil {
		return hintError{fmt.Errorf("no address can be derived yet: %w", err), pingByHand(file, err)}
	}
	s.isNew = false
	fmt.Fprintf(w, "Created %s%s\n  the addresses of all jobs and the keys of senders of alerts are derived from it, so keep a copy\n", file, letGroupRead(file))
	return nil
}

// pingByHand says what to do if the file can't be written.
func pingByHand(file string, err error) string {
	if errors.Is(err, syscall.EROFS) {
		return "add the file ping, with a random line of 32 characters, to what is mounted as " + filepath.Dir(file) + "; in Kubernetes, that is a Secret"
	}
	return "write a random line of 32 characters into " + file + ", with mode 0640"
}

// configPingCmd is for dmonitor setup, which runs it on a node.
type configPingCmd struct{}

// Run creates the secret, unless a source has it, or it is lost.
func (configPingCmd) Run(a *app) error {
	e, err := a.env()
	if err != nil {
		return err
	}
	secret, err := a.beatSecretOrNew(&e)
	if err != nil {
		return err
	}
	return secret.create(io.Discard, &e)
}

// provideBeatSecret creates the secret if no source has it, for a command that shows what is derived from it. A failure is only a note,
// because the command has more to show.
func (a *app) provideBeatSecret(e *proc.Env) {
	secret, err := a.beatSecretOrNew(e)
	if err == nil {
		err = secret.create(a.stderr, e)
	}
	if hinted, ok := errors.AsType[hintError](err); ok {
		fmt.Fprintf(a.stderr, "note: %v; %s\n", err, hinted.hint)
	} else if err != nil {
		fmt.Fprintf(a.stderr, "note: can't create %s: %v\n", source.PingFile, err)
	}
}

// isOnNode reports whether a command that has reached the cluster runs on a node, whose folder is a source.
func isOnNode(e *proc.Env) bool {
	if e.BusURL == "" {
		return true
	}
	ring, _ := e.LoadKey() // An admin's own machine may have a copy.
	return ring != nil && e.BusCreds == "" && runsHere(e)
}

// hasOtherNodes reports whether this machine is set up as one of several nodes.
func hasOtherNodes(e *proc.Env) bool {
	nodes := e.Nodes
	if len(nodes) == 0 {
		text, _ := os.ReadFile(filepath.Join(e.Config, confdir.NodesFile)) // A node without the file is alone.
		nodes, _ = confdir.ParseNodes(confdir.NodesFile, text)
	}
	return len(nodes) > 1
}
