package imports

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/history"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var update = flag.Bool("update", false, "write the results into testdata")

// Each file in testdata has inputs of one tool, and what becomes of them: notes and files. Its comment says the rules that it shows. The
// result must be a valid configuration folder.
func TestGolden(t *testing.T) {
	t.Parallel()
	names, err := filepath.Glob("testdata/*.txtar")
	if err != nil || len(names) < 6 {
		t.Fatalf("%d scripts, %v", len(names), err)
	}
	for _, name := range names {
		t.Run(strings.TrimSuffix(filepath.Base(name), ".txtar"), func(t *testing.T) {
			t.Parallel()
			data, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			archive := txtar.Parse(data)
			inputs := archive.Files[:0:0]
			for _, f := range archive.Files {
				if strings.HasPrefix(f.Name, "in/") {
					inputs = append(inputs, f)
				}
			}
			r, err := convert(t, inputs)
			got := &txtar.Archive{Comment: archive.Comment, Files: append(inputs, txtar.File{Name: "notes", Data: notes(r, err)})}
			for _, f := range r.Files {
				got.Files = append(got.Files, txtar.File{Name: fmt.Sprintf("out/%s %04o", f.Path, f.Mode), Data: f.Data})
			}
			if *update {
				if err := os.WriteFile(name, txtar.Format(got), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			if diff := cmp.Diff(string(txtar.Format(archive)), string(txtar.Format(got))); diff != "" && !*update {
				t.Errorf("other than in the file (-update writes it):\n%s", diff)
			}
			mustBeValid(t, r.Files)
			mustHideSecrets(t, r)
		})
	}
}

// convert converts the first input. Its folder is the tool's name.
func convert(t *testing.T, inputs []txtar.File) (Result, error) {
	t.Helper()
	tool, name, _ := strings.Cut(strings.TrimPrefix(inputs[0].Name, "in/"), "/")
	o := Options{Zone: "Europe/Berlin"}
	dir := t.TempDir()
	for _, f := range inputs[1:] {
		switch base := filepath.Base(f.Name); base {
		case "resource.cfg":
			o.Macros = NagiosMacros(f.Data)
		case "blackbox.yml":
			o.More = append(o.More, Source{base, f.Data})
		case "node":
			o.Node = strings.TrimSpace(string(f.Data))
		default:
			rest := strings.TrimPrefix(f.Name, "in/"+tool+"/")
			if err := os.MkdirAll(filepath.Join(dir, filepath.Dir(rest)), 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(dir, rest), f.Data, 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
	data := inputs[0].Data
	switch tool {
	case "nagios":
		return Nagios(o, name, data)
	case "icinga":
		return Icinga(o, name, data)
	case "gatus":
		return Gatus(o, name, data)
	case "healthchecks":
		return Healthchecks(o, name, data)
	case "kuma":
		return KumaBackup(o, name, data)
	case "uptimerobot":
		return UptimeRobot(o, name, data)
	case "upptime":
		o.Macros = map[string]string{"SHOP_KEY": "hunter2", "TENANT": "geheim", "HEADER": "X-Door: abc.def", "PAGE": "a/b", "PRIVATE_SITE": "https://intern.example.com/s3cret"}
		return Upptime(o, name, data)
	case "prometheus":
		return Prometheus(o, name, data, os.DirFS(dir))
	}
	t.Fatalf("no tool %q", tool)
	return Result{}, nil
}

func notes(r Result, err error) []byte {
	var b bytes.Buffer
	if err != nil {
		fmt.Fprintf(&b, "error: %v\n", err)
		return b.Bytes()
	}
	fmt.Fprintf(&b, "%d of %d converted: %d checks on %d hosts, %d recipients\n", r.Converted, r.Total, r.Checks, r.Hosts, r.Recipients)
	for _, list := range []struct {
		title string
		notes []Note
	}{{"todo", r.Todo}, {"look", r.Look}, {"off", r.Off}} {
		for _, n := range list.notes {
			fmt.Fprintf(&b, "%s %s %s: %s\n", list.title, n.Where, n.Name, n.Text)
		}
	}
	for _, p := range r.Programs {
		fmt.Fprintf(&b, "program %s %d %s\n", p.Name, p.Checks, p.Path)
	}
	for _, s := range r.Louder {
		fmt.Fprintf(&b, "louder %s\n", s)
	}
	for _, s := range r.Rest {
		fmt.Fprintf(&b, "rest %s\n", s)
	}
	return b.Bytes()
}

// planted are the passwords and tokens in testdata.
var planted = []string{"geheim", "hunter2", "s3cret", "AAF0abc", "abc.def", "webhooks/123/abc"}

// mustHideSecrets checks that they are neither in notes nor in files that everybody may read.
func mustHideSecrets(t *testing.T, r Result) {
	t.Helper()
	public := notes(r, nil)
	for _, f := range r.Files {
		if f.Mode&0o007 != 0 {
			public = append(public, f.Data...)
		}
	}
	for _, s := range planted {
		if bytes.Contains(public, []byte(s)) {
			t.Errorf("everybody can read the secret %q", s)
		}
	}
}

// mustBeValid writes the files and reads them as dmonitor does.
func mustBeValid(t *testing.T, files []File) confdir.Snapshot {
	t.Helper()
	dir := t.TempDir()
	for _, f := range files {
		name := filepath.Join(dir, filepath.FromSlash(f.Path))
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, f.Data, f.Mode); err != nil {
			t.Fatal(err)
		}
	}
	s, problems := confdir.Read(os.DirFS(dir), confdir.Defaults{Interval: defaultInterval, Timeout: defaultTimeout, Agree: 2, Remind: events.MaxRemind})
	for _, p := range append(problems, s.Circles()...) {
		t.Errorf("not valid: %v", p)
	}
	return s
}

// With groups, every host has exactly the checks that it has without them, and compare finds their old names.
func TestGroupsChangeNoCheck(t *testing.T) {
	t.Parallel()
	data, err := os.ReadFile("testdata/nagios-groups.txtar")
	if err != nil {
		t.Fatal(err)
	}
	in := txtar.Parse(data).Files[0].Data
	read := func(text []byte) (checks map[events.Check]events.Definition, names history.Names, grouped int) {
		r, err := Nagios(Options{}, "objects.cache", text)
		if err != nil {
			t.Fatal(err)
		}
		files := fstest.MapFS{}
		for _, f := range r.Files {
			files[f.Path] = &fstest.MapFile{Data: f.Data, Mode: f.Mode}
		}
		if names, err = OldNames(files, "nagios"); err != nil {
			t.Fatal(err)
		}
		for _, all := range names {
			slices.SortFunc(all, events.Check.Compare)
		}
		checks = mustBeValid(t, r.Files).Catalog("fra").Checks
		for c, d := range checks {
			if d.Group != "" {
				grouped++
			}
			d.Edited, d.Group = time.Time{}, ""
			checks[c] = d
		}
		return checks, names, grouped
	}
	with, names, grouped := read(in)
	without, want, none := read(regexp.MustCompile(`(?s)define hostgroup \{.*?\}`).ReplaceAll(in, nil))
	if grouped < 10 || none > 0 {
		t.Errorf("%d checks are from groups, and %d without any group", grouped, none)
	}
	if diff := cmp.Diff(without, with); diff != "" {
		t.Errorf("checks: -without groups +with groups:\n%s", diff)
	}
	if diff := cmp.Diff(want, names); diff != "" {
		t.Errorf("old names: -without groups +with groups:\n%s", diff)
	}
}
