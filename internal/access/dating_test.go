package access

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/expiry"
)

func TestClocks(t *testing.T) {
	t.Parallel()
	noon, unset := time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC), time.Unix(100, 0)
	fast, slow := noon.AddDate(1, 0, 0), noon.AddDate(-1, 0, 0)
	for name, c := range map[string]struct {
		Clocks
		now, revokes            time.Time
		unset, behind, doubtful bool
	}{
		"a node knows better than 1970":         {Clocks: Clocks{Machine: unset, Node: noon, Sure: true}, now: noon, revokes: noon},
		"a node knows better than a fast clock": {Clocks: Clocks{Machine: fast, Node: noon, Sure: true, LastRan: fast}, now: noon, revokes: noon},
		"no node has ever run":                  {Clocks: Clocks{Machine: noon}, now: noon, revokes: noon},
		"the node has just stopped":             {Clocks: Clocks{Machine: noon, LastRan: noon.Add(-time.Hour)}, now: noon, revokes: noon},
		"the node ran long ago":                 {Clocks: Clocks{Machine: fast, LastRan: noon}, now: fast, revokes: fast, doubtful: true},
		"the node isn't sure":                   {Clocks: Clocks{Machine: noon, Node: noon}, now: noon, revokes: noon, doubtful: true},
		"before the last run":                   {Clocks: Clocks{Machine: slow, LastRan: noon}, now: slow, revokes: noon, behind: true, doubtful: true},
		"1970, and the node counts on":          {Clocks: Clocks{Machine: unset, Node: noon}, now: noon, revokes: noon, behind: true, doubtful: true},
		"1970, and no node":                     {Clocks: Clocks{Machine: unset, LastRan: noon}, now: unset, revokes: noon, unset: true, behind: true, doubtful: true},
	} {
		if !c.Now().Equal(c.now) || !c.RevokeUntil().Equal(c.revokes) {
			t.Errorf("%s: it is %v, and revokes until %v", name, c.Now(), c.RevokeUntil())
		}
		if c.Unset() != c.unset || c.Behind() != c.behind || c.Doubtful() != c.doubtful {
			t.Errorf("%s: unset %v, behind %v, doubtful %v", name, c.Unset(), c.Behind(), c.Doubtful())
		}
	}
}

// The watcher hears of a token that works, and of one that has expired. The refusal says when, and what to do.
func TestTokensAreNoted(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, ring := faketime.Member(t).Bus(0), bustest.NewRing(t)
		configure(t, b, ann)
		n := start(t, b, ring, "")
		var used []expiry.Credential
		n.o.Used = func(c expiry.Credential) { used = append(used, c) }
		try := func(token string) error {
			r := request("/")
			r.Header = http.Header{"Authorization": {"Bearer " + token}}
			_, err := n.Bearer(r)
			return err
		}
		token := tokenOf(ring, "ann")
		if err := try(token); err != nil || len(used) != 1 || used[0].Form != expiry.PersonToken {
			t.Fatalf("%v; noted %+v", err, used)
		}
		n.ahead.Store(int64(key.TokenLife))
		err := try(token)
		for _, want := range []string{"the token of ann has expired, on " + used[0].Expires.Format(time.DateOnly), "dmonitor creds token ann --expires 90d"} {
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		}
		if err := try(token + "a"); err == nil || len(used) != 2 || used[1] != used[0] {
			t.Errorf("after a forged one: %v; noted %+v", err, used)
		}
	})
}
