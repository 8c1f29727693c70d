package rig

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

// Image builds the image of the project's Dockerfile. The programs are compiled here instead of in its first stage, which takes minutes.
// If the long run has built it already, DMONITOR_TEST_IMAGE has its name.
func Image(t *testing.T) string {
	t.Helper()
	if shared := os.Getenv("DMONITOR_TEST_IMAGE"); shared != "" {
		return shared
	}
	dir := t.TempDir()
	must(t, os.MkdirAll(filepath.Join(dir, "out/bin"), 0o755))
	for _, main := range []string{"cmd/dmonitor", "plugins/cmd/dmonitor-plugins"} {
		must(t, testkit.Build(filepath.Join(dir, "out/bin", filepath.Base(main)), "", "github.com/dmonitor/dmonitor/"+main))
	}
	const authorities = "/etc/ssl/certs/ca-certificates.crt" // Without any, a check can't judge a certificate.
	bundle, err := os.ReadFile(authorities)
	must(t, err)
	Write(t, filepath.Join(dir, authorities), string(bundle))
	dockerfile, err := os.ReadFile(Root(t) + "/Dockerfile")
	must(t, err)
	_, rest, _ := strings.Cut(string(dockerfile), "\nFROM debian")
	programs := BuildImage(t, "programs", dir, "FROM scratch\nCOPY . /\n") // With a name it can be removed.
	return BuildImage(t, "dmonitor", t.TempDir(), "FROM "+programs+" AS build\nFROM debian"+rest, "--target", "dmonitor")
}

// BuildImage builds an image that is removed at the end of the test.
func BuildImage(t *testing.T, name, dir, dockerfile string, args ...string) string {
	t.Helper()
	image := fmt.Sprintf("dmonitor-test:%s-%d", name, os.Getpid())
	Write(t, filepath.Join(dir, "Dockerfile"), dockerfile)
	Docker(t, append([]string{"build", "--force-rm", "-t", image, dir}, args...)...)
	t.Cleanup(func() { Docker(t, "rmi", image) })
	return image
}

// Docker runs a command of Docker that must succeed, and returns all that it has printed.
func Docker(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.Command("docker", args...).CombinedOutput()
	if err != nil {
		t.Fatalf("docker %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return strings.TrimSpace(string(out))
}
