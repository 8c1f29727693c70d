//go:build compose

package compose

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const (
	goImage       = "golang:1.26-bookworm"
	compiledImage = "dmonitor-test-go"
	// compiledLabel marks the image with Go's build cache, and what Docker has built on it. Its value identifies the dependencies.
	compiledLabel = "org.dmonitor.compiled"
)

// compiled returns arguments for "docker-compose build" that give the compiler in the container what "make reproducible" has
// compiled. The container runs the same commands as without it, and uses only results that fit. It is as slow as for everybody else
// if there are none.
//
// The image stays until Go or a dependency changes. So Docker can reuse the layer with the downloaded modules, too.
func compiled(t *testing.T) []string {
	t.Helper()
	t.Cleanup(func() { removeOldBuilds(t) })
	args, want := []string{"--build-arg", "GO_IMAGE=" + compiledImage}, dependencies(t)
	if got, err := labelOf(t, compiledImage, compiledLabel); err == nil && got == want {
		return args
	}
	cache := filepath.Join(root, ".cache", "compiled")
	if _, err := os.Stat(cache); err != nil {
		t.Logf("the container compiles everything, because nothing is compiled yet: make reproducible (%v)", err)
		return nil
	}
	dockerfile := fmt.Sprintf("FROM %s\nCOPY . /root/.cache/go-build\nENV GOCACHE=/root/.cache/go-build\nLABEL %s=%s\n", goImage, compiledLabel, want)
	if _, err := command(t.Context(), strings.NewReader(dockerfile), "docker", "build", "-q", "-t", compiledImage, "-f", "-", cache); err != nil {
		t.Fatalf("make an image with the build cache: %v", err)
	}
	t.Logf("made an image with the build cache; it stays here until: docker rmi %s", compiledImage)
	return args
}

// dependencies returns a checksum of the image with Go, and of the modules that the programs need.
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
	return fmt.Sprintf("%.8x", sha256.Sum256(append(sums, id...)))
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
