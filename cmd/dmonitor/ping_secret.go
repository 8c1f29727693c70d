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

	"github.com/dmonitor/dmonitor/cmd/dmonitor/single"
	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/pingsecret"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// pingSecret is the secret from which the addresses of heartbeat checks and the keys of senders are derived.
type pingSecret struct {
	value   events.SecretValue
	unknown error // the cluster has one, but this command can't read it
	isNew   bool  // its file must be created

	app     *app
	env     *proc.Env
	stopped bool     // dmonitor doesn't run here
	asNode  *bus.Bus // nil until shelf is called
}

// pingNews is something that a command has to say while it creates the secret.
type pingNews struct {
	text   string
	advice string // empty: the text is a note
}

// printPingNews returns a function that prints each piece of news at once.
func printPingNews(w io.Writer) func(pingNews) {
	return func(n pingNews) {
		if n.advice == "" {
			fmt.Fprintf(w, "note: %s\n", n.text)
		} else {
			fmt.Fprintf(w, "%s\n  %s\n", n.text, n.advice)
		}
	}
}

// line returns the news as one line.
func (n pingNews) line() string {
	if n.advice == "" {
		return n.text
	}
	return n.text + "; " + n.advice
}

// newPingSecret returns a secret that isn't known yet. Call find, then create, and at last close.
func (a *app) newPingSecret(e *proc.Env) *pingSecret {
	return &pingSecret{app: a, env: e, stopped: isStopped(e)}
}

func (s *pingSecret) close() {
	if s.asNode != nil {
		closeBus(s.asNode)
	}
}

// find gets the cluster's secret, or makes a new one if the cluster surely has none. It writes nothing.
func (s *pingSecret) find() error {
	sources, unsure := s.sources()
	_, own := os.Lstat(s.file())
	ring, _ := s.env.LoadKey() // Without it, the file on this host counts.
	facts := pingsecret.Facts{Sources: sources, Sure: unsure == nil, OwnFile: !errors.Is(own, fs.ErrNotExist), HasKey: ring != nil, Stopped: s.stopped}
	switch pingsecret.Decide(facts) {
	case pingsecret.UseExisting:
		s.open(sources)
		return nil
	case pingsecret.RefuseUnsure:
		return hintError{
			fmt.Errorf("nothing was created: can't find out whether another node has %s: %w", source.PingFile, unsure),
			"run the command as root on a node that is up, while more than half of the nodes run; or copy that file to this host",
		}
	case pingsecret.RefuseStopped:
		return hintError{
			fmt.Errorf("nothing was created: jobs or senders need %s, and a node that is stopped can't tell whether that file is lost", source.PingFile),
			"start dmonitor, and run the command again",
		}
	case pingsecret.CreateUnlessLost:
		if err := s.refuseLost(ring); err != nil {
			return err
		}
	case pingsecret.Create:
	}
	s.value = events.NewSecretValue(rand.Text() + rand.Text())
	s.isNew = true
	return nil
}

func (s *pingSecret) file() string { return filepath.Join(s.env.Config, source.PingFile) }

// sources returns the sources as far as they are known. Without an error, no source has a secret that they lack. It asks as an operator,
// because most commands only use the secret that exists.
func (s *pingSecret) sources() ([]events.Contribution, error) {
	if !s.stopped {
		return s.app.readSources(func(ctx context.Context, b *bus.Bus) ([]events.Contribution, error) {
			return source.NewShelf(b).SourcesForPing(ctx)
		})
	}
	all, err := bus.RememberedIn(s.env.Data)
	if err == nil && !single.KnowsAllSources(s.env) {
		err = errors.New("dmonitor doesn't run here")
	}
	return all, err
}

// shelf returns the stored sources, with the rights of a node. It connects only once.
func (s *pingSecret) shelf() (source.Shelf, error) {
	if s.asNode == nil {
		b, _, err := s.app.connectAs(events.CredentialNode)
		if err != nil {
			return source.Shelf{}, err
		}
		s.asNode = b
	}
	return source.NewShelf(s.asNode), nil
}

// refuseLost returns an error if the cluster once had the secret and can give it back. A new one would change the addresses of all jobs.
func (s *pingSecret) refuseLost(ring *key.Ring) error {
	shelf, err := s.shelf()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(s.app.ctx, storeWait)
	defer cancel()
	lost, err := shelf.FindLostPing(ctx, ring)
	if err != nil || lost == nil {
		return err
	}
	return hintError{
		fmt.Errorf("%s is lost, and a new one would change the addresses of all jobs and the keys of senders", source.PingFile),
		fmt.Sprintf("to get it back: dmonitor config restore %s --version %d --to old && install -D -g dmonitor -m 0640 old/%s %s; "+
			"to begin anew, write a random line of 32 characters into that file", lost.Source, lost.Version.Number, source.PingFile, s.file()),
	}
}

// open takes the secret that one of the sources or this host has.
func (s *pingSecret) open(sources []events.Contribution) {
	ring, _ := s.env.LoadKey() // Without it, the file on this host counts.
	s.value, s.unknown = proc.OpenSecret(events.Merge(sources), events.BeatSecret, ring, s.env.Config)
	s.isNew = false
}

// create writes the file of a new secret, and waits until the node has published it. If another node was first, s becomes that node's secret.
func (s *pingSecret) create(say func(pingNews)) error {
	if !s.isNew {
		return nil
	}
	if s.stopped || s.env.BusCreds != "" { // Nothing would publish the file now.
		return s.write(say)
	}
	shelf, err := s.shelf()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(s.app.ctx, 2*storeWait)
	defer cancel()
	sources, err := shelf.CreatePing(ctx, func() error { return s.write(say) })
	switch {
	case errors.Is(err, source.ErrUnpublished):
		say(pingNews{text: "no node has published " + source.PingFile + " yet; until one has, don't create it on another node"})
	case err != nil:
		return err
	case s.isNew:
		s.open(sources)
	}
	return nil
}

// provide is find and create, for a command that does nothing between them.
func (s *pingSecret) provide(say func(pingNews)) error {
	defer s.close()
	if err := s.find(); err != nil {
		return err
	}
	return s.create(say)
}

func (s *pingSecret) write(say func(pingNews)) error {
	dir := filepath.Join(s.env.Config, confdir.SecretsDir)
	err := os.Mkdir(dir, 0o750)
	if err == nil && letGroupRead(dir) != "" {
		err = os.Chmod(dir, 0o750) //nolint:gosec // a folder
	}
	file := s.file()
	if err == nil || errors.Is(err, fs.ErrExist) {
		err = folder.Create(file, []byte(s.value.Reveal()+"\n"), 0o600)
	}
	if err != nil {
		return hintError{fmt.Errorf("no address can be derived yet: %w", err), pingByHand(file, err)}
	}
	s.isNew = false
	say(pingNews{
		text:   "Created " + file + letGroupRead(file),
		advice: "the addresses of all jobs and the keys of senders of alerts are derived from it, so keep a copy",
	})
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
	return a.newPingSecret(&e).provide(printPingNews(io.Discard))
}

// provideBeatSecret creates the secret if no source has it, for a command that shows what is derived from it. A failure is only a note,
// because the command has more to show.
func (a *app) provideBeatSecret(e *proc.Env) {
	err := a.newPingSecret(e).provide(printPingNews(a.stderr))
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
