package bus

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
)

// lines parses "x=a y= z=!": a answers at x, nobody at y, and a node with another key at z.
func lines(text string) (out []embed.Listed) {
	for line := range strings.FieldsSeq(text) {
		addr, name, _ := strings.Cut(line, "=")
		if name == "!" {
			out = append(out, embed.Listed{Addr: addr, Why: "another key"})
		} else {
			out = append(out, embed.Listed{Addr: addr, Name: name})
		}
	}
	return out
}

// A member that can't reach its own address learns from the others which line is its own.
func TestOwnLine(t *testing.T) {
	type heard map[string]string // the list of each member that answers
	for _, c := range []struct {
		name        string
		rounds      []heard
		finds, want string
	}{
		{"another one reaches it", []heard{{"b": "x=a y="}}, "x= y=b", "a b"},
		{"one of two is enough", []heard{{"b": "x=a", "c": "x="}}, "x=", "a"},
		{"nobody has answered yet", nil, "x= y=", " "},
		{"it isn't listed", []heard{{"b": "x= y=b"}}, "x= y=b", " b"},
		{"it is listed twice", []heard{{"b": "x=a y=a"}}, "x= y=", "a a"},
		{"the others list it under another address", []heard{{"b": "z=a"}}, "x=", ""},
		{"it remembers while the others are down", []heard{{"b": "x=a"}, {}}, "x= y=", "a "},
		{"it has swapped lines with one that is down", []heard{{"b": "x=b y=a"}, {}}, "x=a y=", "a "},
		{"it had both lines for a moment", []heard{{"b": "x=a y=a"}, {}}, "x= y=", " "},
		{"it is listed twice, and reaches one line", []heard{{"b": "x=a y=a"}}, "x=a y=", "a a"},
		{"its own report proves nothing", []heard{{"b": "x=a"}, {"a": "x=a", "b": "x="}}, "x=", ""},
		{"it was replaced, and still runs", []heard{{"b": "x=a"}, {"b": "x=d"}}, "x=", ""},
		{"another node answers there", []heard{{"b": "x=a"}}, "x=d", "d"},
		{"a node with another key does", []heard{{"b": "x=a"}}, "x=!", ""},
	} {
		var l memberList
		for _, round := range c.rounds {
			var reports []memberReport
			for name, list := range round {
				reports = append(reports, memberReport{Name: name, Listed: lines(list)})
			}
			l.hear("a", reports)
		}
		var got []string
		for _, n := range l.withOwn("a", lines(c.finds)) {
			got = append(got, n.Name)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: the names are %q, want %q", c.name, got, c.want)
		}
	}
}

// A member is certainly missing in its list only if others answer at all lines.
func TestListLacksMember(t *testing.T) {
	for list, want := range map[string]bool{"": false, "x=a y=b": false, "x= y=b": false, "x=c y=b": true} {
		if got := (&memberList{now: lines(list)}).lacks("a"); got != want {
			t.Errorf("%q: %v, want %v", list, got, want)
		}
	}
}

// After two nodes have swapped their lines, the one that is down isn't taken for the one that is up.
func TestKnownAfterASwap(t *testing.T) {
	var l memberList
	l.learn(lines("x=b y=a z=c"))
	l.learn(lines("x=a y= z="))
	if got := l.known(); got["x"] != "a" || got["y"] != "" || got["z"] != "c" {
		t.Errorf("known: %v", got)
	}
}
