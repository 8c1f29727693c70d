package bus

import (
	"os"
	"path/filepath"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// RememberedIn returns the configuration of each node as the member with this data folder read it last; nil if it has none. It works without
// a running member.
func RememberedIn(data string) ([]events.Contribution, error) {
	m := memory{folder: data}
	return m.get()
}

// Remembers reports whether a member has ever read the configuration with this data folder.
func Remembers(data string) bool {
	_, err := os.Stat(filepath.Join(data, rememberFile))
	return err == nil
}
