package backup

import (
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAdvice(t *testing.T) {
	t.Parallel()
	c := Contents{Sources: []Source{
		{Name: "git", Kind: events.SourceApplied, Version: 7, Keys: []string{"old"}},
		{Name: "tokyo", Kind: events.SourceNode, Keys: []string{"old"}, Stored: []files.File{{Path: "plugins/check_x", Omitted: files.Program}}},
	}}
	const apply, plugin = "apply the source git again: the backup has version 7", "files of tokyo, which no backup has: plugins/check_x"
	for _, one := range []struct {
		rule string
		have []string
		want []string // a part of each line
	}{
		{"the key is the same", []string{"old"}, []string{apply, plugin}},
		{"a new key waits in the second line", []string{"old", "new"}, []string{apply, plugin}},
		{"the old one does", []string{"new", "old"}, []string{"keep the older key", apply, plugin}},
		{"it was removed", []string{"new"}, []string{"key old for the secrets and files of git, tokyo, and cluster.key has only new", "don't work until then", plugin}},
		{"there is no key yet", nil, []string{"put back cluster.key on every node: the backup needs the cluster key old", apply, plugin}},
	} {
		got := slices.Concat(c.KeyAdvice(one.have), c.ApplyAdvice(one.have), c.FileAdvice())
		if !slices.EqualFunc(got, one.want, strings.Contains) {
			t.Errorf("%s: %q", one.rule, got)
		}
	}
}

func TestOnlyAClusterWithAKeyMustRevokeAgain(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		rule         string
		needed, have []string
		lines        int
	}{
		{"there never was a key", nil, nil, 0},
		{"the key isn't back yet", []string{"key"}, nil, 1},
		{"the key has encrypted nothing", nil, []string{"key"}, 1},
	} {
		if got := (Contents{Sources: []Source{{Keys: c.needed}}}).RevokeAdvice(c.have); len(got) != c.lines {
			t.Errorf("%s: %q", c.rule, got)
		}
	}
}

// What only a variable may have said is named, if something needs it.
func TestSettingsAdvice(t *testing.T) {
	t.Parallel()
	job := map[events.Check]events.Definition{{Host: "db", Test: "backup"}: {Run: events.Run{Plugin: events.BeatPlugin}}}
	for _, c := range []struct {
		catalog events.Catalog
		want    []string
	}{
		{events.Catalog{}, []string{"smtp_url", "/etc/default"}},
		{events.Catalog{Checks: job, Cluster: &events.Cluster{SMTPURL: "smtp://m"}}, []string{"public_listen", "/etc/default"}},
		{events.Catalog{Checks: job, Cluster: &events.Cluster{SMTPURL: "smtp://m", HTTPS: &events.HTTPS{}}}, []string{"/etc/default"}},
	} {
		if got := (Contents{Catalog: c.catalog}).SettingsAdvice(); !slices.EqualFunc(got, c.want, strings.Contains) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
