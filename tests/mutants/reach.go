package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Most tests never come to the statement that a break changes. So each test runs once alone without a break, and says where it has been.

// test is one test function of a package.
type test struct {
	name    string
	used    time.Duration // processor time
	reached []string      // ids of breaks
}

// survey finds out what each test reaches, and sorts the cheapest ones first. The tests of a pure package must pass: otherwise every
// break would count as caught. For a shell, failsOnlyWith sees to that.
func (p *program) survey(ctx context.Context) error {
	p.limit = time.Hour
	list, err := p.run(ctx, "", "-test.list=^(Test|Fuzz|Example)")
	if err != nil {
		return err
	}
	for name := range strings.FieldsSeq(list.output) {
		p.tests = append(p.tests, &test{name: name})
	}
	err = forEach(p.tests, p.parallel(), func(t *test) error {
		o, err := p.run(ctx, "", only(t.name))
		t.used = o.used
		t.reached = o.reached
		if err == nil && o.failed && !p.usesClock {
			return fmt.Errorf("%s of %s fails without a break:\n%s", t.name, p.dir, o.output)
		}
		return err
	})
	slices.SortFunc(p.tests, func(a, b *test) int { return cmp.Compare(a.used, b.used) })
	p.limit = 2 * time.Second
	for _, t := range p.tests {
		p.limit += 5 * t.used
	}
	return err
}

// parallel returns how many tests run side by side.
func (p *program) parallel() int {
	if p.usesClock { // They mostly wait.
		return 8
	}
	return 1
}

// only returns the flag that selects some tests.
func only(names ...string) string { return "-test.run=^(" + strings.Join(names, "|") + ")$" }

// batches returns the names of the tests that reach a break. The tests of a batch share a process, and are cheaper than all later ones.
func (p *program) batches(m mutant) [][]string {
	var names []string
	for _, t := range p.tests {
		if slices.Contains(t.reached, m.id) {
			names = append(names, t.name)
		}
	}
	const mostBatches = 8
	return slices.Collect(slices.Chunk(names, max(p.parallel(), 1+len(names)/mostBatches)))
}

// catches reports whether a test fails with a break, or runs far too long.
func (p *program) catches(ctx context.Context, m mutant) (bool, error) {
	run := func(id string, tests ...string) (outcome, error) { return p.run(ctx, id, only(tests...)) }
	judge := failsWith
	if p.usesClock {
		judge = failsOnlyWith
	}
	for _, tests := range p.batches(m) {
		if caught, err := judge(m.id, tests, run); caught || err != nil {
			return caught, err
		}
	}
	return false, nil
}

// runner runs some tests with the break that has an id; with none if the id is empty.
type runner func(id string, tests ...string) (outcome, error)

func failsWith(id string, tests []string, run runner) (bool, error) {
	o, err := run(id, tests...)
	return o.failed, err
}

// failsOnlyWith is failsWith for tests that may also fail on a busy machine. The one that has failed is run twice more: it must fail again
// with the break, and pass without it. Otherwise the remaining tests decide.
func failsOnlyWith(id string, tests []string, run runner) (bool, error) {
	for len(tests) > 0 {
		first, err := run(id, tests...)
		if err != nil || !first.failed {
			return false, err
		}
		suspects := tests
		if slices.Contains(tests, first.test) {
			suspects = []string{first.test}
		}
		if confirmed, err := isToBlame(id, suspects, run); confirmed || err != nil {
			return confirmed, err
		}
		fmt.Printf("not counted for %s: the failure of %s may have another cause\n", id, suspects)
		tests = slices.DeleteFunc(slices.Clone(tests), func(name string) bool { return slices.Contains(suspects, name) })
	}
	return false, nil
}

// isToBlame reports whether tests fail with a break, and pass without it.
func isToBlame(id string, tests []string, run runner) (bool, error) {
	if fails, err := failsWith(id, tests, run); err != nil || !fails {
		return false, err
	}
	failsAnyway, err := failsWith("", tests, run)
	return !failsAnyway, err
}
