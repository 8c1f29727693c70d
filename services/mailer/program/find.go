package program

import (
	"errors"
	"io/fs"
	"path/filepath"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Prefix begins the file name of every program.
const Prefix = "notify_"

// Find returns the path of the program for a channel; empty if there is none. The first folder with a file of that name decides: if
// this process can't run the file, that is an error.
func (p *Programs) Find(channel string) (string, error) {
	if err := events.ValidateChannel(channel); err != nil {
		return "", err
	}
	for _, dir := range p.dirs {
		path := filepath.Join(dir, Prefix+channel)
		switch err := child.Executable(path); {
		case err == nil:
			return path, nil
		case !errors.Is(err, fs.ErrNotExist):
			return "", err
		}
	}
	return "", nil
}
