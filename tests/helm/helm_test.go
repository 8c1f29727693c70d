//go:build helm

package helm

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

const (
	root      = "../.."
	chart     = root + "/packaging/helm"
	namespace = "monitoring"
)

// guide returns the example of the guide whose first line names this file.
func guide(t *testing.T, file string) string {
	t.Helper()
	for _, e := range rig.Examples(t, root+"/docs/guides/kubernetes.md") {
		if strings.HasPrefix(e.Text, "# "+file+"\n") {
			return e.Text
		}
	}
	t.Fatalf("the guide has no example %s", file)
	return ""
}

// helm runs Helm with some files of values. The only Kubernetes that it knows is a mock, which has the stored objects.
func helm(t *testing.T, stored objects, values []string, args ...string) (string, error) {
	t.Helper()
	if os.Getenv("HELM") == "" {
		t.Fatal("HELM is not set: make test-helm does that")
	}
	server := httptest.NewServer(lookups(stored))
	defer server.Close()
	home := t.TempDir()
	rig.Write(t, filepath.Join(home, "kubeconfig"), fmt.Sprintf(
		"{apiVersion: v1, kind: Config, current-context: c, contexts: [{name: c, context: {cluster: c}}], clusters: [{name: c, cluster: {server: %q}}]}", server.URL))
	for i, text := range values {
		file := filepath.Join(home, fmt.Sprint(i, ".yaml"))
		rig.Write(t, file, text)
		args = append(args, "-f", file)
	}
	cmd := exec.Command(os.Getenv("HELM"), append(args, "-n", namespace)...)
	cmd.Env = []string{"HOME=" + home, "KUBECONFIG=" + filepath.Join(home, "kubeconfig")}
	return output(cmd)
}

// render returns the objects of an installation, as "helm template" and Argo CD make them.
func render(t *testing.T, values ...string) objects {
	t.Helper()
	out, err := helm(t, nil, values, "template", "dmonitor", chart)
	must(t, err)
	return parse(t, out)
}

// renderUpgrade returns the manifest of an upgrade, for which Helm looks up the stored objects.
func renderUpgrade(t *testing.T, stored objects, values ...string) (string, error) {
	t.Helper()
	return helm(t, stored, values, "template", "dmonitor", chart, "--is-upgrade", "--dry-run=server", "--disable-openapi-validation")
}

// lookups is as much of Kubernetes' API as Helm needs to render: which kinds there are, and the Secrets and pods.
func lookups(stored objects) http.Handler {
	mux := http.NewServeMux()
	answer := func(path, body string) {
		mux.HandleFunc("GET "+path, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprint(w, body)
		})
	}
	var groups []string
	for version, kinds := range map[string]string{
		"v1": "Secret ConfigMap Service Pod", "apps/v1": "StatefulSet", "batch/v1": "Job", "policy/v1": "PodDisruptionBudget", "networking.k8s.io/v1": "Ingress",
	} {
		var resources []string
		for kind := range strings.FieldsSeq(kinds) {
			resources = append(resources, fmt.Sprintf(`{"name": "%ss", "kind": %q, "namespaced": true, "verbs": ["get"]}`, strings.ToLower(kind), kind))
		}
		path := "/api/v1"
		if group, _, ok := strings.Cut(version, "/"); ok {
			path = "/apis/" + version
			groups = append(groups, fmt.Sprintf(`{"name": %q, "versions": [{"groupVersion": %q, "version": "v1"}]}`, group, version))
		}
		answer(path, fmt.Sprintf(`{"groupVersion": %q, "resources": [%s]}`, version, strings.Join(resources, ",")))
	}
	answer("/version", `{"major": "1", "minor": "34", "gitVersion": "v1.34.0"}`)
	answer("/api", `{"versions": ["v1"]}`)
	answer("/apis", `{"groups": [`+strings.Join(groups, ",")+`]}`)
	for _, o := range stored {
		if data, _ := json.Marshal(o.Data); o.Kind == "Secret" {
			answer("/api/v1/namespaces/"+namespace+"/secrets/"+o.Metadata.Name,
				fmt.Sprintf(`{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": %q}, "data": %s}`, o.Metadata.Name, data))
		}
		if o.Kind == "Pod" {
			answer("/api/v1/namespaces/"+namespace+"/pods/"+o.Metadata.Name, o.Text)
		}
	}
	return mux
}

// output returns a command's standard output. The error has its standard error.
func output(cmd *exec.Cmd) (string, error) {
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%s: %w\n%s%s", cmd, err, out, &stderr)
	}
	return string(out), err
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// wantAll fails the test unless a text has all of these parts.
func wantAll(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in\n%s", part, text)
		}
	}
}
