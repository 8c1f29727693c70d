package folder

import (
	"errors"
	"os"
	"path/filepath"
)

// ReplaceWith is Replace for a file that is too large for memory, in a folder where others may write, too.
func ReplaceWith(name string, write func(*os.File) error) error {
	f, err := os.CreateTemp(filepath.Dir(name), "."+filepath.Base(name)+".*.new")
	if err != nil {
		return err
	}
	if err = errors.Join(write(f), f.Sync(), f.Close()); err == nil {
		err = os.Rename(f.Name(), name)
	}
	if err != nil {
		_ = os.Remove(f.Name()) // The caller gets the first error.
		return err
	}
	return syncNames(name)
}
