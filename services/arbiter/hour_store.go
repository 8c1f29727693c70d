package arbiter

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/rules/history/summary"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// maxSavedHours is how many hours are saved until the log has them: those of a day without a majority, and the current one.
	// With 2,000 checks on three nodes, an hour takes 300 KB.
	maxSavedHours = 25
	// maxHourFile and maxHourText bound what is read of one hour, in bytes, compressed and not: enough for 5,000 checks on 16
	// nodes.
	maxHourFile = 32 << 20
	maxHourText = 512 << 20

	// hourFile is the name of an hour's file in Options.Data, as a layout for time.Format.
	hourFile    = "hour-2006-01-02T15.gz"
	hourPattern = "hour-*.gz"
)

// hourStore stores the statistics of hours until the log has them: in memory, and in the data folder, so that a restart loses
// nothing.
type hourStore struct {
	data  string      // the data folder; empty: only in memory
	hours []savedHour // the oldest first
}

// savedHour has the statistics of one hour.
type savedHour struct {
	from time.Time
	text []byte    // from encodeHour
	due  time.Time // when this arbiter writes it to the log; zero: it is the current hour
}

// put stores an hour, and replaces what it had of it. An error means that the hour is only in memory.
func (s *hourStore) put(h savedHour) error {
	s.hours = slices.DeleteFunc(s.hours, func(old savedHour) bool { return old.from.Equal(h.from) })
	i, _ := slices.BinarySearchFunc(s.hours, h.from, func(old savedHour, from time.Time) int { return old.from.Compare(from) })
	s.hours = slices.Insert(s.hours, i, h)
	for len(s.hours) > maxSavedHours {
		s.drop(s.hours[0].from)
	}
	if s.data == "" {
		return nil
	}
	if err := folder.Replace(s.file(h.from), h.text); err != nil {
		return fmt.Errorf("save the hour from %s: %w", h.from.Format(time.DateTime), err)
	}
	return nil
}

func (s *hourStore) drop(from time.Time) {
	s.hours = slices.DeleteFunc(s.hours, func(h savedHour) bool { return h.from.Equal(from) })
	if s.data != "" {
		_ = os.Remove(s.file(from)) // If that fails, a restart tries to write it again, and finds it in the log.
	}
}

// postpone sets when to write an hour.
func (s *hourStore) postpone(from, due time.Time) {
	for i := range s.hours {
		if s.hours[i].from.Equal(from) {
			s.hours[i].due = due
		}
	}
}

func (s *hourStore) file(from time.Time) string { return filepath.Join(s.data, from.Format(hourFile)) }

// next returns the hour to write first; false if there is none.
func (s *hourStore) next() (h savedHour, ok bool) {
	i := slices.IndexFunc(s.hours, func(h savedHour) bool { return !h.due.IsZero() })
	if i < 0 {
		return h, false
	}
	return s.hours[i], true
}

// last reports whether the day of an hour is over, and no later hour of it is stored here.
func (s *hourStore) last(from, now time.Time) bool {
	day := summary.NewDay(from)
	return !now.Before(day.Until()) && !slices.ContainsFunc(s.hours, func(h savedHour) bool {
		return h.from.After(from) && h.from.Before(day.Until())
	})
}

// load reads the hours from the data folder.
func (s *hourStore) load() error {
	if s.data == "" {
		return nil
	}
	files, err := fs.Glob(os.DirFS(s.data), hourPattern)
	for _, name := range files {
		from, bad := time.Parse(hourFile, name)
		if bad != nil {
			continue // not ours
		}
		text, bad := readLimited(filepath.Join(s.data, name))
		if bad != nil {
			err = errors.Join(err, bad)
			continue
		}
		s.hours = append(s.hours, savedHour{from: from, text: text})
	}
	slices.SortFunc(s.hours, func(a, b savedHour) int { return a.from.Compare(b.from) })
	return err
}

func readLimited(name string) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, maxHourFile+1))
	if err == nil && len(text) > maxHourFile {
		err = fmt.Errorf("%s: more than %d bytes", name, maxHourFile)
	}
	return text, err
}

// encodeHour returns the summaries of a book, one per line, compressed.
func encodeHour(b *summary.Book, by string) ([]byte, error) {
	var text bytes.Buffer
	w, err := gzip.NewWriterLevel(&text, gzip.BestSpeed)
	if err != nil {
		return nil, err
	}
	lines := json.NewEncoder(w)
	for s := range b.Summaries(by) {
		if err := lines.Encode(&s); err != nil {
			return nil, fmt.Errorf("encode the statistics of %s: %w", s.Check, err)
		}
	}
	err = w.Close()
	return text.Bytes(), err
}

// decodeHour returns the book that encodeHour wrote. It continues from a moment in that hour.
func decodeHour(text []byte, at time.Time) (*summary.Book, error) {
	r, err := gzip.NewReader(bytes.NewReader(text))
	if err != nil {
		return nil, fmt.Errorf("read a saved hour: %w", err)
	}
	book, lines := summary.NewHour(at), json.NewDecoder(io.LimitReader(r, maxHourText))
	for {
		var s events.Summary
		if err = lines.Decode(&s); errors.Is(err, io.EOF) {
			return book, nil
		}
		if err == nil {
			err = s.Validate()
		}
		if err != nil {
			return nil, fmt.Errorf("read a saved hour: %w", err)
		}
		book.Add(s)
	}
}
