package main

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

const (
	code = `package p

type counter struct{ n int }

func (c *counter) add(_ bool, more ...int) { c.n += len(more) }

func label[T ~string](name T, n int) T {
	if n > 1 {
		return name + "s"
	}
	return name
}
`
	testOfCode = `package p

import "testing"

func TestBoth(t *testing.T) {
	var c counter
	c.add(true, 1, 2)
	if c.n != 2 || label("node", 2) != "nodes" {
		t.Fail()
	}
}
`
)

// With the real compiler: a break that doesn't compile is dropped, and only the one that no test notices survives.
func TestProgram(t *testing.T) {
	root := t.TempDir()
	for name, text := range map[string]string{"go.mod": "module example\n\ngo 1.26\n", "p/p.go": code, "p/p_test.go": testOfCode} {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(root, name)), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(root, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(root)
	t.Setenv("GOWORK", "off")
	p := program{dir: "p", scratch: t.TempDir(), breaks: mustFind(t, code)}
	if err := p.build(t.Context()); err != nil {
		t.Fatal(err)
	}
	var survivors []string
	for _, m := range p.breaks {
		caught, err := p.catches(t.Context(), m)
		if err != nil {
			t.Fatal(err)
		}
		if !caught {
			survivors = append(survivors, m.is)
		}
	}
	if want := []string{"(n >= 1)"}; len(p.breaks) != 3 || !slices.Equal(survivors, want) {
		t.Errorf("of %d breaks, %q survived; want 3 and %q", len(p.breaks), survivors, want)
	}
}
