//go:build compose

package compose

import (
	"context"
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

const (
	goImage       = "golang:1.27-bookworm"
	compiledImage = "dmonitor-test-go"
	// compiledLabel marks the image with Go's build cache, and what Docker has built on it. Its value identifies the dependencies.
	compiledLabel = "org.dmonitor.compiled"
)

// compiling is the Dockerfile of compiledImage. It compiles with the flags of the project's Dockerfile, and keeps only Go's build cache.
const compiling = `FROM ` + goImage + `
COPY . /first
RUN cd /first && CGO_ENABLED=0 GOWORK=off go build -trimpath -gcflags=all=-dwarf=false -ldflags="-s -w" ./... && \
    cd / && rm -r /first && go clean -modcache
`

var keptImage = flag.String("keep-image", "", "TestImages also builds the image of this tree, and keeps it under this name")

// TestImages makes the images that stay on this machine, if they are missing. A later run finds them fit for use.
func TestImages(t *testing.T) {
	needImages(t)
	compiled(t)
	if got, err := labelOf(t, compiledImage, compiledLabel); err != nil || got != dependencies(t) {
		t.Errorf("%s has the label %q (%v), so every run would make it again", compiledImage, got, err)
	}
	if *keptImage != "" {
		rig.Docker(t, "tag", rig.Image(t), *keptImage)
	}
}

// compiled returns arguments for "docker-compose build" that give the compiler in the container what an earlier run has compiled.
// The container runs the same commands as without it, and uses only results that fit.
//
// The image stays until Go or a dependency changes. So Docker can reuse the layer with the downloaded modules, too.
func compiled(t *testing.T) []string {
	t.Helper()
	t.Cleanup(func() { removeOldBuilds(t) })
	args, want := []string{"--build-arg", "GO_IMAGE=" + compiledImage}, dependencies(t)
	if got, err := labelOf(t, compiledImage, compiledLabel); err == nil && got == want {
		return args
	}
	dockerfile := strings.NewReader(fmt.Sprintf("%sLABEL %s=%s\n", compiling, compiledLabel, want))
	if _, err := command(t.Context(), dockerfile, "docker", "build", "-q", "-t", compiledImage, "-f", "-", root); err != nil {
		t.Fatalf("make an image with the build cache: %v", err)
	}
	t.Logf("made an image with the build cache; it stays here until: docker rmi %s", compiledImage)
	return args
}

// dependencies returns a checksum of the image with Go, of the modules that the programs need, and of how they are compiled.
func dependencies(t *testing.T) string {
	t.Helper()
	id, err := command(t.Context(), nil, "docker", "image", "inspect", "-f", "{{.Id}}", goImage)
	if err != nil {
		t.Fatal(err)
	}
	sums, err := os.ReadFile(filepath.Join(root, "go.sum"))
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("%.8x", sha256.Sum256(append(sums, id+compiling...)))
}

// removeOldBuilds removes what was built on the image more than a day ago, so that builds don't fill the disk.
func removeOldBuilds(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), 2*time.Minute)
	defer cancel()
	if _, err := command(ctx, nil, "docker", "image", "prune", "-f", "--filter", "label="+compiledLabel, "--filter", "until=24h"); err != nil {
		t.Errorf("remove old builds: %v", err)
	}
}
