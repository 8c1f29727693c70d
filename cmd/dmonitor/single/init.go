package single

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/bus/folder"
	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/key"
	"github.com/dmonitor/dmonitor/pkg/proc"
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
	encrypted, err := hasEncryptedRecords(e.Data)
	if err != nil {
		return unwritable(e.Data, err)
	}
	if encrypted || s.exists() {
		return fmt.Errorf("%s is missing, and the data in %s needs that key, so no new one was created. Mount the same configuration folder as before, "+
			"or put the key back. If it is lost, start with an empty data folder, or give up the stored files and secrets: dmonitor keygen -o %[1]s", path, e.Data)
	}
	if err := create(path, key.New()+"\n", 0o600); err != nil {
		return err
	}
	log.Info().Msgf("Created %s; a backup can't be restored without it, so keep a copy", path)
	return nil
}

// sealedMark begins all that is encrypted with a cluster key.
const sealedMark = "dmonitor-sealed-1."

// hasEncryptedRecords reports whether a node with a key has used a data folder: such a node encrypts the versions of its files. It reads the
// stream's files, because the bus can't start before it has its key.
func hasEncryptedRecords(data string) (bool, error) {
	if _, err := os.ReadDir(data); err != nil && !errors.Is(err, fs.ErrNotExist) { // Glob would find nothing there.
		return false, err
	}
	for _, name := range blocksOfRecords(data) {
		block, err := os.ReadFile(filepath.Join(data, name))
		if err != nil {
			return false, err
		}
		if bytes.Contains(block, []byte(sealedMark)) {
			return true, nil
		}
	}
	return false, nil
}

// blocksOfRecords lists the files of the stream RECORDS, relative to the data folder.
func blocksOfRecords(data string) []string {
	blocks, _ := fs.Glob(os.DirFS(data), "*/jetstream/*/streams/"+events.StreamRecords+"/msgs/*.blk") // The pattern is valid.
	return blocks
}

// KnowsAllSources reports whether this machine can tell what is configured while dmonitor doesn't run. Other nodes may have more, and so may
// a restored backup that no node has opened yet.
func KnowsAllSources(e *proc.Env) bool {
	justRestored := !bus.Remembers(e.Data) && len(blocksOfRecords(e.Data)) > 0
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
