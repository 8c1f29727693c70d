package mailer

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const journalName = "told.log"

// journal stores on disk who was notified without a majority: one events.Told per line. It is not safe for concurrent use. Without a path
// it stores nothing.
type journal struct {
	path    string
	atStart []events.Told
}

// openJournal reads the journal in a folder; with "" it stores nothing. It skips lines that it can't read, such as one that was
// half written when the power failed. After an error the journal stores nothing.
func openJournal(folder string) (*journal, error) {
	if folder == "" {
		return &journal{}, nil
	}
	j := &journal{path: filepath.Join(folder, journalName)}
	data, err := os.ReadFile(j.path)
	if errors.Is(err, fs.ErrNotExist) {
		return j, nil
	}
	if err != nil {
		return &journal{}, fmt.Errorf("read who was notified of uncommitted events: %w", err)
	}
	for line := range bytes.SplitSeq(data, []byte("\n")) {
		var t events.Told
		if json.Unmarshal(line, &t) == nil && t.Validate() == nil {
			j.atStart = append(j.atStart, t)
		}
	}
	return j, nil
}

// add appends entries. With sync they are on disk when it returns nil.
func (j *journal) add(sync bool, all ...events.Told) error {
	if j.path == "" {
		return nil
	}
	b := []byte("\n") // This ends a line that was half written.
	for _, t := range all {
		line, err := events.Encode(&t)
		if err != nil {
			return fmt.Errorf("write who was notified of uncommitted events: %w", err)
		}
		b = append(append(b, line...), '\n')
	}
	f, err := os.OpenFile(j.path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return fmt.Errorf("write who was notified of uncommitted events: %w", err)
	}
	_, err = f.Write(b)
	if err == nil && sync {
		err = f.Sync()
	}
	if err := errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("write who was notified of uncommitted events: %w", err)
	}
	return nil
}

// rewrite replaces the file with these entries, as a whole or not at all.
func (j *journal) rewrite(all []events.Told) error {
	if j.path == "" {
		return nil
	}
	var b bytes.Buffer
	for _, t := range all {
		line, err := events.Encode(&t)
		if err != nil {
			continue // It was never on the bus either.
		}
		b.Write(line)
		b.WriteByte('\n')
	}
	if err := folder.Replace(j.path, b.Bytes()); err != nil {
		return fmt.Errorf("write who was notified of uncommitted events: %w", err)
	}
	return nil
}
