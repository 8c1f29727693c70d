package single

import (
	"os"
	"path/filepath"
	"testing"
)

func TestGoesWithContainer(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	if goesWithContainer(root, root) {
		t.Error("an ordinary machine is taken for a container")
	}
	if err := os.WriteFile(filepath.Join(root, ".dockerenv"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if !goesWithContainer(root, root) {
		t.Error("a folder of the container is taken for a volume")
	}
	if goesWithContainer(root, "/dev") {
		t.Error("a mount is taken for a folder of the container")
	}
}
