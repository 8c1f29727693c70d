// Command mutants measures the tests of the pure packages. It breaks the code in one small place at a time, runs the tests of that
// package, and lists the breaks that they don't catch. Run it in the project's root, as "make mutants" does.
//
// A sample is the same breaks each time, apart from those in code that has changed. Each survivor needs a test. If it changes no
// behaviour, it needs a line in harmless.txt instead.
package main

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/tests/arch"
)

// leftOut are the pure packages that are not broken. They are the oldest ones, and much of what they promise is tested from outside: by
// the simulators, the services and the browser.
var leftOut = []string{
	"pkg/beat", "internal/rules/customer", "internal/rules/history/report", "internal/rules/history/summary",
	"internal/view/board", "internal/view/graph", "internal/view/why",
	"services/arbiter/findings", "services/arbiter/round", "services/arbiter/trouble",
	"services/mailer/batch", "services/mailer/digest", "internal/mail/letter", "services/mailer/outbox", "services/mailer/quiet",
	"services/mailer/told", "services/scheduler/plan", "services/statuspage/site",
}

// harmless has a line for each known survivor that changes no behaviour: its id, its place and the reason.
//
//go:embed harmless.txt
var harmless string

// options say which breaks are tried.
type options struct {
	sample, size int
	only         []string // ids, and beginnings of paths; empty: all
	testFlags    []string
}

func main() {
	var o options
	flag.IntVar(&o.sample, "sample", 1, "the number of the sample")
	flag.IntVar(&o.size, "size", 300, "how many breaks it has at most")
	only := flag.String("only", "", "ids of breaks, or beginnings of paths, with blanks between them: try no others")
	flag.Parse()
	o.only = strings.Fields(*only)
	o.testFlags = flag.Args() // for example: -- -test.skip=TestSlow

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx, o)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "mutants:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, o options) error {
	all, err := mutantsIn(os.DirFS("."))
	if err != nil {
		return err
	}
	if len(o.only) > 0 {
		all = slices.DeleteFunc(all, func(m mutant) bool { return !m.isAmong(o.only) })
	}
	scratch, err := os.MkdirTemp("", "mutants")
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)

	// About one break in ten doesn't compile, so there are more candidates than the sample needs.
	candidates := firstOf(shuffled(all, o.sample), 2*o.size)
	programs, err := buildAll(ctx, candidates, scratch, o.testFlags)
	if err != nil {
		return err
	}
	compiled := slices.DeleteFunc(candidates, func(m mutant) bool { return !slices.Contains(programs[m.dir()].breaks, m) })
	var s score
	for _, m := range slices.SortedFunc(slices.Values(firstOf(compiled, o.size)), byPlace) {
		caught, err := programs[m.dir()].catches(ctx, m)
		if err != nil {
			return err
		}
		s.count(m, caught)
	}
	fmt.Printf("sample %d: the tests caught %d of %d breaks; %d harmless and %d other ones survived\n",
		o.sample, s.caught, s.tried(), s.harmless, s.unexplained)
	return s.err()
}

func firstOf(all []mutant, n int) []mutant { return all[:min(len(all), n)] }

func byPlace(a, b mutant) int {
	return cmp.Or(cmp.Compare(a.file.path, b.file.path), cmp.Compare(a.from, b.from))
}

// buildAll returns a program for each package that has one of the breaks.
func buildAll(ctx context.Context, breaks []mutant, scratch string, testFlags []string) (map[string]*program, error) {
	programs := map[string]*program{}
	for _, m := range breaks {
		dir := m.dir()
		if programs[dir] == nil {
			programs[dir] = &program{dir: dir, scratch: filepath.Join(scratch, shortHash(dir)), flags: testFlags}
		}
		programs[dir].breaks = append(programs[dir].breaks, m)
	}
	for _, p := range programs {
		if err := os.Mkdir(p.scratch, 0o700); err != nil {
			return nil, err
		}
		if err := p.build(ctx); err != nil {
			return nil, err
		}
	}
	return programs, nil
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
	return slices.ContainsFunc(idsOrPaths, func(wanted string) bool { return wanted == m.id || strings.HasPrefix(m.file.path, wanted) })
}

// score counts what became of the breaks.
type score struct{ caught, harmless, unexplained int }

func (s *score) tried() int { return s.caught + s.harmless + s.unexplained }

// count also prints each survivor.
func (s *score) count(m mutant, caught bool) {
	switch {
	case caught:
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
