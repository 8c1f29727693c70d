package embed

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/nats-io/nats-server/v2/server"
	"golang.org/x/sys/unix"
)

// If the server can't open a stream or a consumer, it logs a line and runs without it. In a cluster it also deletes its part of that
// stream's Raft log. And it empties a file of messages that it can't parse, without a line. So we look at the files first.

// openable returns an error that names the first file which the server couldn't open, and the remedy. It changes nothing.
func (o Options) openable(stores ...string) error {
	for _, store := range stores {
		err := filepath.WalkDir(filepath.Join(store, server.JetStreamStoreDir), func(path string, entry fs.DirEntry, err error) error {
			if err == nil {
				err = o.tryToOpen(path, entry)
			}
			if errors.Is(err, fs.ErrNotExist) {
				return nil
			}
			return err
		})
		if errors.Is(err, fs.ErrPermission) {
			return o.denied(err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// ownFile matches the node's journals and other state beside the stores. People may keep files of their own there, such as a backup.
var ownFile = regexp.MustCompile(`^([a-z]+\.jsonl?|told\.log|hour-.*\.gz)$`)

// ownFilesReadable returns an error if the node may not read such a file. It would take the file for a broken one, and replace it.
func (o Options) ownFilesReadable() error {
	entries, _ := os.ReadDir(o.Data) // lockData has found the folder usable.
	for _, e := range entries {
		if !e.Type().IsRegular() || !ownFile.MatchString(e.Name()) {
			continue
		}
		f, err := os.Open(filepath.Join(o.Data, e.Name()))
		if errors.Is(err, fs.ErrPermission) {
			return o.denied(err)
		}
		if err == nil {
			_ = f.Close()
		}
	}
	return nil
}

// denied adds the remedy to an error about a wrong owner or mode.
func (o Options) denied(err error) error {
	return fmt.Errorf("%w; give the data folder to dmonitor's user: chown -R %d:%d %s && chmod -R u+rwX %[4]s", err, os.Geteuid(), os.Getegid(), o.Data)
}

func (o Options) tryToOpen(path string, entry fs.DirEntry) error {
	if entry.IsDir() {
		if err := unix.Faccessat(unix.AT_FDCWD, path, unix.R_OK|unix.W_OK|unix.X_OK, unix.AT_EACCESS); err != nil {
			return &fs.PathError{Op: "open", Path: path, Err: err}
		}
		return nil
	}
	if !entry.Type().IsRegular() {
		return nil
	}
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	if filepath.Ext(path) != ".blk" {
		return nil
	}
	var start [4]byte
	if _, err := f.ReadAt(start[:], 0); err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	// A power cut leaves a file that is too short, or has zeros. The server repairs that, and loses nothing that it has acknowledged.
	if binary.LittleEndian.Uint32(start[:])&^hasHeaders > longestRecord {
		return o.damaged(path)
	}
	return nil
}

// A file of messages begins with the length of its first record. The highest bit is a flag.
const (
	hasHeaders    = 1 << 31
	longestRecord = 32 << 20
)

// damaged returns the error for a file or folder with content that the server can't use.
func (o Options) damaged(path string) error {
	cluster := filepath.Join(o.Data, clusterDir)
	if o.clustered() && strings.HasPrefix(path, cluster) {
		return fmt.Errorf("%s is damaged. If the other nodes work, stop dmonitor, move %s away, and start dmonitor: it copies their data", path, cluster)
	}
	return fmt.Errorf("%s is damaged. Stop dmonitor, and restore a backup, or move that file away to go on without its content", path)
}
