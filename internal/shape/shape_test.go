package shape

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

type named struct {
	Name string `json:"name"`
}

type answer struct {
	named
	At     time.Time `json:"at,omitzero"`
	Hidden int       `json:"-"`
	Votes  []struct {
		Up   *bool    `json:"up"`
		Took float64  `json:"took,omitempty"`
		Tags []string `json:"tags,omitempty"`
	} `json:"votes"`
	Groups map[string]*named `json:"groups"`
}

const record = `why --json
. object
.at string, optional
.groups object
.groups{} object
.groups{}.name string
.name string
.votes array
.votes[] object
.votes[].tags array, optional
.votes[].tags[] string
.votes[].took number, optional
.votes[].up boolean
`

// check compares the shape of a value with the record in a folder.
func check(t *testing.T, dir, question string, v any, update bool) error {
	t.Helper()
	s, err := Of(v)
	if err != nil {
		t.Fatal(err)
	}
	return errors.Join(compare(dir, map[string]Shape{question: s}, update)...)
}

func TestAnEmptyValueHasAllFields(t *testing.T) {
	dir := t.TempDir()
	if err := check(t, dir, "why --json", answer{}, true); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(filepath.Join(dir, "why_json.txt")); string(got) != record {
		t.Errorf("the record (%v):\n%swant:\n%s", err, got, record)
	}
}

func TestOnlyAddingIsFine(t *testing.T) {
	type more struct {
		named
		Age int `json:"age"`
	}
	type renamed struct {
		Name string `json:"title"`
	}
	type retyped struct {
		Name []string `json:"name"`
	}
	type omitted struct {
		Name string `json:"name,omitempty"`
	}
	type tree struct {
		named
		Below []tree `json:"below"`
	}
	for want, v := range map[string]any{".name string is gone": renamed{}, "become .name array": retyped{}, "become .name string, optional": omitted{}} {
		dir := t.TempDir()
		if err := errors.Join(check(t, dir, "q", named{}, true), check(t, dir, "q", &more{}, false), check(t, dir, "q", tree{}, false)); err != nil {
			t.Error(err)
		}
		for _, update := range []bool{true, false} { // An update must not make it right.
			if err := check(t, dir, "q", v, update); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%T: got %v, want %q", v, err, want)
			}
		}
		if err := check(t, dir, "other", named{}, false); err == nil || !strings.Contains(err.Error(), "q: its shape") || !strings.Contains(err.Error(), "other: no shape") {
			t.Errorf("one question is new, and one is gone: %v", err)
		}
	}
}

func TestUnrecordedFieldsAreNamed(t *testing.T) {
	dir := t.TempDir()
	if err := check(t, dir, "q", named{}, true); err != nil {
		t.Fatal(err)
	}
	got := unrecorded(dir, map[string]Shape{"q": {".name": {Type: "string"}, ".age": {Type: "number"}}})
	if len(got) != 1 || !strings.HasPrefix(got[0].Error(), "q: .age isn't recorded") {
		t.Errorf("got %v, want only .age", got)
	}
}
