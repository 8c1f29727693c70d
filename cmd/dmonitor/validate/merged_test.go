package validate

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/dmonitor/dmonitor/internal/confdir"
)

// A recipient is missing unless its file has a mistake, or another source has it. The words of the problem don't count.
func TestStillMissing(t *testing.T) {
	t.Parallel()
	file := func(text string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(text), Mode: 0o600} }
	own := fstest.MapFS{
		"hosts.d/a/ssh":        file("recipients: [slack/Ops, slack/lost, slack/broken, rota/ops, rota/lost, person/ann, person/broken, person/idle]"),
		"alert.d/slack/broken": file("what: ever"),
		"people.d/broken":      file("what: ever"),
		"people.d/idle":        file("role: operator"),
	}
	other, problems := confdir.Read(fstest.MapFS{
		"hosts.d/b/ssh":     file(""),
		"alert.d/slack/ops": file("url: https://example.com/x"),
		"oncall.d/ops":      file("daily 09:00 for 1h ann@example.com"),
		"people.d/ann":      file("role: operator\nnotify: [ann@example.com]"),
	}, confdir.Defaults{})
	if len(problems) > 0 {
		t.Fatal(problems.Err())
	}
	read, _ := confdir.Read(own, confdir.Defaults{})
	missing := confdir.MissingRecipients(own, read)
	for i := range missing {
		missing[i].Message = "nonsense"
	}
	merged := mergedFolder{next: other.Catalog("fra")}
	var got []string
	for _, p := range merged.stillMissing(missing) {
		got = append(got, p.Needs)
	}
	slices.Sort(got)
	if want := []string{"alert.d/slack/lost", "oncall.d/lost", "people.d/idle"}; !slices.Equal(got, want) {
		t.Errorf("missing: %v, want %v", got, want)
	}
}
