package plan

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestNetwork(t *testing.T) {
	t.Parallel()
	p, _ := Make(running("a", "b").look("a b c"), Want{Programs: debs("1")})
	paths := p.Paths() // ab ac ba bc ca cb
	for i := range paths {
		paths[i].Answer, paths[i].IP, paths[i].RoundTrip = Open, "ip-"+paths[i].To.Name, time.Duration(i+1)*120*time.Millisecond
	}
	paths[1].Answer, paths[3].Answer, paths[4].Answer = Refused, Silent, Refused
	before := Blocked(paths, false)
	if len(before) != 2 || !strings.Contains(before[0], "on c: ufw allow proto tcp from ip-b to any port 2929") || !strings.HasPrefix(before[1], "c can't reach a") {
		t.Errorf("only a node that runs must accept: %q", before)
	}
	if after := Blocked(paths, true); len(after) != 3 {
		t.Errorf("in the end all must accept: %q", after)
	}
	if longest, slow := Slow(paths); longest != 480*time.Millisecond || len(slow) != 1 {
		t.Errorf("the shorter direction counts: %s, %q", longest, slow)
	}
	skewed := Skewed([]Clock{{"a", 0, time.Second}, {"slow line", -time.Minute, time.Minute}, {"b", 9 * time.Second, 10 * time.Second}})
	if len(skewed) != 1 || !strings.HasPrefix(skewed[0], "the clock of b is 8s ahead of a") {
		t.Errorf("only a certain difference counts: %q", skewed)
	}
}

func TestWhichPathsAreNeeded(t *testing.T) {
	t.Parallel()
	machines := running("a", "b", "c", "d").look("a b c d +p")
	machines[1].View = nil
	machines[2].View.Nodes = machines[2].View.Nodes[2:3]
	machines[3].Member = false
	p, err := Make(machines, Want{Programs: debs("1")})
	if err != nil {
		t.Fatal(err)
	}
	var ofProber []string
	for _, path := range p.Paths() {
		if path.From.Role == Prober {
			ofProber = append(ofProber, path.Address)
		} else if path.Listening != (path.To.Name == "a") {
			t.Errorf("only a member that sees other nodes surely listens, but for %s it is %v", path.To.Name, path.Listening)
		}
	}
	if !slices.Equal(ofProber, []string{"a.test:4222", "b.test:4222", "c.test:4222", "d.test:4222"}) {
		t.Errorf("the remote prober needs %q", ofProber)
	}
}

func TestWhatABlockedPathAsksFor(t *testing.T) {
	t.Parallel()
	to := &Place{Name: "b", Machine: &Machine{Target: "root@b"}}
	for _, c := range []struct {
		rule, from string
		answer     Answer
		says       string
	}{
		{"a name must resolve", "a.test:2929", Unknown, "a can't resolve b.test. Add the name to DNS, or give an address: root@b=ADDRESS"},
		{"the rule has the address that the command line gave", "192.0.2.1:2929", Silent, "from 192.0.2.1 to 192.0.2.2, port 2929"},
		{"a name is no address", "a.test:2929", Silent, "from ADDRESS-OF-a to"},
	} {
		from := &Place{Name: "a", Machine: &Machine{Address: c.from}}
		got := Blocked([]Path{{From: from, To: to, Address: address("b"), IP: "192.0.2.2", Answer: c.answer}}, false)
		if len(got) != 1 || !strings.Contains(got[0], c.says) {
			t.Errorf("%s: %q", c.rule, got)
		}
	}
}

func TestLimitsOfDistanceAndClocks(t *testing.T) {
	t.Parallel()
	a, b := &Place{Name: "a"}, &Place{Name: "b"}
	for trip, want := range map[time.Duration]int{0: 0, farAway - 1: 0, farAway: 1} {
		if _, slow := Slow([]Path{{From: a, To: b, RoundTrip: trip}, {From: b, To: a, RoundTrip: time.Second}}); len(slow) != want {
			t.Errorf("a round trip of %v: %q", trip, slow)
		}
	}
	if skewed := Skewed([]Clock{{"a", 0, 0}, {"b", clockSlack, clockSlack}}); len(skewed) > 0 {
		t.Errorf("clocks may differ by three seconds: %q", skewed)
	}
}
