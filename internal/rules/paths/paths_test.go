package paths

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// hops reads "1 * 10.0.0.1": a number is the end of a public address, and a star is a silent router.
func hops(text string) (all []events.Hop) {
	for word := range strings.FieldsSeq(text) {
		if !strings.Contains(word, ".") {
			word = "198.51.100." + word
		}
		a, _ := netip.ParseAddr(word)
		all = append(all, events.Hop{Address: a})
	}
	return all
}

func trace(node string, end events.TraceEnd, path, usual string) events.Trace {
	t := events.Trace{Node: node, Address: netip.MustParseAddr("192.0.2.7"), Hops: hops(path), End: end}
	if usual != "" {
		t.Usual = &events.Usual{Hops: hops(usual)}
	}
	return t
}

// sketch writes a column as a line. What the packets didn't reach is in parentheses.
func sketch(c Column) string {
	words := []string{c.Node + " " + c.Outcome + ":"}
	for _, s := range c.Steps {
		word := map[Kind]string{Gap: "|", Break: "X", Host: "host", Silent: strings.Split(s.Text, " ")[0] + "*"}[s.Kind]
		if s.Kind == Router {
			word = s.Letter + strings.TrimPrefix(s.Address.String(), "198.51.100.")
		}
		if s.Beyond {
			word = "(" + word + ")"
		}
		words = append(words, word)
	}
	return strings.Join(words, " ")
}

func TestDraw(t *testing.T) {
	const silent, connected = events.TraceSilent, events.TraceConnected
	inside := func(t events.Trace) events.Trace { t.Address = netip.MustParseAddr("10.9.0.1"); return t }
	for name, c := range map[string]struct {
		traces []events.Trace
		want   string
	}{
		"shared routers are in one row, and the usual rest follows the end": {
			[]events.Trace{trace("ams", connected, "3 * * 9", ""), trace("fra", silent, "1 7", "1 7 * 9"), trace("nyc", events.TraceProhibited, "2 4 7", "")},
			"fra no answer: 1 | A7 X (1*) (B9) (host)\nnyc filtered: 2 4 A7 X (|) (|) (host)\nams reached: 3 2* | | | B9 host",
		},
		"the rest begins after the last usual router of a detour": {
			[]events.Trace{trace("fra", events.TraceUnreachable, "1 * 5", "1 * 2")}, "fra unreachable: 1 1* 5 X (1*) (2) (host)",
		},
		"no router answers":                         {[]events.Trace{trace("fra", silent, "", "1")}, "fra no answer: X (1) (host)"},
		"a refused connection has reached the host": {[]events.Trace{trace("fra", events.TraceRefused, "1", "1 2")}, "fra refused: 1 host"},
		"each site has its own private network, and the host's is shared": {
			[]events.Trace{trace("fra", connected, "10.0.0.1 1 10.5.0.1", ""), trace("nyc", connected, "10.0.0.1 2 10.5.0.1", "")},
			"fra reached: 10.0.0.1 1 A10.5.0.1 host\nnyc reached: 10.0.0.1 2 A10.5.0.1 host",
		},
		"in a private network, private routers are shared": {
			[]events.Trace{inside(trace("fra", connected, "10.0.0.1", "")), inside(trace("nyc", connected, "10.0.0.1", ""))},
			"fra reached: A10.0.0.1 host\nnyc reached: A10.0.0.1 host",
		},
		"routers in opposite orders, and a loop": {
			[]events.Trace{trace("fra", silent, "1 2 1 2", ""), trace("nyc", connected, "2 1", "")},
			"fra no answer: A1 B2 A1 B2 X (host)\nnyc reached: | B2 A1 | | host",
		},
		"an unknown end": {[]events.Trace{trace("fra", "later", "1", "")}, ""},
	} {
		var lines []string
		for _, column := range Draw(c.traces).Columns {
			lines = append(lines, sketch(column))
		}
		if got := strings.Join(lines, "\n"); got != c.want {
			t.Errorf("%s:\n%s\nwant\n%s", name, got, c.want)
		}
	}
}

// However the paths cross, each column has its routers in their order, and all have the same number of rows.
func TestDrawKeepsEachPath(t *testing.T) {
	for seed := range uint64(40) {
		chance := rand.New(rand.NewPCG(seed, 0))
		path := func() (text string) {
			for range chance.IntN(events.MaxHops + 1) {
				text += fmt.Sprint(1+chance.IntN(60), " ")
			}
			return text
		}
		var traces []events.Trace
		for node := range 1 + chance.IntN(20) {
			traces = append(traces, trace(fmt.Sprint(node), events.TraceSilent, path(), path()))
		}
		columns := Draw(traces).Columns
		for _, c := range columns {
			var got []events.Hop
			for _, s := range c.Steps {
				if s.Kind == Router && !s.Beyond {
					got = append(got, events.Hop{Address: s.Address})
				}
			}
			want := traces[slices.IndexFunc(traces, func(t events.Trace) bool { return t.Node == c.Node })].Hops
			if !slices.Equal(got, want) || len(c.Steps) != len(columns[0].Steps) || len(c.Steps) > MaxRows {
				t.Fatalf("seed %d: %d rows: %s\nwant %v", seed, len(c.Steps), sketch(c), want)
			}
		}
	}
}

func TestAColumnSaysWhereThePathBreaksAndWhatTheHostDoes(t *testing.T) {
	for _, c := range []struct {
		end        events.TraceEnd
		echo       events.Echo
		path, want string
	}{
		{events.TraceConnected, events.EchoSilent, "1", "answers"},
		{events.TraceRefused, "", "1", "refuses the connection"},
		{events.TraceSilent, "", "1", "No answer from here on; no answer"},
		{events.TraceSilent, events.EchoAnswered, "", "No router answers; answers only ping"},
		{events.TraceUnreachable, events.EchoSilent, "1", "The last router can’t reach the host; no answer, not even to ping"},
		{events.TraceProhibited, "", "", "The node’s network filters the packets; no answer"},
	} {
		one := trace("fra", c.end, c.path, "")
		one.Echo = c.echo
		var texts []string
		for _, s := range Draw([]events.Trace{one}).Columns[0].Steps {
			if s.Kind != Router {
				texts = append(texts, s.Text)
			}
		}
		if got := strings.Join(texts, "; "); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestTheKeyHasOnlyWhatThePictureShows(t *testing.T) {
	plain := trace("fra", events.TraceSilent, "1", "")
	v6 := plain
	v6.Address = netip.MustParseAddr("2001:db8::7")
	for name, c := range map[string]struct {
		first events.Trace
		want  Picture
	}{
		"nothing":         {plain, Picture{}},
		"a shared router": {trace("fra", events.TraceSilent, "9", ""), Picture{Shared: true}},
		"a silent one":    {trace("fra", events.TraceSilent, "* 1", ""), Picture{Silent: true}},
		"a usual one":     {trace("fra", events.TraceSilent, "1", "1 2"), Picture{Usual: true}},
		"a long address":  {v6, Picture{IPv6: true}},
	} {
		got := Draw([]events.Trace{c.first, trace("nyc", events.TraceConnected, "9", "")})
		got.Columns = nil
		if !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestAPictureHasTheTimeOfItsNewestTrace(t *testing.T) {
	var traces []events.Trace
	for _, second := range []int64{1, 3, 2} {
		traces = append(traces, events.Trace{End: events.TraceSilent, Time: time.Unix(second, 0)})
	}
	if got := Draw(traces).Time; got.Unix() != 3 {
		t.Errorf("got %v", got)
	}
}

func TestASharedRouterNamesTheOtherNodes(t *testing.T) {
	var traces []events.Trace
	for _, node := range []string{"ams", "fra", "nyc"} {
		traces = append(traces, trace(node, events.TraceConnected, "1", ""))
	}
	if got := Draw(traces).Columns[1].Steps[0].With; !slices.Equal(got, []string{"ams", "nyc"}) {
		t.Errorf("fra shares it with %q", got)
	}
}

// The first column has ended, and the others wait for each other.
func TestRoutersInOppositeOrdersBesideAShortPath(t *testing.T) {
	columns := Draw([]events.Trace{
		trace("ams", events.TraceConnected, "", ""), trace("fra", events.TraceConnected, "1 2", ""), trace("nyc", events.TraceConnected, "2 1", ""),
	}).Columns
	if got := sketch(columns[1]); got != "fra reached: A1 B2 | host" {
		t.Errorf("got %s", got)
	}
}

func TestLettersGoOnAfterZ(t *testing.T) {
	for n, want := range map[int]string{0: "A", 25: "Z", 26: "AA", 53: "BB"} {
		if got := letter(n); got != want {
			t.Errorf("router %d has %s, want %s", n, got, want)
		}
	}
}

func TestAnAddressMayBreakAfterItsSeparators(t *testing.T) {
	for address, want := range map[string]string{"192.0.2.7": "192. 0. 2. 7", "2001:db8::7": "2001: db8: : 7"} {
		if got := strings.Join(Step{Address: netip.MustParseAddr(address)}.Parts(), " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// Otherwise paths that cross again and again could make the picture longer than MaxRows.
func TestARouterWaitsOnlyInTheFirstRows(t *testing.T) {
	shared := Step{Kind: Router, Address: netip.MustParseAddr("198.51.100.1")}
	long := append(slices.Repeat([]Step{{Kind: Silent}}, alignedRows+5), shared)
	columns := []Column{{Steps: long}, {Steps: []Step{shared}}}
	align(columns)
	if gaps := slices.IndexFunc(columns[1].Steps, func(s Step) bool { return s.Kind == Router }); gaps != alignedRows {
		t.Errorf("it has waited for %d rows", gaps)
	}
}
