package main

import (
	"slices"
	"strconv"
	"testing"
)

const example = `package p

func f(a, b int, s string) bool {
	if a < b && !done() {
		a++
		s = s + "x"
	}
	c := min(a, b-1)
	return true
}
`

func mustFind(t *testing.T, source string) []mutant {
	t.Helper()
	all, err := mutantsOf("p/p.go", source)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestBreaks(t *testing.T) {
	t.Parallel()
	var got []string
	for _, m := range mustFind(t, example) {
		got = append(got, m.was()+" => "+m.is)
	}
	want := []string{
		"a < b && !done() => false && (a < b && !done())", "a < b && !done() => (a < b || !done())", "a < b => (a <= b)", "!done() => done()",
		"a++ => if false { a++ }", `s = s + "x" => if false { s = s + "x" }`, `s + "x" => (s - "x")`,
		"min => max", "b-1 => (b + 1)", "true => false",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
}

// A sample keeps its breaks and their order while other code changes, and another sample has another order.
func TestSamplesAreFixed(t *testing.T) {
	t.Parallel()
	idsOfF := func(source string, sample int) (ids []string) {
		for _, m := range shuffled(mustFind(t, source), sample) {
			if m.function.Name.Name == "f" {
				ids = append(ids, m.id)
			}
		}
		return ids
	}
	grown := "package p\n\nfunc g(a, b int) bool { return a < b }\n" + example[len("package p"):]
	if before, after := idsOfF(example, 1), idsOfF(grown, 1); !slices.Equal(before, after) {
		t.Errorf("the sample was %q, and is %q", before, after)
	}
	if slices.Equal(idsOfF(example, 1), idsOfF(example, 2)) {
		t.Error("two samples are the same")
	}
}

// With -within, a run tries only breaks that the whole sample has. Others could survive without any change to the code.
func TestWithinTakesAPartOfTheSample(t *testing.T) {
	t.Parallel()
	var all []mutant
	for i, dir := range []string{"a", "b", "a/sub", "a", "a", "b"} {
		all = append(all, mutant{id: strconv.Itoa(i), file: &file{path: dir + "/x.go"}})
	}
	for want, within := range map[string][]string{"012345": nil, "03": {"a"}, "": {}} {
		got := ""
		for _, m := range (options{within: within}).candidates(all, 4) {
			got += m.id
		}
		if got != want {
			t.Errorf("within %q, the candidates are %q, want %q", within, got, want)
		}
	}
}
