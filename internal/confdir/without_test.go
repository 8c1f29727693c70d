package confdir

import (
	"fmt"
	"testing"
	"testing/fstest"
)

// The file of a check that has to wait keeps its previous content, or stays out. So does the test of a group.
func TestWithoutChecks(t *testing.T) {
	t.Parallel()
	read := func(files ...string) Snapshot {
		dir := fstest.MapFS{"groups.d/web/hosts": {Data: []byte("a.test\nb.test\n")}}
		for i := 0; i < len(files); i += 2 {
			dir[files[i]] = &fstest.MapFile{Data: []byte("agree: " + files[i+1])}
		}
		s, problems := Read(dir, Defaults{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		return s
	}
	old := read("hosts.d/a.test/ssh", "1", "groups.d/web/http", "1")
	fresh := read("hosts.d/a.test/ssh", "2", "hosts.d/a.test/new", "2", "groups.d/web/http", "2", "groups.d/web/ping", "2", "hosts.d/b.test/http", "3")
	problems := Problems{{File: "hosts.d/a.test/ssh"}, {File: "hosts.d/a.test/new"}, {File: "groups.d/web/http"}, {File: "groups.d/web/ping"}}
	got := ""
	for _, d := range Keep(old, fresh.Without(problems), problems).Checks {
		got += fmt.Sprintf("%s/%s=%d ", d.Host, d.Test, d.Agree)
	}
	if want := "a.test/http=1 a.test/ssh=1 b.test/http=3 "; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if len(fresh.Groups[0].Tests) != 2 || fresh.Checks[0].Agree != 2 {
		t.Errorf("the snapshot was changed: %+v", fresh)
	}
}
