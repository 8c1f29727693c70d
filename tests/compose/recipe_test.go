//go:build compose

package compose

import (
	"context"
	"crypto/rand"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/tests/rig"
)

func TestMain(m *testing.M) { rig.Main(m) }

// watched is the check of the guide about containers.
const watched = "app.example.com/web"

// recipe is a host that is set up as the guide about containers says. Only paths and the container's name differ.
type recipe struct {
	t         *testing.T
	dir       string // has the script and the addresses
	line      string // the command in the crontab
	container string // also the name of its image
}

// example returns the guide's block of code in a language.
func example(t *testing.T, language string) string {
	t.Helper()
	all := rig.Examples(t, filepath.Join(root, "docs/guides/containers.md"))
	i := slices.IndexFunc(all, func(e rig.Example) bool { return e.Language == language })
	if i < 0 {
		t.Fatalf("the guide has no block of %s", language)
	}
	return all[i].Text
}

func newRecipe(t *testing.T) *recipe {
	t.Helper()
	needDocker(t)
	r := &recipe{t: t, dir: t.TempDir(), container: "dmonitor-test-web-" + strings.ToLower(rand.Text()[:8])}
	line, everyMinute := strings.CutPrefix(example(t, "crontab"), "* * * * * ")
	if !everyMinute || strings.Contains(line, "%") {
		t.Fatalf("cron wouldn't run this as it is, every minute: %s", line)
	}
	r.line = strings.NewReplacer("/etc/", r.dir+"/", "/usr/local/bin/", r.dir+"/", " web ", " "+r.container+" ").Replace(line)
	r.write("container-health", example(t, "sh"), 0o755)

	image := t.TempDir()
	if err := testkit.Build(filepath.Join(image, "app"), "", "./testdata/app"); err != nil {
		t.Fatal(err)
	}
	rig.Write(t, filepath.Join(image, "Dockerfile"), `FROM scratch
COPY app /app
HEALTHCHECK --interval=2s --retries=1 CMD ["/app", "health"]
ENTRYPOINT ["/app"]
`)
	r.docker("build", "-q", "-t", r.container, image)
	t.Cleanup(func() {
		ctx := context.WithoutCancel(t.Context())
		_, _ = command(ctx, nil, "docker", "rm", "-f", r.container) // The test may have removed it.
		if _, err := command(ctx, nil, "docker", "rmi", r.container); err != nil {
			t.Error(err)
		}
	})
	return r
}

func (r *recipe) write(name, text string, mode os.FileMode) {
	r.t.Helper()
	if err := os.WriteFile(filepath.Join(r.dir, name), []byte(text), mode); err != nil {
		r.t.Fatal(err)
	}
}

func (r *recipe) docker(args ...string) {
	r.t.Helper()
	if _, err := command(r.t.Context(), nil, "docker", args...); err != nil {
		r.t.Fatal(err)
	}
}

// run starts the container with a command of testdata/app.
func (r *recipe) run(what string, options ...string) {
	r.t.Helper()
	r.docker(slices.Concat([]string{"run", "-d", "--network", "none", "--name", r.container}, options, []string{r.container, what})...)
}

// cron returns the crontab's command as cron would run it, with further variables.
func (r *recipe) cron(env ...string) *exec.Cmd {
	cmd := exec.CommandContext(r.t.Context(), "/bin/sh", "-c", r.line)
	cmd.Env = append(os.Environ(), "PATH="+filepath.Dir(rig.Binary(r.t))+":"+os.Getenv("PATH"))
	cmd.Env = append(cmd.Env, env...)
	return cmd
}
