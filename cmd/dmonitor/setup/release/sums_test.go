package release

import (
	"path/filepath"
	"strings"
	"testing"
)

// FuzzSums: each package is in the text with its sum, once, and its name can't lead out of a folder.
func FuzzSums(f *testing.F) {
	line := func(name string) string { return strings.Repeat("a", 64) + "  " + name + "\n" }
	f.Add(line(deb) + line("helm/index.yaml"))
	f.Add(line(deb) + line(deb))
	f.Add(line("../" + deb))
	f.Add(line("dmonitor_1/../../x_amd64.deb"))
	f.Fuzz(func(t *testing.T, sums string) {
		all, err := packagesIn(sums)
		if (err == nil) != (len(all) > 0) {
			t.Fatalf("got %v and %v, want either packages or an error", all, err)
		}
		seen := map[string]bool{}
		for _, p := range all {
			isListed := strings.Contains(sums, p.sum+"  "+p.name) || strings.Contains(sums, p.sum+" *"+p.name)
			if !isListed || seen[p.name] || filepath.Base(p.name) != p.name {
				t.Errorf("got %v", p)
			}
			seen[p.name] = true
		}
	})
}
