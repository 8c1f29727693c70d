package imports

import "testing"

// A host whose name the configuration folder ignores gets another one, and keeps its address.
func TestIgnoredHostName(t *testing.T) {
	t.Parallel()
	r, err := Gatus(Options{}, "gatus.yaml", []byte("endpoints:\n  - name: a\n    url: icmp://mirror.dpkg-repo.test\n    conditions: [\"[CONNECTED] == true\"]\n"))
	if err != nil {
		t.Fatal(err)
	}
	if s := mustBeValid(t, r.Files); len(s.Checks) != 1 || len(s.Hosts) != 1 || s.Hosts[0].Address != "mirror.dpkg-repo.test" {
		t.Errorf("%+v, %+v", s.Checks, s.Hosts)
	}
}
