// Command mutants measures the tests of the pure packages. It breaks the code in one small place at a time, runs the tests of that
// package, and lists the breaks that they don't catch. Run it in the project's root, as "make mutants" does.
//
// A sample is the same breaks each time, apart from those in code that has changed. Each survivor needs a test. If it changes no
// behaviour, it needs a line in harmless.txt instead.
//
// With -shells, it breaks the shells of the services instead. That takes much longer, because their tests wait for a real bus.
package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/dmonitor/dmonitor/tests/arch"
)

// options say which breaks are tried.
type options struct {
	sample, size int
	shares       []share
	parallel     int
	only         []string // ids, and beginnings of paths; empty: all
	within       []string // folders; nil: all
	testFlags    []string
}

func main() {
	var o options
	flag.IntVar(&o.sample, "sample", 1, "the number of the sample")
	flag.IntVar(&o.size, "size", 0, "how many breaks each share of it has at most, instead of the usual numbers")
	flag.IntVar(&o.parallel, "parallel", runtime.GOMAXPROCS(0), "how many breaks are tried side by side")
	shells := flag.Bool("shells", false, "break the services' shells, not the pure packages")
	only := flag.String("only", "", "ids of breaks, or beginnings of paths, with blanks between them: try no others")
	flag.Func("within", "folders, with blanks between them: try only the part of the sample that is there", func(folders string) error {
		o.within = append([]string{}, strings.Fields(folders)...)
		return nil
	})
	flag.Parse()
	o.shares = pureShares
	if *shells {
		o.shares = shellShares
	}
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
	all, err := mutantsIn(os.DirFS("."), o.shares)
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

	var total score
	for i, part := range o.shares {
		breaks := slices.DeleteFunc(slices.Clone(all), func(m mutant) bool { return shareOf(m.dir(), o.shares) != i })
		if len(breaks) == 0 {
			continue
		}
		s, err := o.try(ctx, shuffled(breaks, o.sample), cmp.Or(o.size, part.size), scratch)
		if err != nil {
			return err
		}
		fmt.Printf("%s: %s\n", part.name, &s)
		total.add(s)
	}
	fmt.Printf("sample %d: %s\n", o.sample, &total)
	if o.within != nil && total.tried() == 0 && len(all) > 0 {
		return nil // No pure package has changed.
	}
	return total.err()
}

// try runs the tests with each of the first breaks that compile.
func (o options) try(ctx context.Context, breaks []mutant, size int, scratch string) (s score, _ error) {
	candidates := o.candidates(breaks, size)
	programs, err := o.buildAll(ctx, candidates, scratch)
	if err != nil {
		return s, err
	}
	compiled := slices.DeleteFunc(candidates, func(m mutant) bool { return !slices.Contains(programs[m.dir()].breaks, m) })
	var counting sync.Mutex
	err = forEach(slices.SortedFunc(slices.Values(firstOf(compiled, size)), byPlace), o.parallel, func(m mutant) error {
		caught, err := programs[m.dir()].catches(ctx, m)
		if err != nil {
			return err
		}
		counting.Lock()
		defer counting.Unlock()
		s.count(m, caught)
		return nil
	})
	return s, err
}

// candidates returns the breaks from which a share of the sample is taken.
func (o options) candidates(breaks []mutant, size int) []mutant {
	if o.within == nil {
		return firstOf(breaks, 2*size) // About one break in ten doesn't compile, so there are more than the sample needs.
	}
	// Whether the whole sample has a later break depends on what compiles in other packages. The first ones are in it for sure.
	return slices.DeleteFunc(slices.Clone(firstOf(breaks, size)), func(m mutant) bool { return !slices.Contains(o.within, m.dir()) })
}

// forEach calls do for all items, some of them side by side, and returns the first error.
func forEach[T any](items []T, parallel int, do func(T) error) error {
	errs := make([]error, len(items))
	places := make(chan struct{}, max(1, parallel))
	var running sync.WaitGroup
	for i, item := range items {
		places <- struct{}{}
		running.Go(func() {
			errs[i] = do(item)
			<-places
		})
	}
	running.Wait()
	return cmp.Or(errs...)
}

func firstOf(all []mutant, n int) []mutant { return all[:min(len(all), n)] }

func byPlace(a, b mutant) int {
	return cmp.Or(cmp.Compare(a.file.path, b.file.path), cmp.Compare(a.from, b.from))
}

// buildAll returns a program for each package that has one of the breaks.
func (o options) buildAll(ctx context.Context, breaks []mutant, scratch string) (map[string]*program, error) {
	programs := map[string]*program{}
	for _, m := range breaks {
		dir := m.dir()
		if programs[dir] == nil {
			programs[dir] = &program{dir: dir, scratch: filepath.Join(scratch, shortHash(dir)), flags: o.testFlags, usesClock: !arch.IsPure(dir)}
		}
		programs[dir].breaks = append(programs[dir].breaks, m)
	}
	return programs, forEach(slices.Collect(maps.Values(programs)), o.parallel, func(p *program) error {
		if err := os.Mkdir(p.scratch, 0o700); err != nil {
			return err
		}
		return p.build(ctx)
	})
}

// mutantsIn returns all breaks in those packages of a tree that have a share.
func mutantsIn(root fs.FS, shares []share) (all []mutant, _ error) {
	tree, err := arch.Load(root)
	if err != nil {
		return nil, err
	}
	for _, f := range tree.Files {
		if f.Test || shareOf(f.Dir, shares) < 0 {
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
