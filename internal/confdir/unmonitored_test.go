package confdir

import (
	"testing"
	"testing/fstest"
)

func TestUnmonitored(t *testing.T) {
	t.Parallel()
	const bad = "intervall: 5s"
	for _, c := range []struct{ file, text, want string }{
		{"hosts.d/a/https", bad, "a/https"},
		{"hosts.d/a/Home page", "", "a/home-page"},
		{"hosts.d/a/_host", bad, "a/ssh"},
		{"hosts.d/a/_maintenance", bad, ""},
		{"hosts.d/my nas/ping", "", "my-nas/ping"},
		{"hosts.d/b.example.com", "", "b.example.com/all"},
		{"groups.d/web/https", bad, "w1/https"},
		{"groups.d/web/hosts", "w1:80", "web/ping"},
		{"alert.d/ann@example.com", bad, ""},
	} {
		folder := fstest.MapFS{"hosts.d/a/ssh": {}, "groups.d/web/hosts": {Data: []byte("w2\nw1")}, "groups.d/web/ping": {}}
		old, _ := Read(folder, Defaults{})
		folder[c.file] = &fstest.MapFile{Data: []byte(c.text)}
		s, problems := Read(folder, Defaults{})
		if len(problems) == 0 {
			t.Fatalf("%s has no mistake", c.file)
		}
		if got := Unmonitored(folder, problems[0], s.Catalog("fra")); got != c.want {
			t.Errorf("%s: %q; want %q", c.file, got, c.want)
		}
		if got := Unmonitored(folder, problems[0], Keep(old, s, problems).Catalog("fra")); got == "a/ssh" || got == "web/ping" {
			t.Errorf("%s: %s runs with the previous content", c.file, got)
		}
	}
}
