package apply

import (
	"archive/tar"
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of a tar file. Each file in it takes a KiB or more.
const (
	MaxTar       = 32 << 20  // bytes, as it is sent
	mostUnpacked = 320 << 20 // bytes
	mostPath     = 600       // bytes
	mostNames    = 32        // in a path

	block = 512
)

var errUnpacked = fmt.Errorf("%w: more than %d MiB when it is unpacked", ErrTooLarge, mostUnpacked>>20)

// ReadTar reads a tar file, which may be compressed with gzip. It refuses one with anything but files and folders inside itself.
func ReadTar(data []byte) (Folder, error) {
	f, err := readTar(data)
	if err != nil {
		return Folder{}, fmt.Errorf("read the tar file: %w", err)
	}
	return f, nil
}

func readTar(data []byte) (_ Folder, err error) {
	in := &counter{r: bytes.NewReader(data)}
	if bytes.HasPrefix(data, []byte("\x1f\x8b")) {
		if in.r, err = gzip.NewReader(in.r); err != nil {
			return Folder{}, err
		}
	}
	var c collector
	var sizes int64 // A sparse file is larger than its part of the stream.
	for r, seen := tar.NewReader(in), (paths{}); ; {
		start := (in.n + block - 1) / block * block
		h, err := r.Next()
		switch {
		case errors.Is(err, io.EOF):
			if err := in.end(start); err != nil {
				return Folder{}, err
			}
			return c.folder(), nil
		case err != nil:
			return Folder{}, err
		case h.Size > mostUnpacked-sizes:
			return Folder{}, errUnpacked
		}
		sizes += max(h.Size, 0)
		if err := c.entry(h, r, seen); err != nil {
			return Folder{}, err
		}
		if _, err := io.Copy(io.Discard, r); err != nil {
			return Folder{}, err
		}
	}
}

func (c *collector) entry(h *tar.Header, content io.Reader, seen paths) error {
	if h.Typeflag == tar.TypeXGlobalHeader { // git archive writes the commit there.
		return nil
	}
	name, isDir := strings.TrimSuffix(strings.TrimPrefix(h.Name, "./"), "/"), h.Typeflag == tar.TypeDir
	if h.Name == "./" {
		name = "."
	}
	shown := events.Excerpt(h.Name)
	switch {
	case len(name) > mostPath || strings.Count(name, "/") >= mostNames:
		return fmt.Errorf("the path %q is too long", shown)
	case !fs.ValidPath(name) || name == "." && !isDir:
		return fmt.Errorf("%q is no path inside the folder", shown)
	case h.Typeflag == tar.TypeSymlink || h.Typeflag == tar.TypeLink:
		return fmt.Errorf("%q is a link; put the file itself there", shown)
	case !isDir && h.Typeflag != tar.TypeReg:
		return fmt.Errorf("%q is neither a file nor a folder", shown)
	case !seen.add(name, isDir):
		return fmt.Errorf("%q is in it twice", shown)
	case len(seen) > mostEntries:
		return errEntries
	case name == ".":
		return nil
	}
	if wanted, err := c.wants(name, isDir); !wanted || isDir {
		return err
	}
	return c.add(name, h.Size, content)
}

// paths has what a tar file has named so far.
type paths map[string]use

type use struct{ dir, own bool } // own: it has an entry, and isn't only above one

// add reports whether a path is new, and not below a file.
func (p paths) add(name string, isDir bool) bool {
	if old, ok := p[name]; ok && (old.own || !isDir) {
		return false
	}
	p[name] = use{isDir, true}
	for dir := path.Dir(name); dir != "."; dir = path.Dir(dir) {
		if old, ok := p[dir]; ok {
			return old.dir
		}
		p[dir] = use{dir: true}
	}
	return true
}

// counter limits a stream.
type counter struct {
	r io.Reader
	n int64
}

func (c *counter) Read(p []byte) (int, error) {
	if c.n > mostUnpacked {
		return 0, errUnpacked
	}
	n, err := c.r.Read(p)
	c.n += int64(n)
	return n, err
}

// end checks what follows the last file, from start on. Package tar accepts an archive that is cut off between two files, and stops at the
// first of two archives. Either would remove the missing files from the source.
func (c *counter) end(start int64) error {
	if c.n < start+2*block {
		return errors.New("it is empty, or its end is missing")
	}
	for rest := make([]byte, 32<<10); ; {
		n, err := c.Read(rest)
		switch {
		case bytes.Count(rest[:n], []byte{0}) < n:
			return errors.New("more data follows its end")
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return err
		}
	}
}

// Tar returns the files that dmonitor reads as a compressed tar file.
func (f Folder) Tar() ([]byte, error) {
	var out bytes.Buffer
	packed := gzip.NewWriter(&out)
	w := tar.NewWriter(packed)
	var err error
	for i := 0; err == nil && i < len(f.files); i++ {
		if err = w.WriteHeader(&tar.Header{Name: f.files[i].Path, Mode: 0o600, Size: int64(len(f.files[i].Data))}); err == nil {
			_, err = w.Write(f.files[i].Data)
		}
	}
	if err = cmp.Or(err, w.Close(), packed.Close()); err != nil {
		return nil, fmt.Errorf("pack the folder: %w", err)
	}
	return out.Bytes(), nil
}
