package bus

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// sealedMark begins all that is encrypted with a key.
const sealedMark = "dmonitor-sealed-1."

// HasEncryptedRecords reports whether a node with a key has used a data folder: such a node encrypts the versions of its files. It reads the
// stream's files, because the bus can't start before it has its key.
func HasEncryptedRecords(data string) (bool, error) {
	if _, err := os.ReadDir(data); err != nil && !errors.Is(err, fs.ErrNotExist) { // Glob would find nothing there.
		return false, err
	}
	for _, name := range blocksOfRecords(data) {
		block, err := os.ReadFile(filepath.Join(data, name))
		if err != nil {
			return false, err
		}
		if bytes.Contains(block, []byte(sealedMark)) {
			return true, nil
		}
	}
	return false, nil
}

// HasRecords reports whether a node has used a data folder, or a backup was restored into it.
func HasRecords(data string) bool { return len(blocksOfRecords(data)) > 0 }

// blocksOfRecords lists the files of the stream RECORDS, relative to the data folder.
func blocksOfRecords(data string) []string {
	blocks, _ := fs.Glob(os.DirFS(data), "*/jetstream/*/streams/"+events.StreamRecords+"/msgs/*.blk") // The pattern is valid.
	return blocks
}
