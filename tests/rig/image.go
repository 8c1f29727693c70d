//go:build helm

package helm

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/testkit"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// buildImage builds the image of the project's Dockerfile. The programs are compiled here instead of in its first stage, which takes minutes.
func buildImage(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	must(t, os.MkdirAll(filepath.Join(dir, "out/bin"), 0o755))
	for _, main := range []string{"cmd/dmonitor", "plugins/cmd/dmonitor-plugins"} {
		must(t, testkit.Build(filepath.Join(dir, "out/bin", filepath.Base(main)), "", "github.com/dmonitor/dmonitor/"+main))
	}
	rig.Write(t, filepath.Join(dir, "etc/ssl/certs/ca-certificates.crt"), "")
	dockerfile, err := os.ReadFile(root + "/Dockerfile")
	must(t, err)
	_, rest, _ := strings.Cut(string(dockerfile), "\nFROM debian")
	programs := build(t, "programs", dir, "FROM scratch\nCOPY . /\n") // With a name it can be removed.
	return build(t, "dmonitor", t.TempDir(), "FROM "+programs+" AS build\nFROM debian"+rest, "--target", "dmonitor")
}

// build builds an image that is removed at the end of the test.
func build(t *testing.T, name, dir, dockerfile string, args ...string) string {
	t.Helper()
	image := fmt.Sprintf("dmonitor-test-helm:%s-%d", name, os.Getpid())
	rig.Write(t, filepath.Join(dir, "Dockerfile"), dockerfile)
	_, err := output(exec.Command("docker", append([]string{"build", "--force-rm", "-t", image, dir}, args...)...))
	must(t, err)
	t.Cleanup(func() { docker(t, "rmi", image) })
	return image
}
