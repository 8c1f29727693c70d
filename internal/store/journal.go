package store

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
)

const (
	journalFile = "beats.jsonl" // in the data folder
	// journalSlack is by how many bytes the journal may outgrow twice its size after the last rewrite.
	journalSlack = 4 << 20
)

// Line is one entry of the journal.
type Line struct {
	Note   *beat.Note `json:"note,omitempty"`
	At     time.Time  `json:"at,omitzero"`   // when the note came, unless it is a whole record
	Seq    uint64     `json:"seq,omitempty"` // of a note that this node must add to the history
	Self   *beat.Self `json:"self,omitempty"`
	Stored uint64     `json:"stored,omitempty"` // the history has all notes up to this Seq
}

// Validate returns an error if a field breaks the rules.
func (l *Line) Validate() error {
	if l.Note == nil {
		return nil
	}
	return l.Note.Validate()
}

// Journal is a node's own file of beats, and of the times in which it listened.
type Journal = JournalOf[Line, *Line]

// JournalOf is a file in a node's data folder with lines of one type. It is not safe for concurrent use.
type JournalOf[L any, P interface {
	*L
	Validate() error
}] struct {
	name        string
	file        *os.File // nil: it must be rewritten before anything can be added
	size, limit int64
}

// NewJournal returns the journal in a data folder. The file is created by the first Rewrite.
func NewJournal(data string) *Journal { return &Journal{name: filepath.Join(data, journalFile)} }

// ErrDamaged means that lines in the middle of the journal can't be read, so something may be lost.
var ErrDamaged = errors.New("some lines can't be read")

// Read calls handle for each line that it can read. The error is os.ErrNotExist without a file. An incomplete last line is no error:
// nobody got a reply for it.
func (j *JournalOf[L, P]) Read(handle func(L)) error {
	f, err := os.Open(j.name)
	if err != nil {
		return err
	}
	defer f.Close()
	var damage error
	for r := bufio.NewReader(f); ; {
		data, err := r.ReadBytes('\n')
		if errors.Is(err, io.EOF) {
			return damage
		}
		if err != nil {
			return err
		}
		if l, err := decode[L, P](data); err == nil {
			handle(l)
		} else {
			damage = fmt.Errorf("read %s: %w", j.name, ErrDamaged)
		}
	}
}

// Due reports whether the journal needs a Rewrite: at the start, after an error, and when it has grown.
func (j *JournalOf[L, P]) Due() bool { return j.file == nil || j.size > j.limit }

// Rewrite replaces the file by one with these lines.
func (j *JournalOf[L, P]) Rewrite(lines []L) error {
	j.Close()
	var data bytes.Buffer
	err := errors.Join(encode(&data, lines), os.MkdirAll(filepath.Dir(j.name), 0o700))
	if err == nil {
		err = folder.Replace(j.name, data.Bytes())
	}
	if err == nil {
		j.file, err = os.OpenFile(j.name, os.O_WRONLY|os.O_APPEND, 0)
	}
	j.size = int64(data.Len())
	j.limit = 2*j.size + journalSlack
	return err
}

// Append adds lines. With sync they survive a power cut. After an error the journal is Due.
func (j *JournalOf[L, P]) Append(lines []L, sync bool) error {
	var data bytes.Buffer
	err := encode(&data, lines)
	if err == nil {
		j.size += int64(data.Len())
		_, err = j.file.Write(data.Bytes())
	}
	if err == nil && sync {
		err = j.file.Sync()
	}
	if err != nil {
		j.Close()
	}
	return err
}

// Close closes the file.
func (j *JournalOf[L, P]) Close() {
	if j.file != nil {
		_ = j.file.Close() // All that matters was synced.
		j.file = nil
	}
}

func encode[L any](w io.Writer, lines []L) error {
	enc := json.NewEncoder(w)
	enc.SetEscapeHTML(false)
	for _, l := range lines {
		if err := enc.Encode(l); err != nil {
			return err
		}
	}
	return nil
}
