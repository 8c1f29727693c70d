//go:build helm

package helm

import (
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/goccy/go-yaml"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// TestGuide: Helm finds nothing wrong with the chart and the guide's values, and dmonitor nothing with their files.
func TestGuide(t *testing.T) {
	var values []string
	for _, file := range []string{
		"values.yaml", "key-values.yaml", "witness-values.yaml", "discover-values.yaml", "shop-values.yaml", "plugins-values.yaml", "metrics-values.yaml",
	} {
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
	all := render(t, guide(t, "values.yaml"), guide(t, "witness-values.yaml"), guide(t, "metrics-values.yaml"), "ingress: {publicHost: status.example.com}")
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
		"Job/dmonitor-check-env":       {"helm.sh/hook: pre-install,pre-upgrade", "backoffLimit: 0", "hook-output-log-policy: hook-failed"},
		"PodMonitor/dmonitor":          {"selector: {matchLabels: " + nodes, "port: page", `{name: "dmonitor-metrics", key: token}`, `"release":`},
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
		if kind, _, _ := strings.Cut(name, "/"); kind == "Ingress" || kind == "PodMonitor" || kind == "Job" || kind == "Secret" || strings.HasSuffix(name, "-probers") {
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
		`{image: x, discover: {Shop: {}}}`:                  "Shop",
		`{image: x, discover: {a: {selectors: b}}}`:         "selectors",
		`{image: x, discover: {a: {tests: {hosts: ""}}}}`:   "hosts",
	} {
		if _, err := helm(t, nil, []string{values}, "template", "dmonitor", chart); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", values, err, want)
		}
	}
}

// TestWrongVariables: Helm refuses what needs no program to be seen, also where no hook runs.
func TestWrongVariables(t *testing.T) {
	for env, want := range map[string]string{
		`DMONITOR_SITES: a`:               "has no variable DMONITOR_SITES",
		`dmonitor_site: a`:                "has no variable dmonitor_site",
		`DMONITOR_TRACES: off`:            "write it in quotes",
		`DMONITOR_SITE: [a]`:              "DMONITOR_SITE",
		`DMONITOR_PUBLIC_LISTEN: "off"`:   "need port 8081",
		`DMONITOR_HTTP_LISTEN: ""`:        "need port 8080",
		`DMONITOR_LISTEN: 127.0.0.1:2929`: "need port 2929",
		`DMONITOR_NODE: a`:                "the same name",
		`DMONITOR_DATA: /data`:            "volume at /var/lib/dmonitor",
		`DMONITOR_CONFIG: /config`:        "leave out DMONITOR_CONFIG",
	} {
		values := "image: x\napply: {enabled: false}\nenv:\n  " + env
		if _, err := helm(t, nil, []string{values}, "template", "dmonitor", chart); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", env, err, want)
		}
	}
}

// TestHookChecksVariables runs the job's command with the real program. The job must have the same variables as the pods.
func TestHookChecksVariables(t *testing.T) {
	for env, mistake := range map[string]string{
		`{DMONITOR_PLUGIN_MEMORY: 1000000, DMONITOR_INSECURE: false, DMONITOR_TRACES: "off", DMONITOR_SITE: "", TZ: UTC}`: "",
		`{DMONITOR_INTERVAL: 30}`:               `DMONITOR_INTERVAL: "30": want`,
		`{DMONITOR_SMTP_URL: mail.example.com}`: "DMONITOR_SMTP_URL",
		`{DMONITOR_HTTP_NAMES: localhost}`:      "DMONITOR_HTTP_LISTEN",
	} {
		all := render(t, "{image: x, apply: {enabled: false}, env: "+env+"}")
		job := all["Job/dmonitor-check-env"].Spec.Template.Spec.Containers[0]
		if pod := all["StatefulSet/dmonitor"].Spec.Template.Spec.Containers[0]; !slices.Equal(job.Env, pod.Env) {
			t.Errorf("the job has %v, and the pods %v", job.Env, pod.Env)
		}
		cmd := exec.Command(job.Command[0], slices.Concat(job.Command[1:], job.Args)...)
		cmd.Env = []string{"PATH=" + filepath.Dir(rig.Binary(t))}
		for _, e := range job.Env {
			cmd.Env = append(cmd.Env, e.Name+"="+e.Value)
		}
		out, err := output(cmd)
		if mistake != "" {
			wantAll(t, fmt.Sprint(err), mistake)
		} else if err != nil || !strings.Contains(out, "are valid") {
			t.Errorf("%s: %s%v", env, out, err)
		}
	}
}

// TestPendingPods: an upgrade that Kubernetes would never finish fails at once, with the remedy.
func TestPendingPods(t *testing.T) {
	const values, apart = "{image: x, apply: {enabled: false}, existingSecret: mine}", `"affinity": {"podAntiAffinity": {"a": []}}`
	for _, c := range []struct {
		spec, value string
		refused     bool
	}{
		{apart, "oneMachineEach: false", true},
		{apart, "oneMachineEach: true", false},
		{apart + `, "nodeName": "a"`, "oneMachineEach: false", false},
		{"", "oneMachineEach: false", false},
	} {
		pod := object{Kind: "Pod", Metadata: metadata{Name: "dmonitor-2"}, Text: `{"apiVersion": "v1", "kind": "Pod", "spec": {` + c.spec + `}}`}
		_, err := renderUpgrade(t, objects{"Pod/dmonitor-2": pod}, values, c.value)
		if c.refused {
			wantAll(t, fmt.Sprint(err), "dmonitor-2 is Pending", "kubectl -n monitoring delete statefulset dmonitor")
		} else if err != nil {
			t.Errorf("%s, %s: %v", c.spec, c.value, err)
		}
	}
}
