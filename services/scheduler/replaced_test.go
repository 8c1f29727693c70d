package scheduler

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// watching returns a contributor with an identity that follows a real folder with these files. A path that ends in a slash is a folder.
func watching(t *testing.T, id source.Identity, has events.Contribution, files ...string) *bench {
	t.Helper()
	b := contributing(t, has)
	b.dir, b.identity = t.TempDir(), id
	b.touch(files...)
	ctx, stop := context.WithCancel(t.Context())
	t.Cleanup(stop)
	go confdir.Watch(ctx, b.dir, confdir.Defaults{}, confdir.WatchOptions{Replaced: b.noteLoss}, b.read)
	return b
}

func (b *bench) touch(files ...string) {
	b.t.Helper()
	for _, file := range files {
		dir, name := filepath.Split(file)
		err := os.MkdirAll(filepath.Join(b.dir, dir), 0o755)
		if err == nil && name != "" {
			err = os.WriteFile(filepath.Join(b.dir, file), nil, 0o644)
		}
		if err != nil {
			b.t.Fatal(err)
		}
	}
}

// awaitSources waits until the shelf has these sources with these hosts, such as "tokyo: c, tokyo.old: a b".
func (b *bench) awaitSources(want string) {
	b.t.Helper()
	testkit.Eventually(b.t, "the sources are "+want, func() bool {
		all, _ := b.Sources(b.t.Context())
		var got []string
		for _, c := range all {
			line := c.Name() + ":"
			for _, d := range c.Checks {
				line += " " + d.Host
			}
			got = append(got, line)
		}
		slices.SortFunc(got, func(a, b string) int {
			return strings.Compare(strings.Replace(a, ":", " ", 1), strings.Replace(b, ":", " ", 1))
		})
		return strings.Join(got, ", ") == want
	})
}

// A node starts while the disk with its hosts.d isn't mounted. What the bus has from before stays in force, and the problem is reported
// until the files are back.
func TestStartWithAnEmptyHostsFolder(t *testing.T) {
	t.Parallel()
	b := watching(t, source.Identity{}, contribution("tokyo", "a", "b", "-ann"), "hosts.d/", "revoked.d/prober.ann")
	testkit.Eventually(t, "the empty folder is reported", func() bool { return strings.Contains(b.reports.String(), "is empty, and had 2 hosts") })
	b.awaitSources("tokyo: a b")
	testkit.Eventually(t, "the stored files keep the hosts", func() bool {
		p := b.files.permitted()
		return p != nil && slices.Equal(p.vanished, []string{confdir.HostsDir})
	})
	b.touch("hosts.d/a/ssh", "hosts.d/c/ssh")
	testkit.Eventually(t, "the report is withdrawn", func() bool { return b.reports.String() == "" })
	b.awaitSources("tokyo: a c")
}

// What the bus has under a node's name leaves only if it is from the node's own folder, and somebody has removed it there.
func TestStartWithAnotherFolder(t *testing.T) {
	t.Parallel()
	mine := source.Identity{Folder: "mine", Latest: dayOne}
	for name, c := range map[string]struct {
		id          source.Identity
		publishedBy string
		files, want string
	}{
		"the node was replaced":                  {mine, "other", "hosts.d/ alert.d/", "tokyo:, tokyo.old: a b"},
		"it was replaced and has some files":     {mine, "other", "hosts.d/a/ssh", "tokyo: a, tokyo.old: a b"},
		"it was replaced and has all files":      {mine, "other", "hosts.d/a/ssh hosts.d/b/ssh hosts.d/c/ssh", "tokyo: a b c"},
		"a file was removed while it was down":   {mine, "mine", "hosts.d/a/ssh", "tokyo: a"},
		"it was set back to a snapshot":          {source.Identity{Folder: "mine", Latest: dayOne.Add(-time.Hour)}, "mine", "hosts.d/a/ssh", "tokyo: a, tokyo.old: a b"},
		"its folder is empty":                    {mine, "mine", "", "tokyo:, tokyo.old: a b"},
		"its folder is as the package leaves it": {mine, "mine", "hosts.d/ alert.d/ nodes.txt", "tokyo:, tokyo.old: a b"},
		"its folder was emptied on purpose":      {mine, "mine", ".empty", "tokyo:"},
		"an older release ran on it":             {source.Identity{Folder: "mine", Upgraded: true}, "", "hosts.d/a/ssh", "tokyo: a"},
		"an older release ran on the old one":    {mine, "", "hosts.d/a/ssh", "tokyo: a, tokyo.old: a b"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			has := contribution("tokyo", "a", "b")
			has.Source.Folder, has.Time = c.publishedBy, dayOne
			watching(t, c.id, has, strings.Fields(c.files)...).awaitSources(c.want)
		})
	}
}

// The folder goes while the node runs. The next check that somebody adds must not take the place of the others.
func TestFolderIsLost(t *testing.T) {
	t.Parallel()
	b := watching(t, source.Identity{}, contribution("tokyo", "a"), "hosts.d/a/ssh", "hosts.d/b/ssh")
	b.awaitSources("tokyo: a b")
	if err := os.Rename(b.dir, filepath.Join(t.TempDir(), "away")); err != nil {
		t.Fatal(err)
	}
	b.awaitSources("tokyo:, tokyo.old: a b")
	b.touch("hosts.d/c/ssh")
	b.awaitSources("tokyo: c, tokyo.old: a b")
}

// apply puts an applied source with these hosts on the shelf, as the merged configuration then shows.
func (b *bench) apply(hosts ...string) {
	b.t.Helper()
	git := contribution("git", hosts...)
	git.Source.Kind = events.SourceApplied
	for i := range git.Checks {
		git.Checks[i].Edited = time.Unix(0, 0) // older than the node's files, as Nix dates them
	}
	if err := b.PutContribution(b.t.Context(), git); err != nil {
		b.t.Fatal(err)
	}
	all, _ := b.Sources(b.t.Context())
	b.handleCatalog(events.Merge(all))
}

// emptyHosts removes all hosts faster than the watch reads.
func (b *bench) emptyHosts() {
	b.t.Helper()
	if err := os.Rename(filepath.Join(b.dir, confdir.HostsDir), filepath.Join(b.t.TempDir(), "away")); err != nil {
		b.t.Fatal(err)
	}
	b.touch("hosts.d/")
}

// Whether the files of an emptied folder stay in force depends on the other sources. The tender trims an old source later.
func TestEmptiedFolder(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ besides, inGit, want string }{
		"git has all files":                       {"", "a b", "git: a b, tokyo:"},
		"git has all files, and others are left":  {"revoked.d/prober.ann", "a b", "git: a b, tokyo:"},
		"git has some files":                      {"", "a", "git: a, tokyo:, tokyo.old: a b"},
		"git has some files, and others are left": {"revoked.d/prober.ann", "a", "git: a, tokyo:, tokyo.old: a b"},
		"git has none of them":                    {"", "c", "git: c, tokyo:, tokyo.old: a b"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := watching(t, source.Identity{}, contribution("tokyo", "a"), strings.Fields("hosts.d/a/ssh hosts.d/b/ssh "+c.besides)...)
			b.awaitSources("tokyo: a b")
			b.apply(strings.Fields(c.inGit)...)
			b.emptyHosts()
			b.awaitSources(c.want)
			all, _ := b.Sources(t.Context())
			for host := range strings.FieldsSeq(c.inGit) {
				if from := events.Merge(all).Checks[events.Check{Host: host, Test: "ssh"}].From; from != "git" {
					t.Errorf("%s is from %s", host, from)
				}
			}
		})
	}
}

func TestFolderIsEmptiedBeforeTheApply(t *testing.T) {
	t.Parallel()
	b := watching(t, source.Identity{}, contribution("tokyo", "a"), "hosts.d/a/ssh", "hosts.d/b/ssh", "revoked.d/prober.ann")
	b.awaitSources("tokyo: a b")
	b.emptyHosts()
	testkit.Eventually(t, "the empty folder is reported", func() bool { return strings.Contains(b.reports.String(), "is empty, and had 2 hosts") })
	b.awaitSources("tokyo: a b")
	b.apply("a", "b")
	b.awaitSources("git: a b, tokyo:")
	testkit.Eventually(t, "the report is withdrawn", func() bool { return b.reports.String() == "" })
}

// A slow rm -rf empties hosts.d before it removes the folders. The readings are handed over here, so that none lies in between.
func TestFolderIsLostAfterItsHostsHaveVanished(t *testing.T) {
	t.Parallel()
	b := contributing(t, contribution("tokyo", "a"))
	b.dir = t.TempDir()
	b.touch("hosts.d/a/ssh", "hosts.d/b/ssh", "alert.d/ann@example.com", "nodes.txt")
	b.readFolder()
	b.awaitSources("tokyo: a b")
	b.emptyHosts()
	b.readFolder()
	testkit.Eventually(t, "the empty folder is reported", func() bool { return strings.Contains(b.reports.String(), "is empty, and had 2 hosts") })
	for _, dir := range []string{confdir.HostsDir, confdir.AlertDir} {
		if err := os.RemoveAll(filepath.Join(b.dir, dir)); err != nil {
			t.Fatal(err)
		}
	}
	b.readFolder()
	b.awaitSources("tokyo:, tokyo.old: a b")
}

// While the node is stopped, somebody empties hosts.d, removes bob, and breaks the file of carol. Git has one of the hosts.
func TestOnlyTheEmptiedFolderIsSetAside(t *testing.T) {
	t.Parallel()
	had := contribution("tokyo", "a", "b")
	for _, name := range []string{"ann", "bob", "carol"} {
		had.Recipients = append(had.Recipients, events.Recipient{Address: name + "@example.com", Edited: time.Unix(1, 0)})
	}
	b := contributing(t, had)
	b.dir = t.TempDir()
	b.apply("a")
	b.touch("hosts.d/", "alert.d/ann@example.com")
	if err := os.WriteFile(filepath.Join(b.dir, "alert.d/carol@example.com"), []byte("nonsense: ["), 0o644); err != nil {
		t.Fatal(err)
	}
	b.readFolder()
	b.awaitSources("git: a, tokyo:, tokyo.old: a b")
	all, _ := b.Sources(t.Context())
	if got := events.Merge(all).Everybody(); !slices.Equal(got, []string{"ann@example.com", "carol@example.com"}) {
		t.Errorf("the recipients are %q", got)
	}
}

// readFolder hands the folder's content to a contributor that has no watch.
func (b *bench) readFolder() { b.read(confdir.Read(os.DirFS(b.dir), confdir.Defaults{})) }
