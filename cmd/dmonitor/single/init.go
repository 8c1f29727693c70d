package single

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// adminName is the person whom Init creates.
const adminName = "admin"

// Init creates the cluster key and an admin if they are missing, and stores the node's name.
func Init(e *proc.Env, log zerolog.Logger) error {
	if e.BusURL != "" {
		return errors.New("it sets up a node with data of its own, but DMONITOR_BUS_URL names other nodes; leave out one of the two")
	}
	s, err := readState(e.Data)
	if err != nil {
		return err
	}
	if err := provideKey(e, s, log); err != nil {
		return err
	}
	if goesWithContainer("/", e.Config) {
		log.Warn().Msgf("%s is NO VOLUME: the cluster key and your recipients are lost when this container is removed. Add -v dmonitor-etc:%[1]s", e.Config)
	}
	if err := provideAdmin(e, s, log); err != nil {
		if !s.exists() {
			return err
		}
		log.Warn().Err(err).Msg("nobody has the role admin") // A node that is in use must go on checking.
	}
	if s.Node == e.Node {
		return nil
	}
	s.Node = e.Node
	if err := os.MkdirAll(e.Data, 0o700); err != nil {
		return unwritable(e.Data, err)
	}
	return unwritable(e.Data, s.store(e.Data))
}

func provideKey(e *proc.Env, s state, log zerolog.Logger) error {
	path, _ := e.KeyPath()
	if _, err := os.Lstat(path); !errors.Is(err, fs.ErrNotExist) {
		return unwritable(filepath.Dir(path), err)
	}
	if HasOtherNodes(e) {
		return fmt.Errorf("%s is missing, and the other nodes would refuse a new key; copy the file from one of them", path)
	}
	encrypted, err := bus.HasEncryptedRecords(e.Data)
	if err != nil {
		return unwritable(e.Data, err)
	}
	text, err := os.ReadFile(e.OwnKeyPath()) // A node that has run without --init passes its own key on.
	hasOwn := err == nil
	if !hasOwn {
		text = []byte(key.New() + "\n")
	}
	if encrypted && !hasOwn || s.exists() {
		return fmt.Errorf("%s is missing, and the data in %s needs that key, so no new one was created. Mount the same configuration folder as before, "+
			"or put the key back. If it is lost, start with an empty data folder, or give up the stored files and secrets: dmonitor keygen -o %[1]s", path, e.Data)
	}
	if err := create(path, string(text), 0o600); err != nil {
		return err
	}
	log.Info().Msgf("Created %s; a backup can't be restored without it, so keep a copy", path)
	return nil
}

// KnowsAllSources reports whether this machine can tell what is configured while dmonitor doesn't run. Other nodes may have more, and so may
// a restored backup that no node has opened yet.
func KnowsAllSources(e *proc.Env) bool {
	justRestored := !bus.Remembers(e.Data) && bus.HasRecords(e.Data)
	return !justRestored && !HasOtherNodes(e)
}

// provideAdmin creates an admin, unless any source has one, or may have one.
func provideAdmin(e *proc.Env, s state, log zerolog.Logger) error {
	if !KnowsAllSources(e) {
		return nil
	}
	own, _ := confdir.Read(os.DirFS(e.Config), e.Defaults()) // The scheduler reports its problems.
	if s.exists() && own.Empty() {
		return nil // Its volume may be missing. With a new file, all others would look as if somebody had removed them.
	}
	people := own.Logins.People
	sources, _ := bus.RememberedIn(e.Data) // none before the first start
	for _, c := range sources {
		if c.Node != e.Node {
			people = append(people, c.Logins.People...)
		}
	}
	if slices.ContainsFunc(people, func(p events.Person) bool { return p.Role == events.Admin }) {
		return nil
	}
	path := filepath.Join(e.Config, confdir.PersonFile(adminName))
	err := create(path, "role: admin\n", 0o644)
	if errors.Is(err, fs.ErrExist) {
		log.Warn().Msgf("nobody has the role admin, and %s stays as it is; to get a login link, write \"role: admin\" into it", path)
		return nil
	}
	if err == nil {
		log.Info().Msgf("Created %s", path)
	}
	return err
}

// create writes a file that doesn't exist, and the folders above it.
func create(path, text string, mode fs.FileMode) error {
	dir := filepath.Dir(path)
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return unwritable(filepath.Dir(dir), err)
	}
	return unwritable(dir, folder.Create(path, []byte(text), mode))
}

// unwritable adds the remedy to an error about a folder's rights. It returns other errors, and nil, as they are.
func unwritable(dir string, err error) error {
	switch {
	case errors.Is(err, syscall.EROFS):
		return fmt.Errorf("%w; mount a volume as %s, without :ro", err, dir)
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("%w; dmonitor must be able to write to %s. Mount a named volume there, or give the folder to its user: chown -R %d:%d FOLDER",
			err, dir, os.Getuid(), os.Getgid())
	default:
		return err
	}
}
