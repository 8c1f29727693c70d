package confdir

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun"
)

// Whatever changes in the folder, the cache returns what a complete reading does. Without a change it reads nothing.
func TestCacheIsLikeRead(t *testing.T) {
	testrun.Long(t, "computes for long")
	t.Parallel()
	for seed := range uint64(20) {
		random := rand.New(rand.NewPCG(seed, 1))
		dir := t.TempDir()
		files := []string{"nodes.txt", "alert.d/ops@x", "alert.d/slack/ops", "oncall.d/ops", "revoked.d/reader-x", "groups.d/web/hosts", "groups.d/web/ssh", "groups.d/web/_host"}
		for host := range 6 {
			for _, test := range []string{"ssh", "http", "_host", "_maintenance"} {
				files = append(files, fmt.Sprintf("hosts.d/%s%d/%s", []string{"h", "H", "x y"}[host%3], host/3, test)) // h0 and H0 are one host
			}
		}
		texts := []string{"", "", "interval: 2m\n", "interval: 30m\n", "interval: wrong\n", "off: true\n", "note: x\n", "h1\nh3\nother\n", "weekly from 2026-11-02 09:00   a@x, b@x\n"}
		c := cache{dir: dir}
		var last *scan
		for step := range 60 {
			touched := map[string]bool{}
			for range 1 + random.IntN(3) {
				file := files[random.IntN(len(files))]
				name := filepath.Join(dir, file)
				if host, ok := hostOf(file); ok {
					touched[host] = true
				}
				switch random.IntN(6) {
				case 0:
					_ = os.Remove(name)
				case 1:
					_ = os.RemoveAll(filepath.Dir(name))
					if filepath.Dir(name) == dir {
						last = nil // The kernel reports that hosts.d is gone.
					}
					_ = os.MkdirAll(dir, 0o755)
				case 2:
					_ = os.Chmod(name, 0o640)
				default:
					write(t, name, texts[random.IntN(len(texts))])
					old := time.Now().Add(-time.Duration(random.IntN(100)) * time.Hour)
					_ = os.Chtimes(name, old, old)
				}
			}
			now := laterScan(dir, time.Minute) // Otherwise it would read everything.
			if step%2 == 1 && last != nil && len(last.hosts) > 0 {
				some := &scan{dir: dir, now: now.now, hosts: maps.Clone(last.hosts), dirs: map[string]dirID{}, only: touched}
				some.keepHosts(last)
				some.rest = some.stamp(dir, 0)
				if !maps.Equal(some.hosts, now.hosts) || !maps.Equal(some.dirs, now.dirs) || some.rest != now.rest || some.groups != now.groups {
					t.Fatalf("seed %d, step %d: a scan of %v found\n%+v\nwant\n%+v", seed, step, touched, some, now)
				}
				now = some
			}
			last = now
			snapshot, problems, _ := c.read(now)
			want, wantProblems := Read(os.DirFS(dir), Defaults{})
			if !sameSnapshot(snapshot, want) || len(problems)+len(wantProblems) > 0 && !reflect.DeepEqual(problems, wantProblems) {
				t.Fatalf("seed %d, step %d:\n%+v\n%v\nwant\n%+v\n%v", seed, step, snapshot, problems, want, wantProblems)
			}
		}
	}
}

// laterScan scans the folder as if that happened later. A change of a moment ago counts as one at each scan.
func laterScan(dir string, after time.Duration) *scan {
	s := &scan{dir: dir, now: time.Now().Add(after), hosts: map[string]uint64{}, dirs: map[string]dirID{}}
	s.rest = s.stamp(dir, 0)
	return s
}

// A scan differs after any change of a file. Without one it is the same, as soon as the file's last change is some seconds old.
func TestScan(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, host := range []string{"a", "b", "c"} {
		write(t, filepath.Join(dir, "hosts.d", host, "ssh"), "")
	}
	later := func(after time.Duration) *scan { return laterScan(dir, after) }
	if changed := later(time.Second).changedHosts(later(time.Second + 1)); len(changed) != 3 {
		t.Errorf("just written, but %v may have changed again", changed)
	}
	before := later(time.Hour)
	if after := later(2 * time.Hour); len(after.changedHosts(before)) > 0 || after.rest != before.rest || after.groups != before.groups {
		t.Errorf("without a change: %v", after.changedHosts(before))
	}
	info, err := os.Stat(filepath.Join(dir, "hosts.d/b/ssh"))
	if err != nil {
		t.Fatal(err)
	}
	write(t, filepath.Join(dir, "hosts.d/b/ssh.new~"), "x")
	if err := os.Rename(filepath.Join(dir, "hosts.d/b/ssh.new~"), filepath.Join(dir, "hosts.d/b/ssh")); err != nil {
		t.Fatal(err)
	}
	if err := os.Chtimes(filepath.Join(dir, "hosts.d/b/ssh"), info.ModTime(), info.ModTime()); err != nil {
		t.Fatal(err)
	}
	if changed := later(time.Hour).changedHosts(before); !reflect.DeepEqual(changed, map[string]bool{"b": true}) {
		t.Errorf("after an edit with an old date: %v", changed)
	}
	before = later(time.Hour)
	write(t, filepath.Join(dir, "alert.d/slack/ops"), "")
	if after := later(time.Hour); after.rest == before.rest || len(after.changedHosts(before)) > 0 {
		t.Error("a new recipient isn't seen")
	}
}
