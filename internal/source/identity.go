package source

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// identityFile is in the data folder, because a node may not write to its configuration folder.
const identityFile = "source.json"

// Identity tells the folder of a node from that of an earlier machine with the same name, and from its own later state: a machine may be
// set back to a snapshot.
type Identity struct {
	Folder string `json:"folder"`
	// Upgraded says that a release of format 3 or older ran with this data folder. What it has published names no folder.
	Upgraded bool      `json:"upgraded,omitempty"`
	Latest   time.Time `json:"latest,omitzero"` // of its contributions

	file string // empty: it isn't stored
}

// Identify returns the identity in a data folder, and creates one if there is none. RanBefore says whether a node has used that folder.
// With an error comes an identity that lasts until the process ends: then the next start counts as a replacement, which loses nothing.
func Identify(data string, ranBefore bool) (Identity, error) {
	id := Identity{file: filepath.Join(data, identityFile)}
	if text, err := os.ReadFile(id.file); err == nil && json.Unmarshal(text, &id) == nil && events.ValidateNode(id.Folder) == nil {
		return id, nil
	}
	id = Identity{Folder: strings.ToLower(rand.Text()[:16]), Upgraded: ranBefore, file: id.file}
	return id, id.store()
}

// Publishes notes that the folder is about to publish a contribution. An error has the same effect as with Identify.
func (id *Identity) Publishes(c *events.Contribution) error {
	if !c.Time.After(id.Latest) {
		return nil
	}
	id.Latest = c.Time
	if id.file == "" {
		return nil
	}
	return id.store()
}

func (id *Identity) store() error {
	text, err := json.Marshal(id)
	if err == nil {
		err = folder.Replace(id.file, append(text, '\n'))
	}
	if err != nil {
		return fmt.Errorf("store the identity of the configuration folder: %w", err)
	}
	return nil
}

// Published reports whether a contribution is from this folder, and not from its future.
func (id *Identity) Published(c *events.Contribution) bool {
	if c.Source.Folder == "" {
		return c.OfNode() && (id.Folder == "" || id.Upgraded)
	}
	return c.OfNode() && c.Source.Folder == id.Folder && !c.Time.After(id.Latest)
}
