package events_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// byHost puts the lists of a contribution in the order of hosts. Cut and Join keep the order only inside a piece.
func byHost(c events.Contribution) events.Contribution {
	c.Checks, c.Hosts, c.Off = slices.Clone(c.Checks), slices.Clone(c.Hosts), slices.Clone(c.Off)
	slices.SortStableFunc(c.Checks, func(a, b events.Definition) int { return strings.Compare(a.Host, b.Host) })
	slices.SortStableFunc(c.Hosts, func(a, b events.HostFile) int { return strings.Compare(a.Host, b.Host) })
	slices.SortStableFunc(c.Off, func(a, b events.OffCheck) int { return strings.Compare(a.Host, b.Host) })
	return c
}

// What was cut into any number of pieces, sent and joined is the same as before. Each host is in one piece, whatever the case of its
// name.
func TestCutAndJoin(t *testing.T) {
	eachSeed(t, 50, func(t *testing.T, g gen) {
		var c events.Contribution
		for _, m := range g.messages() {
			if m.name == "contribution" {
				c = *m.message.(*events.Contribution)
			}
		}
		if _, err := events.Encode(&c); err != nil {
			t.Fatal(err)
		}
		root, pieces := c.Cut(1 << g.IntN(6))
		if root.Size() != 0 {
			t.Errorf("%d bytes are left in the root", root.Size())
		}
		where := map[string]int{}
		for i := range pieces {
			root.Pieces = append(root.Pieces, events.Piece{Key: events.PieceKey(c.Node, i, ""), Sum: events.PieceSum(nil)})
			data, err := events.Encode(&pieces[i])
			if err != nil {
				t.Fatal(err)
			}
			if size := pieces[i].Size(); size > len(data) {
				t.Errorf("%d bytes are estimated to have %d", len(data), size)
			}
			if pieces[i], err = events.Decode[events.Contribution](c.Node, data); err != nil {
				t.Fatal(err)
			}
			for _, d := range pieces[i].Checks {
				if at, ok := where[strings.ToLower(d.Host)]; ok && at != i {
					t.Errorf("%s is in two pieces", d.Host)
				}
				where[strings.ToLower(d.Host)] = i
				if other := events.SlotOf(strings.ToUpper(d.Host), len(pieces)); other != i {
					t.Errorf("%s moves to piece %d in capitals", d.Host, other)
				}
			}
		}
		data, err := events.Encode(&root)
		if err != nil {
			t.Fatal(err)
		}
		if root, err = events.Decode[events.Contribution](c.Node, data); err != nil {
			t.Fatal(err)
		}
		if got := root.Join(pieces); !reflect.DeepEqual(byHost(got), byHost(c)) {
			t.Errorf("joined:\n%+v\nwant:\n%+v", got, c)
		}
	})
}

// Pieces are neither too large nor too small, and small changes of the size don't change their number.
func TestPieceCount(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for range 1000 {
		size := 1 + random.IntN(1<<28)
		n := events.PieceCount(size, 0)
		if n&(n-1) != 0 || size > n*events.PieceSize || n > 1 && size <= n*events.PieceSize/2 {
			t.Errorf("%d bytes: %d pieces", size, n)
		}
		for _, next := range []int{size * 2 / 3, size * 3 / 2} {
			if next > events.PieceSize && events.PieceCount(next, n) != n {
				t.Errorf("%d bytes after %d: %d pieces after %d", next, size, events.PieceCount(next, n), n)
			}
		}
		if size > events.PieceSize && (events.PieceCount(size*9, n) == n || events.PieceCount(size/9, n) == n) {
			t.Errorf("%d pieces stay, whatever the size", n)
		}
	}
}

// The hosts of a large network are spread evenly.
func TestPiecesAreEven(t *testing.T) {
	const hosts, pieces = 100_000, 128
	for _, pattern := range []string{"host-%06d.example.com", "%d", "10.0.%d.1"} {
		counts := make([]int, pieces)
		for i := range hosts {
			counts[events.SlotOf(fmt.Sprintf(pattern, i), pieces)]++
		}
		if slices.Min(counts) < hosts/pieces/2 || slices.Max(counts) > hosts/pieces*2 {
			t.Errorf("%s: between %d and %d hosts in a piece", pattern, slices.Min(counts), slices.Max(counts))
		}
	}
}

// A root with other keys than those of its own pieces is refused.
func TestPiecesAreChecked(t *testing.T) {
	sum := events.PieceSum([]byte("x"))
	for what, pieces := range map[string][]events.Piece{
		"three":           {{Key: "tokyo-1.0.a", Sum: sum}, {Key: "tokyo-1.1.a", Sum: sum}, {Key: "tokyo-1.2.b", Sum: sum}},
		"another node's":  {{Key: "osaka-1.0.a", Sum: sum}},
		"another slot":    {{Key: "tokyo-1.1.a", Sum: sum}},
		"another letter":  {{Key: "tokyo-1.0.c", Sum: sum}},
		"no checksum":     {{Key: "tokyo-1.0.a"}},
		"a long checksum": {{Key: "tokyo-1.0.a", Sum: sum + "00"}},
	} {
		c := sampleContribution()
		c.Pieces = pieces
		if _, err := events.Encode(c); err == nil || !strings.Contains(err.Error(), "pieces") {
			t.Errorf("%s: %v", what, err)
		}
	}
}

// The fast comparisons see a difference in any field, also in one that is added later.
func TestEqualSeesEveryField(t *testing.T) {
	definition, host := sampleDefinition(), sampleHosts()[0]
	eachField(t, &definition, func(changed events.Definition) bool {
		a, b := events.Contribution{Checks: []events.Definition{definition}}, events.Contribution{Checks: []events.Definition{changed}}
		x, y := catalogOf(definition), catalogOf(changed)
		return a.SameEntries(b) && x.Equal(y)
	})
	eachField(t, &host, func(changed events.HostFile) bool {
		a, b := events.Contribution{Hosts: []events.HostFile{host}}, events.Contribution{Hosts: []events.HostFile{changed}}
		x, y := events.Catalog{Hosts: map[string]events.HostFile{"x": host}}, events.Catalog{Hosts: map[string]events.HostFile{"x": changed}}
		return a.SameEntries(b) && x.Equal(y)
	})
	x, y := events.Merge([]events.Contribution{*sampleContribution()}), events.Merge([]events.Contribution{*sampleContribution()})
	if !x.Equal(y) || !sampleContribution().SameEntries(*sampleContribution()) {
		t.Error("equal ones differ")
	}
	eachField(t, &x, func(changed events.Catalog) bool { return x.Equal(changed) })
}

func catalogOf(d events.Definition) events.Catalog {
	return events.Catalog{Checks: map[events.Check]events.Definition{{Host: "x", Test: "x"}: d}}
}

// eachField calls same with copies of a struct that differ in one field each. It must return false.
func eachField[T any](t *testing.T, original *T, same func(T) bool) {
	t.Helper()
	if !same(*original) {
		t.Errorf("%T differs from itself", *original)
	}
	for i, field := range reflect.VisibleFields(reflect.TypeFor[T]()) {
		if field.Anonymous || !field.IsExported() {
			continue
		}
		changed := *original
		v := reflect.ValueOf(&changed).Elem().FieldByIndex(field.Index)
		switch {
		case !v.IsZero():
			v.SetZero()
		case v.Kind() == reflect.Bool:
			v.SetBool(true)
		case v.Kind() == reflect.String:
			v.SetString("changed")
		case v.CanInt():
			v.SetInt(1)
		case v.CanFloat():
			v.SetFloat(1)
		case v.Type() == reflect.TypeFor[time.Time]():
			v.Set(reflect.ValueOf(noon.Add(time.Duration(i))))
		case v.Type() == reflect.TypeFor[events.Logins]():
			v.Set(reflect.ValueOf(events.Logins{People: []events.Person{{Name: "ann"}}}))
		case v.Kind() == reflect.Pointer:
			v.Set(reflect.New(v.Type().Elem()))
		case v.Kind() == reflect.Slice:
			v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		case v.Kind() == reflect.Map:
			v.Set(reflect.MakeMap(v.Type()))
			v.SetMapIndex(reflect.Zero(v.Type().Key()), reflect.Zero(v.Type().Elem()))
		default:
			t.Fatalf("%s: a field of a kind that this test doesn't know", field.Name)
		}
		if same(changed) {
			t.Errorf("%T: a difference in %s isn't seen", *original, field.Name)
		}
	}
}
