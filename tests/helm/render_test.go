//go:build helm

package helm

import (
	"fmt"
	"maps"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/goccy/go-yaml"

	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/key"
)

// TestGuide: Helm finds nothing wrong with the chart and the guide's values, and dmonitor nothing with their files.
func TestGuide(t *testing.T) {
	var values []string
	for _, file := range []string{"values.yaml", "key-values.yaml", "witness-values.yaml", "ingresses-values.yaml"} {
		values = append(values, guide(t, file))
		_, err := helm(t, nil, values, "lint", "--strict", chart)
		must(t, err)
	}
	var first struct{ Config map[string]string }
	must(t, yaml.Unmarshal([]byte(values[0]), &first))
	folder := fstest.MapFS{}
	for path, text := range first.Config {
		folder[path] = &fstest.MapFile{Data: []byte(text), Mode: 0o644}
	}
	if s, problems := confdir.Read(folder, confdir.Defaults{}); len(problems) > 0 || len(s.Checks) == 0 {
		t.Errorf("%d checks, problems: %v", len(s.Checks), problems)
	}
}

// Under the name localhost, a node wouldn't listen where the probes ask.
func TestPageHasANameWithoutAnIngress(t *testing.T) {
	all := render(t, "{image: x, apply: {enabled: false}}")
	if text := all["StatefulSet/dmonitor"].Text; !regexp.MustCompile(`"DMONITOR_HTTP_NAMES", value: "dmonitor\.[\w-]+\.svc"`).MatchString(text) {
		t.Error(text)
	}
}

// TestWhatOnlyKubernetesReads: Docker can't show that pods are spread, evicted or reached as the chart says.
func TestWhatOnlyKubernetesReads(t *testing.T) {
	all := render(t, guide(t, "values.yaml"), guide(t, "witness-values.yaml"), "ingress: {publicHost: status.example.com}")
	const nodes = `{app.kubernetes.io/name: dmonitor, app.kubernetes.io/instance: "dmonitor"}`
	for name, parts := range map[string][]string{
		"StatefulSet/dmonitor": {
			"metadata:\n      labels: " + nodes, "podManagementPolicy: Parallel", "runAsNonRoot: true", "automountServiceAccountToken: false",
			"requiredDuringSchedulingIgnoredDuringExecution:\n            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: " + nodes,
			"topologyKey: topology.kubernetes.io/zone, maxSkew: 1",
			"startupProbe: {httpGet: {path: /readyz,", "readinessProbe: {httpGet: {path: /servingz,", "livenessProbe: {httpGet: {path: /healthz,",
		},
		"PodDisruptionBudget/dmonitor": {"maxUnavailable: 1\n", "selector: {matchLabels: " + nodes},
		"Service/dmonitor-nodes":       {"selector: " + nodes},
		"Service/dmonitor":             {"selector: " + nodes, "name: page, port: 8080, targetPort: page", "name: public, port: 8081, targetPort: public"},
		"Service/dmonitor-probers":     {"selector: " + nodes, "type: LoadBalancer", "port: 4222, targetPort: clients"},
		"Job/dmonitor-apply":           {"helm.sh/hook: post-install,post-upgrade,post-rollback", "backoffLimit: 0"},
	} {
		wantAll(t, all[name].Text, parts...)
	}
	page, public, _ := strings.Cut(all["Ingress/dmonitor"].Text, `host: "status.example.com"`)
	wantAll(t, page, `secretName: "monitor-tls"`, `host: "monitor.example.com"`, "{name: dmonitor, port: {name: page}}")
	wantAll(t, public, "{name: dmonitor, port: {name: public}}")
	if maps.Equal(all["Job/dmonitor-apply"].Spec.Template.Metadata.Labels, all["StatefulSet/dmonitor"].Spec.Template.Metadata.Labels) {
		t.Error("the job's pod counts as a node")
	}
	for name := range render(t, "{image: x, apply: {enabled: false}, existingSecret: mine}") {
		if kind, _, _ := strings.Cut(name, "/"); kind == "Ingress" || kind == "Job" || kind == "Secret" || strings.HasSuffix(name, "-probers") {
			t.Errorf("nobody has asked for %s", name)
		}
	}
}

// TestKey: each installation has a valid key of its own, and no upgrade changes it.
func TestKey(t *testing.T) {
	const name = "Secret/dmonitor-key"
	values, seen := guide(t, "values.yaml"), map[string]bool{}
	var stored objects
	for range 10 { // The template handles bytes as text, so some might go wrong.
		stored = render(t, values)
		text := stored[name].entry(t, "cluster.key")
		if _, err := key.Parse(name, []byte(text)); err != nil || seen[text] {
			t.Fatalf("%v; seen before: %v", err, seen[text])
		}
		seen[text] = true
	}
	if o := stored[name]; !o.Immutable || o.Metadata.Annotations["helm.sh/resource-policy"] != "keep" {
		t.Errorf("the key can be replaced or deleted:\n%s", o.Text)
	}
	out, err := renderUpgrade(t, stored, values)
	if must(t, err); !maps.Equal(parse(t, out)[name].Data, stored[name].Data) {
		t.Error("an upgrade has changed the key")
	}
	_, err = renderUpgrade(t, nil, values)
	wantAll(t, fmt.Sprint(err), "a new cluster key would split the nodes")

	own := guide(t, "key-values.yaml")
	first, second := render(t, values, own), render(t, values, own)
	if !maps.EqualFunc(first, second, func(a, b object) bool { return a.Text == b.Text }) {
		t.Error("with existingSecret, two renderings differ")
	}
	wantAll(t, first["StatefulSet/dmonitor"].Text, `secret: {name: "my-key"`)
	wantAll(t, first["Job/dmonitor-apply"].Text, `secret: {name: "my-key"`)
}

// TestWrongValues: Helm refuses them, and says why.
func TestWrongValues(t *testing.T) {
	for values, want := range map[string]string{
		`{config: {cluster.yaml: ""}}`:                      "image is not set",
		`{image: x}`:                                        "config is empty",
		`{image: x, config: {secrets.d/smtp: word}}`:        "secrets.d/smtp would be in a ConfigMap",
		`{image: x, config: {cluster.key: word}}`:           "cluster.key would be in a ConfigMap",
		`{image: x, config: {./secrets.d/smtp: word}}`:      "must be a path such as",
		`{image: x, config: {/hosts.d/a/ssh: ""}}`:          "must be a path such as",
		`{image: x, config: {hosts.d/a/ssh: {agree: 1}}}`:   "want string",
		`{image: x, config: {hosts.d/a/ssh: , a: ""}}`:      "want string",
		`{image: x, config: {a: ""}, replicas: 2}`:          "replicas",
		`{image: x, config: {a: ""}, existingsecret: mine}`: "existingsecret",
	} {
		if _, err := helm(t, nil, []string{values}, "template", "dmonitor", chart); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", values, err, want)
		}
	}
}
