package statuspage

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Withdraw removes every file of a page, and no other.
func TestWithdrawLeavesOtherFiles(t *testing.T) {
	t.Parallel()
	dir, theirs := t.TempDir(), []string{"api/v1.json", "badge/award.svg", "robots.txt"}
	files := map[string][]byte{}
	for name, f := range serving(t).site("shop").files {
		files[name] = f.plain
	}
	files["api/v2/summary.json"] = []byte("{}") // The page of this test is unread.
	for _, name := range theirs {
		if err := replace(filepath.Join(dir, name), []byte("<svg/>")); err != nil {
			t.Fatal(err)
		}
	}
	if err := Export(dir, files); err != nil {
		t.Fatal(err)
	}
	if !IsExport(dir, "shop") || IsExport(dir, "other") {
		t.Fatal("the export is not known by the name of its page")
	}
	if err := Withdraw(dir); err != nil {
		t.Fatal(err)
	}
	var left []string
	err := fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, err error) error {
		left = append(left, name)
		return err
	})
	if want := []string{".", "api", theirs[0], "badge", theirs[1], theirs[2]}; err != nil || !slices.Equal(left, want) {
		t.Errorf("left %v, want %v: %v", left, want, err)
	}
}

// A page is gone only if nothing else explains why the configuration lacks it.
func TestStanding(t *testing.T) {
	t.Parallel()
	c := events.Catalog{Pages: []events.StatusPage{{Name: "shop"}, {Name: "staff", Login: true}}}
	reporting := func(code problem.Code, subject string) Known {
		return Known{Catalog: c, Problems: []events.Problem{problem.New(code, events.Problem{Subject: subject})}}
	}
	for name, test := range map[string]struct {
		known Known
		page  string
		want  Standing
	}{
		"public":                         {Known{Catalog: c}, "shop", Public},
		"private, whatever else is lost": {Known{Catalog: c, Incomplete: true}, "staff", Private},
		"removed":                        {Known{Catalog: c}, "old", Gone},
		"a source can't be read":         {Known{Catalog: c, Incomplete: true}, "old", InDoubt},
		"nothing is published":           {Known{}, "old", InDoubt},
		"a folder isn't published":       {reporting(problem.ConfigUnpublished, "/etc"), "old", InDoubt},
		"a mistake in its file":          {reporting(problem.FileInvalid, "/etc/status.d/old/page:2"), "old", InDoubt},
		"status.d can't be read":         {reporting(problem.FileInvalid, "/etc/status.d"), "old", InDoubt},
		"a mistake in another page":      {reporting(problem.FileInvalid, "/etc/status.d/older/page:2"), "old", Gone},
	} {
		if got := test.known.Standing(test.page); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
