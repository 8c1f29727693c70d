package apply

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
)

func writeAll(t *testing.T, dir string, f texts) {
	t.Helper()
	for name, text := range f {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
}

func TestACheckoutIsTheSameInEveryForm(t *testing.T) {
	t.Parallel()
	dir, want := t.TempDir(), team.with(texts{"hosts.d/" + strings.Repeat("long.", 40) + "com/ssh": ""})
	writeAll(t, dir, want.with(texts{"README.md": "x", "ci/deploy.sh": "#!/bin/sh", "hosts.d/db1/ssh~": "x", "hosts.d/.old/db0/ssh": ""}))
	check := func(form string, f Folder, err error, ignored ...string) {
		t.Helper()
		ignored = append(ignored, "README.md", "ci", "hosts.d/.old", "hosts.d/db1/ssh~")
		if err != nil || len(f.Problems) > 0 || !maps.Equal(textsOf(f.files), want) || !slices.Equal(f.Ignored, ignored) {
			t.Errorf("%s: %v, %v, files %v, ignored %q", form, err, f.Problems, textsOf(f.files), f.Ignored)
		}
	}
	run := func(script string) []byte {
		t.Helper()
		cmd := exec.CommandContext(t.Context(), "sh", "-ec", script)
		cmd.Dir, cmd.Env = dir, []string{"PATH=" + os.Getenv("PATH"), "GIT_CONFIG_NOSYSTEM=1", "COPYFILE_DISABLE=1"} // A Mac's tar adds files.
		out, err := cmd.Output()
		must(t, err)
		return out
	}
	run("git init; git add .; git -c user.name=a -c user.email=a@example.com commit -m a")
	for script, ignored := range map[string][]string{
		"tar c .": {".git"}, "tar cz *": nil, "tar c --format=pax .": {".git"}, "git archive HEAD": nil, "git archive --format=tgz HEAD": nil,
	} {
		f, err := ReadTar(run(script))
		check(script, f, err, ignored...)
	}
	f, err := ReadDir(dir)
	check("the folder", f, err, ".git")
	sent, err := f.Tar()
	must(t, err)
	if f, err = ReadTar(sent); err != nil || !maps.Equal(textsOf(f.files), want) || len(f.Ignored) > 0 {
		t.Errorf("sent: %v, %v, %q", err, textsOf(f.files), f.Ignored)
	}
}

func TestAFolderHasOnlyItsOwnFiles(t *testing.T) {
	t.Parallel()
	outside := t.TempDir()
	dir := filepath.Join(outside, "checkout")
	writeAll(t, outside, texts{"private": "x", "checkout/common/ssh": "interval: 5m", "checkout/hosts.d/db1/ping": "", "checkout/secrets.d/k": key.New()})
	for name, to := range map[string]string{
		"hosts.d/db1/ssh": "../../common/ssh", "secrets.d/up": "../../private", "secrets.d/abs": filepath.Join(outside, "private"),
		"secrets.d/none": "nowhere", "oncall.d": "oncall.d", "hosts.d/db1/loop": ".", "docs": "../private",
	} {
		must(t, os.Symlink(to, filepath.Join(dir, name)))
	}
	must(t, syscall.Mkfifo(filepath.Join(dir, "hosts.d/db1/pipe"), 0o644))
	f, err := ReadDir(dir)
	must(t, err)
	for _, name := range []string{"secrets.d/up", "secrets.d/abs", "secrets.d/none", "secrets.d/k", "oncall.d", "hosts.d/db1/pipe", "hosts.d/db1/loop/loop/loop"} {
		if _, read := textsOf(f.files)[name]; read || !f.Problems.Cover(name) {
			t.Errorf("%s isn't refused: %v", name, f.Problems)
		}
	}
	if textsOf(f.files)["hosts.d/db1/ssh"] != "interval: 5m" || f.Problems.Cover("docs") {
		t.Errorf("%v, %v", textsOf(f.files), f.Problems)
	}
}

func zipped(t testing.TB, write func(io.Writer)) []byte {
	t.Helper()
	var out bytes.Buffer
	w, err := gzip.NewWriterLevel(&out, gzip.BestSpeed)
	must(t, err)
	write(w)
	must(t, w.Close())
	return out.Bytes()
}

func TestBadTarFilesAreRefused(t *testing.T) {
	t.Parallel()
	file := func(name string) tar.Header { return tar.Header{Name: name} }
	two := tarOf(t, file("hosts.d/a/ssh"), file("hosts.d/b/ssh"))
	damaged := zipped(t, func(w io.Writer) { _, _ = w.Write(two) })
	damaged[len(damaged)-6]++
	for want, all := range map[string][][]byte{
		"is a link": {
			tarOf(t, tar.Header{Name: "hosts.d/a/ssh", Typeflag: tar.TypeSymlink, Linkname: "ping"}),
			tarOf(t, file("a"), tar.Header{Name: "b", Typeflag: tar.TypeLink, Linkname: "a"}),
		},
		"neither a file nor": {tarOf(t, tar.Header{Name: "a", Typeflag: tar.TypeChar}), tarOf(t, tar.Header{Name: "a", Typeflag: tar.TypeFifo})},
		"no path inside":     {tarOf(t, file("../a")), tarOf(t, file("/a")), tarOf(t, file("hosts.d/../../a")), tarOf(t, file("a//b")), tarOf(t, file("."))},
		"twice": {
			tarOf(t, file("a"), file("./a")), tarOf(t, file("a"), file("a/b")), tarOf(t, file("a/b/c"), file("a")),
		},
		"too long":       {tarOf(t, file(strings.Repeat("a", 700))), tarOf(t, file(strings.Repeat("a/", 40)+"a"))},
		"end is missing": {nil, two[:block], two[:2*block], two[:3*block]},
		"follows":        {slices.Concat(two, two)},
		"checksum":       {damaged},
		"invalid tar":    {bytes.Repeat([]byte("no tar "), 200)},
	} {
		for i, data := range all {
			if _, err := ReadTar(data); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s, %d: %v", want, i, err)
			}
		}
	}
}

func TestLargeTarFilesAreRefused(t *testing.T) {
	t.Parallel()
	announces := func(name string, size int64) func(io.Writer) { // and ends there, so it is refused before its content
		return func(w io.Writer) { must(t, tar.NewWriter(w).WriteHeader(&tar.Header{Name: name, Size: size})) }
	}
	for what, write := range map[string]func(io.Writer){
		"a file that is read": announces("hosts.d/a/ssh", mostContent+1),
		"an ignored file":     announces("a.iso", 1<<40),
		"padding": func(w io.Writer) {
			for zeros, i := make([]byte, 1<<20), 0; i <= mostUnpacked>>20; i++ {
				_, _ = w.Write(zeros)
			}
		},
		"many folders": func(w io.Writer) {
			for tw, i := tar.NewWriter(w), 0; i <= mostEntries/25; i++ {
				must(t, tw.WriteHeader(&tar.Header{Name: fmt.Sprint(i, strings.Repeat("/a", 25))}))
			}
		},
	} {
		if _, err := ReadTar(zipped(t, write)); !errors.Is(err, ErrTooLarge) {
			t.Errorf("%s: %v", what, err)
		}
	}
}

// What is accepted has only files that dmonitor reads, each once, and is the same when the command has sent it.
func FuzzReadTar(f *testing.F) {
	plain := tarOf(f, tar.Header{Name: "./", Typeflag: tar.TypeDir}, tar.Header{Name: "./hosts.d/a/ssh", Linkname: "agree: 1"}, tar.Header{Name: "README"})
	f.Add(plain, "hosts.d/a", "hosts.d/a/ssh")
	f.Add(zipped(f, func(w io.Writer) { _, _ = w.Write(plain) }), "../secrets.d/a", "plugins/a")
	f.Fuzz(func(t *testing.T, data []byte, one, other string) {
		var named bytes.Buffer // Few changed bytes get past the checksum of a header.
		w := tar.NewWriter(&named)
		_, _, _ = w.WriteHeader(&tar.Header{Name: one}), w.WriteHeader(&tar.Header{Name: other}), w.Close()
		for _, data := range [][]byte{data, named.Bytes()} {
			folder, err := ReadTar(data)
			if err != nil {
				continue
			}
			all := treeOf(folder.files)
			for _, file := range folder.files {
				if !fs.ValidPath(file.Path) || !confdir.Reads(file.Path) || all[file.Path].IsDir() || len(all[file.Path].children) > 0 || ofOneNode[file.Path].Message != "" {
					t.Fatalf("accepted %q", file.Path)
				}
			}
			sent, err := folder.Tar()
			must(t, err)
			again, err := ReadTar(sent)
			if err != nil || len(textsOf(folder.files)) != len(folder.files) || !maps.Equal(textsOf(again.files), textsOf(folder.files)) {
				t.Fatalf("%v became %v: %v", textsOf(folder.files), textsOf(again.files), err)
			}
		}
	})
}
