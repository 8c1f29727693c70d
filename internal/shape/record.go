package shape

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Writer receives the answer of a command or a handler, and the Go value that was encoded for it.
type Writer struct {
	*httptest.ResponseRecorder
	Value any // nil: the answer is no JSON
}

// NewWriter returns an empty Writer.
func NewWriter() *Writer { return &Writer{ResponseRecorder: httptest.NewRecorder()} }

// Encodes is called by the functions that write JSON answers.
func (w *Writer) Encodes(v any) { w.Value = v }

// Shape returns the shape of all answers like this one.
func (w *Writer) Shape() (Shape, error) {
	switch w.Value.(type) {
	case map[string]string, map[string]any: // The type says nothing about the keys.
		return OfJSON(w.Body.Bytes())
	case nil:
		if text := w.Body.String(); strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[") {
			return nil, errors.New("this JSON bypassed the function that writes all other answers, so its type is unknown")
		}
	}
	return Of(w.Value)
}

// Check compares today's answers, by their questions, with the record in testdata/shapes, which has a file for each question. With update,
// it adds new questions and fields to the record. It never removes or changes a line.
func Check(t *testing.T, today map[string]Shape, update bool) {
	t.Helper()
	for _, err := range compare(filepath.Join("testdata", "shapes"), today, update) {
		t.Error(err)
	}
}

// CheckAll is Check for answers whose types have other users, too. It also fails for each field that isn't recorded, so that none gets
// into an answer by accident.
func CheckAll(t *testing.T, today map[string]Shape, update bool) {
	t.Helper()
	Check(t, today, update)
	for _, err := range unrecorded(filepath.Join("testdata", "shapes"), today) {
		t.Error(err)
	}
}

func unrecorded(dir string, today map[string]Shape) (problems []error) {
	recorded, err := read(dir)
	if err != nil {
		return []error{err}
	}
	for _, question := range slices.Sorted(maps.Keys(recorded)) {
		for _, path := range slices.Sorted(maps.Keys(today[question])) {
			if _, ok := recorded[question][path]; !ok {
				problems = append(problems, fmt.Errorf(`%s: %s isn't recorded; tag the field json:"-" if only a template needs it, `+
					"or run this test with -update to promise it to people's programs", question, path))
			}
		}
	}
	return problems
}

func compare(dir string, today map[string]Shape, update bool) (problems []error) {
	recorded, err := read(dir)
	if err != nil {
		return []error{err}
	}
	for _, question := range slices.Sorted(maps.Keys(recorded)) {
		if today[question] == nil {
			problems = append(problems, fmt.Errorf("%s: its shape is recorded, but the test got no answer", question))
		}
	}
	for _, question := range slices.Sorted(maps.Keys(today)) {
		was, is := recorded[question], today[question]
		for _, path := range slices.Sorted(maps.Keys(was)) {
			if now, ok := is[path]; !ok {
				problems = append(problems, fmt.Errorf("%s: %s is gone", question, line(path, was[path])))
			} else if now.Type != was[path].Type && was[path].Type != "null" || now.Optional && !was[path].Optional {
				problems = append(problems, fmt.Errorf("%s: %s has become %s", question, line(path, was[path]), line(path, now)))
			}
		}
		if update {
			both := maps.Clone(is)
			maps.Copy(both, was)
			if err := write(dir, question, both); err != nil {
				problems = append(problems, err)
			}
		} else if was == nil {
			problems = append(problems, fmt.Errorf("%s: no shape is recorded; run this test with -update", question))
		}
	}
	return problems
}

const optional = ", optional"

func line(path string, f Field) string {
	text := cmp.Or(path, ".") + " " + f.Type
	if f.Optional {
		text += optional
	}
	return text
}

// read returns the record. The first line of a file is the question.
func read(dir string) (map[string]Shape, error) {
	files, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("list the shapes: %w", err)
	}
	all := map[string]Shape{}
	for _, f := range files {
		data, err := os.ReadFile(filepath.Join(dir, f.Name()))
		if err != nil {
			return nil, fmt.Errorf("read a shape: %w", err)
		}
		question, lines, _ := strings.Cut(string(data), "\n")
		all[question] = Shape{}
		for text := range strings.Lines(lines) {
			text, isOptional := strings.CutSuffix(strings.TrimSpace(text), optional)
			path, kind, _ := strings.Cut(text, " ")
			all[question][strings.TrimSuffix(path, ".")] = Field{kind, isOptional}
		}
	}
	return all, nil
}

var word = regexp.MustCompile(`[A-Za-z0-9]+`)

func write(dir, question string, s Shape) error {
	lines := []string{question}
	for _, path := range slices.Sorted(maps.Keys(s)) {
		lines = append(lines, line(path, s[path]))
	}
	file := filepath.Join(dir, strings.ToLower(strings.Join(word.FindAllString(question, -1), "_"))+".txt")
	if old, err := os.ReadFile(file); err == nil && !strings.HasPrefix(string(old), question+"\n") {
		return fmt.Errorf("%s: %s already has the shape of another question", question, file)
	}
	if err := errors.Join(os.MkdirAll(dir, 0o750), os.WriteFile(file, []byte(strings.Join(lines, "\n")+"\n"), 0o600)); err != nil {
		return fmt.Errorf("record a shape: %w", err)
	}
	return nil
}
