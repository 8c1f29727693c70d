package scheduler

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// memShelf stores contributions like the bus, and can fail.
type memShelf struct {
	mu   sync.Mutex
	has  map[string]events.Contribution
	puts []time.Time // attempts to write
	fail error

	outages map[events.Check]bus.Committed
}

func (m *memShelf) PutContribution(_ context.Context, c events.Contribution) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.puts = append(m.puts, time.Now())
	if m.fail != nil {
		return m.fail
	}
	data, err := events.Encode(&c)
	if err != nil {
		return err
	}
	m.has[c.Node], err = events.Decode[events.Contribution](c.Subject(), data)
	return err
}

func (m *memShelf) Sources(context.Context) ([]events.Contribution, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.fail != nil {
		return nil, m.fail
	}
	var all []events.Contribution
	for _, c := range m.has {
		all = append(all, c)
	}
	return all, nil
}

func (m *memShelf) SetAside(_ context.Context, c events.Contribution, now time.Time) (string, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	old := source.SetAside(c, nil, now)
	m.has[old.Node] = old
	return old.Name(), m.fail
}

func (m *memShelf) LastOutages(context.Context) (map[events.Check]bus.Committed, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.outages, m.fail
}

// bench is a contributor that writes to a shelf.
type bench struct {
	t *testing.T
	*memShelf
	*contributor
	log     *testkit.Log
	reports *problemList
}

func contributing(t *testing.T, has ...events.Contribution) *bench {
	b := &bench{t: t, memShelf: &memShelf{has: map[string]events.Contribution{}}, log: &testkit.Log{}, reports: &problemList{}}
	for _, c := range has {
		if err := b.PutContribution(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	b.puts = nil
	b.contributor = newContributor(b.memShelf, "tokyo", "/etc/dmonitor", zerolog.New(b.log), b.reports)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		_ = b.run(ctx)
	}()
	t.Cleanup(func() {
		cancel()
		<-done
	})
	return b
}

// setContent sets the directory's content, and waits until the contributor has nothing more to do. hosts is a list of hosts. With a
// minus in front, the credentials of that name are revoked; with an @, the host's address is set.
func (b *bench) setContent(hosts string, bad ...string) {
	c := contribution("tokyo", strings.Fields(hosts)...)
	s := confdir.Snapshot{Checks: c.Checks, Hosts: c.Hosts, Revoked: c.Revoked}
	var problems confdir.Problems
	for _, file := range bad {
		problems = append(problems, confdir.Problem{File: file, Message: "bad"})
	}
	b.read(s, problems)
	synctest.Wait()
}

// wants checks what the shelf has under the node's name, and how often it was written since the last call.
func (b *bench) wants(step, hosts string, writes int) {
	b.t.Helper()
	b.mu.Lock()
	defer b.mu.Unlock()
	var got []string
	c, ok := b.has["tokyo"]
	for _, d := range c.Checks {
		got = append(got, d.Host)
	}
	for _, r := range c.Revoked {
		got = append(got, "-"+r.Name)
	}
	for _, h := range c.Hosts {
		got = append(got, "@"+h.Host)
	}
	if !slices.Equal(got, strings.Fields(hosts)) || len(b.puts) != writes || !ok && hosts != "" {
		b.t.Errorf("%s: the bus has %v after %d writes, want %q after %d", step, got, len(b.puts), hosts, writes)
	}
	b.puts = nil
}

var dayOne = time.Date(2026, 3, 4, 5, 6, 7, 0, time.UTC)

func contribution(node string, hosts ...string) events.Contribution {
	c := events.Contribution{Node: node, Time: time.Now()}
	for _, h := range hosts {
		if name, ok := strings.CutPrefix(h, "-"); ok {
			c.Revoked = append(c.Revoked, events.Revocation{Kind: events.CredentialProber, Name: name, Before: dayOne})
			continue
		}
		if name, ok := strings.CutPrefix(h, "@"); ok {
			c.Hosts = append(c.Hosts, events.HostFile{Host: name, Address: "192.0.2.7", Edited: dayOne})
			continue
		}
		c.Checks = append(c.Checks, definition(h, time.Second))
	}
	return c
}

// TestContribute: the directory's content is written when it has changed, and only then.
func TestContribute(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := contributing(t, contribution("paris", "p"))
		b.setContent("")
		b.wants("a directory that never said anything contributes nothing", "", 0)
		b.setContent("a c")
		b.wants("the first word", "a c", 1)
		b.setContent("a c")
		b.wants("the same again", "a c", 0)
		b.setContent("a", "hosts.d/c/ssh", "hosts.d/d/ssh")
		b.wants("a bad file leaves in force what it said", "a c", 0)
		b.setContent("a b", "hosts.d/c/ssh")
		b.wants("while others change", "a b c", 1)
		b.setContent("a b")
		b.wants("a bad file that is removed is gone", "a b", 1)
		b.setContent("a b -osaka")
		b.wants("a revocation", "a b -osaka", 1)
		b.setContent("a b", "revoked.d/prober.osaka")
		b.wants("whose file went bad stays in force", "a b -osaka", 0)
		b.setContent("a b")
		b.wants("and is gone with its file", "a b", 1)
		b.setContent("a b @b")
		b.wants("a host's address", "a b @b", 1)
		b.setContent("a b", "hosts.d/b/_host")
		b.wants("whose file went bad is known as before", "a b @b", 0)
		b.setContent("a b")
		b.wants("and is gone with its file", "a b", 1)
		b.setContent("", ".")
		b.wants("a directory that is missing leaves everything", "a b", 0)
		b.setContent("")
		b.wants("one that says nothing any more contributes nothing any more", "", 1)
		b.setContent("")
		b.wants("which is written once", "", 0)
		if _, ok := b.has["tokyo"]; !ok {
			t.Error("the empty contribution is missing: what was written before would be in force for ever")
		}
	})
}

// TestContributeRestart: a new process reads from the bus what the old one has written. It doesn't write the same again, and a
// file that has become invalid keeps its definition.
func TestContributeRestart(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := contributing(t, contribution("tokyo", "a", "b"), contribution("paris", "p"))
		b.setContent("a b")
		b.wants("nothing new", "a b", 0)
		b = contributing(t, contribution("tokyo", "a", "b"))
		b.setContent("a", "hosts.d/b/ssh")
		b.wants("a file went bad in between", "a b", 0)
		b = contributing(t, contribution("tokyo", "a", "b"))
		b.setContent("a")
		b.wants("a file was removed in between", "a", 1)
		b = contributing(t, contribution("tokyo", "a", "b"))
		b.setContent("")
		b.wants("all files were removed in between", "", 1)
		b = contributing(t, contribution("tokyo", "a", "-osaka"))
		b.setContent("a", "revoked.d")
		b.wants("the revocations can't be read any more", "a -osaka", 0)
		b = contributing(t)
		b.setContent("-osaka")
		b.wants("a directory that only revokes", "-osaka", 1)
	})
}

// TestContributeRenamed: a node with a new name reads from the bus what it wrote under the old one. It ignores the
// contributions of others.
func TestContributeRenamed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := contributing(t, contribution("old", "a", "b"), contribution("paris", "p"))
		b.former = map[string]time.Time{"old": dayOne}
		b.setContent("a", "hosts.d/b/ssh")
		b.wants("a file went bad in between", "a b", 1)
		select {
		case <-b.published:
		default:
			t.Error("the old name's configuration could be dropped now, and isn't")
		}
	})
}

// TestContributeRetries: while the bus can't be written, the contributor tries again with growing delay. It writes the newest
// content.
func TestContributeRetries(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := contributing(t)
		b.setContent("a")
		b.wants("the first word", "a", 1)
		b.fail = errors.New("no majority")
		b.setContent("b")
		time.Sleep(10 * time.Minute)
		synctest.Wait()
		b.mu.Lock()
		tries := slices.Clone(b.puts)
		b.mu.Unlock()
		for i := 1; i < len(tries); i++ {
			want := min(firstRetry<<(i-1), lastRetry)
			if got := tries[i].Sub(tries[i-1]); got != want {
				t.Errorf("try %d came after %v, want %v", i, got, want)
			}
		}
		if len(tries) < 20 {
			t.Errorf("%d tries in ten minutes", len(tries))
		}
		b.setContent("c")
		b.mu.Lock()
		b.fail, b.puts = nil, nil
		b.mu.Unlock()
		time.Sleep(firstRetry)
		synctest.Wait()
		b.wants("a new word is tried soon", "c", 1)
	})
}

// TestContributeLost: if the bus loses the contribution, it is written again, at once and each time. If another node writes
// under this node's name, it is written again less and less often.
func TestContributeLost(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := contributing(t)
		b.setContent("a b")
		b.wants("the first word", "a b", 1)
		together := func() {
			all, _ := b.Sources(t.Context())
			b.handleCatalog(events.Merge(all))
			synctest.Wait()
		}
		together()
		newer := definition("a", time.Minute)
		newer.Edited = time.Now()
		b.has["paris"] = events.Contribution{Node: "paris", Checks: []events.Definition{newer}}
		together()
		time.Sleep(time.Hour)
		synctest.Wait()
		b.wants("another node's newer edit is none of our business", "a b", 0)

		for range 5 { // as often as somebody deletes it
			delete(b.has, "tokyo")
			together()
			b.wants("it was taken away", "a b", 1)
			together()
			b.wants("and is there again", "a b", 0)
		}
		delete(b.has, "tokyo")
		b.fail = errors.New("no majority")
		b.handleCatalog(events.Merge([]events.Contribution{b.has["paris"]}))
		time.Sleep(rewriteAfter)
		synctest.Wait()
		b.mu.Lock()
		b.fail, b.puts = nil, nil
		b.mu.Unlock()
		time.Sleep(rewriteAfter)
		synctest.Wait()
		b.wants("it was deleted while the log could not be read", "a b", 1)

		b.has["tokyo"] = contribution("tokyo", "somebody")
		together()
		time.Sleep(rewriteAfter - 1)
		synctest.Wait()
		b.wants("what is wrong may come right by itself", "somebody", 0)
		b.mu.Lock()
		b.has["tokyo"] = contribution("tokyo", "a", "b")
		b.mu.Unlock()
		together()
		time.Sleep(time.Hour)
		synctest.Wait()
		b.wants("and it came", "a b", 0)

		writes := 0
		for range 60 * 60 { // an hour
			b.mu.Lock()
			writes += len(b.puts)
			b.puts = nil
			b.has["tokyo"] = contribution("tokyo", "somebody", "else")
			b.mu.Unlock()
			together()
			time.Sleep(time.Second)
		}
		if writes < 5 || writes > 15 {
			t.Errorf("written %d times in an hour of quarrel", writes)
		}
		for said, left := range map[string][]string{"a b -osaka": {"a", "b"}, "a b -osaka @a": {"a", "b", "-osaka"}} {
			b.setContent(said)
			b.mu.Lock()
			b.has["tokyo"] = contribution("tokyo", left...)
			b.mu.Unlock()
			for range 2 * maxRewriteAfter / time.Second {
				together()
				time.Sleep(time.Second)
			}
			b.mu.Lock()
			b.puts = nil
			b.mu.Unlock()
			b.wants("at last, and what was lost alone: a revocation, an address", said, 0)
		}
	})
}

// TestProblemsOnce: each problem is logged when it is new, and when it is gone.
func TestProblemsOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := contributing(t)
		b.setContent("a", "hosts.d/b/ssh")
		b.setContent("a c", "hosts.d/b/ssh", "nodes.txt")
		b.setContent("a c", "nodes.txt")
		b.setContent("a c", "hosts.d/b/ssh", "nodes.txt")
		for want, times := range map[string]int{
			`"/etc/dmonitor/hosts.d/b/ssh: bad"`:           2,
			`"/etc/dmonitor/nodes.txt: bad"`:               1,
			`"resolved: /etc/dmonitor/hosts.d/b/ssh: bad"`: 1,
			`resolved: /etc/dmonitor/nodes.txt`:            0,
		} {
			if got := b.log.Count(want); got != times {
				t.Errorf("%s was logged %d times, want %d, in:\n%s", want, got, times, b.log)
			}
		}
	})
}

// TestContributeLogsSeldom: during an election no warning is logged that the bus can't be written. After that, there is one
// now and then.
func TestContributeLogsSeldom(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := contributing(t)
		fail := func(err error) {
			b.mu.Lock()
			defer b.mu.Unlock()
			b.fail = err
		}
		warned := func() int {
			synctest.Wait()
			return b.log.Count(`"level":"warn","error":"no majority"`)
		}
		fail(errors.New("no majority"))
		b.setContent("a")
		time.Sleep(7 * time.Second)
		if n := warned(); n != 0 {
			t.Errorf("warned %d times of an election", n)
		}
		time.Sleep(time.Hour)
		if n := warned(); n < 5 || n > 7 {
			t.Errorf("warned %d times in an hour, want some 6", n)
		}
		fail(nil)
		time.Sleep(lastRetry)
		b.wants("when the bus is back", "a", 1)
		before := warned()
		fail(errors.New("no majority"))
		b.setContent("a b")
		time.Sleep(20 * time.Second)
		if n := warned() - before; n != 1 {
			t.Errorf("warned %d times of the next time, want 1", n)
		}
	})
}
