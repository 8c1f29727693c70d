// Command mutants measures the tests of the pure packages. It breaks the code in one small place at a time, runs the tests of that
// package, and lists the breaks that they don't catch. Run it in the project's root, as "make mutants" does.
//
// A sample is the same breaks each time, apart from those in code that has changed. Each survivor needs a test. If it changes no
// behaviour, it needs a line in harmless.txt instead.
package main

import (
	"context"
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/signal"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/tests/arch"
)

// leftOut are the pure packages that are not broken. They are the oldest ones, and much of what they promise is tested from outside: by
// the simulators, the services and the browser.
var leftOut = []string{
	"pkg/beat", "internal/rules/customer", "internal/rules/history/report", "internal/rules/history/summary",
	"internal/view/board", "internal/view/graph", "internal/view/why",
	"services/arbiter/findings", "services/arbiter/round", "services/arbiter/trouble",
	"services/mailer/batch", "services/mailer/digest", "services/mailer/letter", "services/mailer/outbox", "services/mailer/quiet",
	"services/mailer/told", "services/scheduler/plan", "services/statuspage/site",
}

// harmless has a line for each known survivor that changes no behaviour: its id, its place and the reason.
//
//go:embed harmless.txt
var harmless string

func main() {
	sample := flag.Int("sample", 1, "the number of the sample")
	size := flag.Int("size", 300, "how many breaks it has")
	only := flag.String("only", "", "ids of breaks, or beginnings of paths, with blanks between them: try no others")
	flag.Parse()

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx, *sample, *size, strings.Fields(*only))
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "mutants:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, sample, size int, only []string) error {
	all, err := mutantsIn(os.DirFS("."))
	if err != nil {
		return err
	}
	if len(only) > 0 {
		all = slices.DeleteFunc(all, func(m mutant) bool { return !m.isAmong(only) })
	}
	scratch, err := os.MkdirTemp("", "mutants")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)

	b := bench{scratch: scratch, limits: map[string]time.Duration{}}
	var s score
	for _, m := range shuffled(all, sample) {
		if s.tried() == size {
			break
		}
		v, err := b.try(ctx, m)
		if err != nil {
			return err
		}
		s.count(m, v)
	}
	fmt.Printf("sample %d, of %d possible breaks: the tests caught %d of %d; %d harmless and %d other breaks survived\n",
		sample, len(all), s.caught, s.tried(), s.harmless, s.unexplained)
	return s.err()
}

// mutantsIn returns all breaks in the pure packages of a tree.
func mutantsIn(root fs.FS) (all []mutant, _ error) {
	tree, err := arch.Load(root)
	if err != nil {
		return nil, err
	}
	for _, f := range tree.Files {
		if f.Test || !arch.IsPure(f.Dir) || slices.Contains(leftOut, f.Dir) {
			continue
		}
		source, err := fs.ReadFile(root, f.Path)
		if err != nil {
			return nil, err
		}
		found, err := mutantsOf(f.Path, string(source))
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}

func (m mutant) isAmong(idsOrPaths []string) bool {
	return slices.ContainsFunc(idsOrPaths, func(wanted string) bool { return wanted == m.id || strings.HasPrefix(m.file, wanted) })
}

// score counts the mutants that compile.
type score struct{ caught, harmless, unexplained int }

func (s *score) tried() int { return s.caught + s.harmless + s.unexplained }

// count also prints each survivor.
func (s *score) count(m mutant, v verdict) {
	switch {
	case v == invalid:
	case v == caught:
		s.caught++
	case strings.Contains(harmless, "\n"+m.id+" "):
		s.harmless++
		fmt.Println("harmless", m)
	default:
		s.unexplained++
		fmt.Println("SURVIVED", m)
	}
}

func (s *score) err() error {
	switch {
	case s.tried() == 0:
		return errors.New("no break was found: run this in the project's root, and check -only")
	case s.unexplained > 0:
		return errors.New("give each survivor a test, or a line in tests/mutants/harmless.txt if it changes no behaviour")
	}
	return nil
}
