package setup

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/packaging"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// programs returns the packages; without any, this program.
func programs(packages []string) (all []plan.Program, err error) {
	if len(packages) == 0 && runtime.GOOS == "linux" {
		own := plan.Program{File: "/proc/self/exe", Arch: runtime.GOARCH, Version: proc.Version()}
		data, err := os.ReadFile(own.File)
		if err != nil {
			return nil, fmt.Errorf("read this program: %w", err)
		}
		own.Sum = fmt.Sprintf("%x", sha256.Sum256(data))
		return []plan.Program{own}, nil
	}
	for _, file := range packages {
		p, err := readPackage(file)
		if err != nil {
			return nil, fmt.Errorf("--package %s: %w", file, err)
		}
		if i := slices.IndexFunc(all, func(q plan.Program) bool { return q.Arch == p.Arch }); i >= 0 {
			return nil, fmt.Errorf("--package: %s and %s are both for %s; name one of them", all[i].File, file, p.Arch)
		}
		all = append(all, p)
	}
	return all, nil
}

func readPackage(file string) (plan.Program, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return plan.Program{}, err
	}
	text, err := control(data)
	if errors.Is(err, gzip.ErrHeader) { // Somebody has packed it again.
		text, err = exec.Command("dpkg-deb", "--field", "--", file).Output()
	}
	if err != nil {
		return plan.Program{}, fmt.Errorf("read it as a Debian package: %w", err)
	}
	field := map[string]string{}
	for line := range strings.Lines(string(text)) {
		name, value, _ := strings.Cut(line, ":")
		field[name] = strings.TrimSpace(value)
	}
	if field["Package"] != "dmonitor" {
		return plan.Program{}, fmt.Errorf("it has the package %q, not dmonitor", field["Package"])
	}
	if plan.IsTooOld(field["Version"]) {
		return plan.Program{}, fmt.Errorf("it has %s, and this setup installs only %s or later; use the setup of that release",
			field["Version"], events.LastRelease())
	}
	return plan.Program{File: file, Package: true, Arch: field["Architecture"], Version: field["Version"], Sum: fmt.Sprintf("%x", sha256.Sum256(data))}, nil
}

// control returns the control file of a package, so that this machine needs no dpkg. A package is an archive of ar: each member has a header
// with its name and its size, and an even length.
func control(deb []byte) ([]byte, error) {
	const header = 60
	rest, ok := bytes.CutPrefix(deb, []byte("!<arch>\n"))
	for ok && len(rest) >= header {
		size, err := strconv.Atoi(strings.TrimSpace(string(rest[48:58])))
		if err != nil || size < 0 || size > len(rest)-header {
			break
		}
		if bytes.HasPrefix(rest, []byte("control.tar")) {
			return controlIn(rest[header : header+size])
		}
		rest = rest[min(header+size+size%2, len(rest)):]
	}
	return nil, errors.New("it is none")
}

func controlIn(packed []byte) ([]byte, error) {
	z, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	for r := tar.NewReader(io.LimitReader(z, 16<<20)); ; {
		h, err := r.Next()
		if err != nil {
			return nil, err
		}
		if path.Clean(h.Name) == "control" {
			return io.ReadAll(r)
		}
	}
}

// unpack returns a function of the shell that writes the units, and what belongs to them, into the current folder.
func unpack() (string, error) {
	text := "unpack() {\n"
	err := fs.WalkDir(packaging.Files, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := packaging.Files.ReadFile(name)
		text += fmt.Sprintf("mkdir -p %s; printf %%s %s >%s\n", quote(path.Dir(name)), quote(string(data)), quote(name))
		return err
	})
	return text + "}\n", err
}
