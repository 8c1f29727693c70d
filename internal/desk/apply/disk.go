package apply

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"strings"
)

// deepest is how many names a path may have. dmonitor reads no more than three, and a link may lead in a circle.
const deepest = 5

// ReadDir reads a folder on a disk. It follows only the links that stay inside, so a checkout can't make it send another file of this machine.
func ReadDir(dir string) (Folder, error) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return Folder{}, fmt.Errorf("read the folder: %w", err)
	}
	defer root.Close()
	var c collector
	if err := c.walk(root.FS(), "."); err != nil {
		return Folder{}, fmt.Errorf("read the folder %s: %w", dir, err)
	}
	return c.folder(), nil
}

func (c *collector) walk(fsys fs.FS, dir string) error {
	entries, err := fs.ReadDir(fsys, dir)
	for i := 0; err == nil && i < len(entries); i++ {
		err = c.visit(fsys, path.Join(dir, entries[i].Name()), entries[i])
	}
	return err
}

func (c *collector) visit(fsys fs.FS, name string, e fs.DirEntry) error {
	if wanted, err := c.wants(name, e.IsDir()); !wanted {
		return err
	}
	info, err := fs.Stat(fsys, name)
	switch {
	case !fs.ValidPath(name):
		c.refuse(name, "the name is not UTF-8", "rename it")
	case err != nil && e.Type() == fs.ModeSymlink && !errors.Is(err, fs.ErrPermission):
		c.refuse(name, "is a symbolic link that leads out of the folder, or nowhere", "put the file itself there, or use a relative link within the folder")
	case err != nil:
		return err
	case info.IsDir() && strings.Count(name, "/") >= deepest-1:
		c.refuse(name, "is too deep in the folder", "remove it, or the link that leads in a circle")
	case info.IsDir():
		return c.walk(fsys, name)
	case !info.Mode().IsRegular():
		c.refuse(name, "is neither a file nor a folder", "remove it")
	default:
		f, err := fsys.Open(name)
		if err != nil {
			return err
		}
		defer f.Close()
		return c.add(name, info.Size(), f)
	}
	return nil
}
