package imports

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
)

// prometheus is prometheus.yml with the files beside it.
type prometheus struct {
	*draft
	beside  fs.FS
	modules map[string]*tree // of blackbox_exporter; nil if there is no file with them
	global  *tree
	alerts  []probeAlert
}

// job is one of scrape_configs.
type job struct {
	*tree
	name    string
	labels  map[string]string // that all its targets have at first
	rules   []rule
	problem string // why its targets can't be computed
	probes  bool   // it asks blackbox_exporter for some
}

// Prometheus converts the targets of blackbox_exporter in prometheus.yml. Beside is the folder in which that file is: it may have the
// lists of targets, and the rules. The modules are in one of Options.More.
func Prometheus(o Options, file string, data []byte, beside fs.FS) (Result, error) {
	docs, err := parseYAML(file, readText(data))
	if err != nil {
		return Result{}, err
	}
	all := &tree{}
	for _, doc := range docs {
		all.kids = append(all.kids, doc.kids...)
	}
	all.join()
	if all.peek("scrape_configs").empty() && all.peek("scrape_config_files").empty() {
		return Result{}, inputError(file, 0, "no scrape_configs; is it prometheus.yml?")
	}
	p := &prometheus{draft: newDraft(o, "Prometheus", file), beside: beside, global: all.get("global")}
	if err := p.readModules(); err != nil {
		return Result{}, err
	}
	p.noises = []noise{noiseAlertmanager}
	p.readAlerts(all.get("rule_files"))
	p.jobs(all.get("scrape_configs"))
	for _, pattern := range all.get("scrape_config_files").texts() {
		for _, more := range p.read(pattern, p.at(all.get("scrape_config_files")), "scrape_config_files") {
			p.jobs(more.get("scrape_configs"))
			p.reportUnused(more, p.at(more), "scrape_config_files")
		}
	}
	p.global.ignore("scrape_interval", "scrape_timeout")
	p.listUnused(p.global, "settings about Prometheus itself")
	for _, t := range all.kids {
		if t.anchor && !t.used || slices.Contains([]string{"alerting", "remote_write", "remote_read", "storage", "tracing", "runtime", "otlp"}, t.key) {
			p.list("settings about Prometheus itself", t.key)
			t.skip()
		}
	}
	p.reportUnused(all, file, "Prometheus")
	r := p.finish()
	r.Rest = append(r.Rest, "no recipients: they are in Alertmanager; create alert.d/ADDRESS for each person")
	return r, nil
}

// readModules reads the files that may have modules. If several define one, the first counts.
func (p *prometheus) readModules() error {
	for _, s := range p.More {
		if !strings.Contains(string(s.Data), "modules") {
			continue
		}
		docs, err := parseYAML(s.Name, readText(s.Data))
		if err != nil {
			return err
		}
		if len(docs) == 0 || docs[0].peek("modules").empty() {
			continue
		}
		p.list("modules of blackbox_exporter from", s.Name)
		if p.modules == nil {
			p.modules = map[string]*tree{}
		}
		for _, m := range docs[0].get("modules").fields() {
			if first := p.modules[m.key]; first != nil {
				p.addDifference(p.at(m), "module "+m.key, "it is also in %s, which counts; name the right file with --blackbox FILE", p.at(first))
			} else {
				p.modules[m.key], _ = m.clone()
			}
			m.skip()
		}
		docs[0].kids = slices.DeleteFunc(docs[0].kids, func(t *tree) bool { return t.anchor })
		p.reportUnused(docs[0], s.Name, "blackbox_exporter")
	}
	return nil
}

// read returns the files that a path in the configuration means. It may be the path on another machine, so the end of it is tried, too.
func (p *prometheus) read(pattern, where, name string) (files []*tree) {
	var found []string
	parts := strings.Split(strings.Trim(path.Clean("/"+pattern), "/"), "/")
	for i := 0; i < len(parts) && len(found) == 0; i++ {
		found, _ = fs.Glob(p.beside, path.Join(parts[i:]...))
	}
	if len(found) == 0 {
		p.todo(where, name, "its file %s is not beside prometheus.yml; copy it there, and repeat the import", pattern)
	}
	for _, file := range found {
		docs, err := p.readFile(file)
		if err != nil {
			p.todo(file, name, "the file can't be read: %v", err)
		}
		files = append(files, docs...)
	}
	return files
}

func (p *prometheus) readFile(name string) ([]*tree, error) {
	if info, err := fs.Stat(p.beside, name); err == nil && (info.Size() > maxJSON || !info.Mode().IsRegular()) {
		return nil, inputError(name, 0, "want a file of at most %d MB", maxJSON>>20)
	}
	data, err := fs.ReadFile(p.beside, name)
	if err != nil {
		return nil, err
	}
	if path.Ext(name) != ".json" {
		return parseYAML(name, readText(data))
	}
	t, err := parseJSON(name, readText(data))
	if err != nil {
		return nil, err
	}
	return []*tree{t}, nil
}

func (p *prometheus) jobs(list *tree) {
	for _, t := range list.items() {
		j := p.newJob(t)
		if !j.probes && !slices.ContainsFunc(j.rules, func(r rule) bool { return strings.HasPrefix(r.target, "__param_") }) && !hasProbePath(t) {
			p.left("scrape job", "not for blackbox_exporter; dmonitor collects no metrics")
			t.skip()
			continue
		}
		p.targets(j, t.get("static_configs"))
		for _, files := range t.get("file_sd_configs").items() {
			files.ignore("refresh_interval")
			for _, pattern := range files.get("files").texts() {
				for _, groups := range p.read(pattern, p.at(files), j.name) {
					groups.used = true
					p.targets(j, groups)
					p.reportUnused(&tree{kids: []*tree{groups}}, p.at(groups), j.name)
				}
			}
		}
		if !j.probes {
			p.left("scrape job", "not for blackbox_exporter; dmonitor collects no metrics")
			t.skip()
		}
		for _, sd := range t.kids {
			if strings.HasSuffix(sd.key, "_sd_configs") && !sd.used {
				p.todo(p.at(sd), j.name, "its targets come from %s; a program in groups.d can list them", strings.TrimSuffix(sd.key, "_configs"))
				sd.skip()
			}
		}
		for key := range strings.FieldsSeq(aboutScraping) {
			if t.has(key) {
				p.list("settings about Prometheus itself", key)
				t.get(key).skip()
			}
		}
		p.reportUnused(t, p.at(t), j.name)
	}
}

// aboutScraping are the keys of a job that say how Prometheus asks the exporter, and what it stores.
const aboutScraping = `scheme honor_labels honor_timestamps metric_relabel_configs basic_auth authorization bearer_token bearer_token_file tls_config
	follow_redirects enable_http2 enable_compression sample_limit label_limit body_size_limit scrape_protocols fallback_scrape_protocol proxy_url`

// hasProbePath reports whether a label of some targets sets the path of blackbox_exporter.
func hasProbePath(job *tree) (found bool) {
	job.walk(func(t *tree) { found = found || t.key == "__metrics_path__" && strings.Contains(t.text, "probe") })
	return found
}

func (p *prometheus) newJob(t *tree) *job {
	j := &job{tree: t, name: "job " + t.str("job_name"), probes: strings.Contains(t.str("metrics_path"), "probe"), labels: map[string]string{
		"job": t.str("job_name"), "__metrics_path__": t.str("metrics_path"), "__scheme__": cmp.Or(t.str("scheme"), "http"),
		"__scrape_interval__": cmp.Or(t.str("scrape_interval"), p.global.str("scrape_interval")),
		"__scrape_timeout__":  cmp.Or(t.str("scrape_timeout"), p.global.str("scrape_timeout")),
	}}
	for _, name := range []string{"module", "target", "hostname"} {
		if values := t.get("params", name).texts(); len(values) > 0 {
			j.labels["__param_"+name] = values[0] // The exporter only reads the first.
		}
	}
	j.rules, j.problem = parseRules(t.get("relabel_configs").items())
	return j
}

func (p *prometheus) targets(j *job, groups *tree) {
	for _, group := range groups.items() {
		labels := maps.Clone(j.labels)
		for _, l := range group.get("labels").fields() {
			if len(labels) < maxLabels {
				labels[l.key] = l.text
			}
			if !strings.HasPrefix(l.key, "__") && l.key != "module" {
				p.list("labels, which dmonitor doesn't have", l.key)
			}
		}
		for _, t := range group.get("targets").items() {
			p.target(j, t, maps.Clone(labels))
		}
	}
}

func (p *prometheus) target(j *job, t *tree, labels map[string]string) {
	c := &check{where: p.at(t), name: shownURL(t.text)}
	labels["__address__"] = t.text
	if j.problem != "" {
		j.get("relabel_configs").skip()
		p.fail(c, "%s", j.problem)
		return
	}
	for _, r := range j.rules {
		if !r.apply(labels) {
			p.off(c, "the relabel_configs of its job drop it")
			return
		}
	}
	if !strings.Contains(labels["__metrics_path__"], "probe") {
		return
	}
	j.probes = true
	target, module := labels["__param_target"], labels["__param_module"]
	if len(j.rules) == 0 { // Then the file is an excerpt.
		target, module = cmp.Or(target, t.text), cmp.Or(module, labels["module"])
	}
	if target == "" {
		p.fail(c, "the relabel_configs of its job set no __param_target")
		return
	}
	c.name = shownURL(target)
	labels["instance"] = cmp.Or(labels["instance"], labels["__address__"])
	c.wait = p.untilFiring(c, labels)
	c.interval = c.duration(&tree{key: "scrape_interval", text: labels["__scrape_interval__"]})
	c.timeout = c.duration(&tree{key: "scrape_timeout", text: labels["__scrape_timeout__"]})
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		if param, ok := strings.CutPrefix(name, "__param_"); ok && !slices.Contains([]string{"target", "module", "hostname"}, param) {
			c.differs("its parameter %s is not converted", param)
		}
	}
	if problem := p.probe(c, j, target, cmp.Or(module, "http_2xx"), labels["__param_hostname"]); problem != "" {
		p.fail(c, "%s", problem)
		return
	}
	p.add(c)
}

// probe sets what a target runs. It returns why that isn't possible.
func (p *prometheus) probe(c *check, j *job, target, name, hostname string) (problem string) {
	m := p.modules[name]
	switch guess := guessModule(name, target); {
	case m != nil:
		m, _ = m.clone() // What is used may depend on the target.
	case p.modules != nil:
		return "its module " + name + " is not in the file of blackbox_exporter; name the right one with --blackbox FILE"
	case guess == nil:
		return "its module " + name + " is not known without blackbox.yml; repeat the import with --blackbox FILE"
	default:
		m = guess
		const guessed = "blackbox.yml was not found, so what the module does is guessed from its name; repeat the import with --blackbox FILE"
		if usualModule().MatchString(name) {
			p.todo(p.at(j.tree), "module "+name+" of "+j.name, guessed)
		} else {
			c.loses(guessed)
		}
	}
	if limit := c.duration(m.get("timeout")); limit > 0 {
		c.timeout = min(cmp.Or(c.timeout, 10*time.Second), limit)
	}
	if problem = p.module(c, m, target, hostname); problem == "" {
		c.noteUnused(m, "module's setting", func(path string) bool { return !harmlessInModule().MatchString(path) })
	}
	return problem
}

var (
	// usualModule matches the names of modules that have no condition of their own in the exporter's examples.
	usualModule = pattern.Lazy(`^(?:https?_(?:post_)?2xx|(?:tcp|tls)_connect|ssh_banner|icmp|ping|grpc(?:_plain)?|websocket)(?:_(?:ip)?v?4)?$`)
	// harmlessInModule matches the settings that only say how the exporter reaches a target. All others decide the verdict.
	harmlessInModule = pattern.Lazy(`\.(?:source_ip_address|ttl|tos|payload_size|body_size_limit|proxy_from_environment|no_proxy|min_version)$`)
)

// guessModule returns what a module probably does. Most people take the names from the example of blackbox_exporter.
func guessModule(name, target string) *tree {
	has := func(words ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(strings.ToLower(name), w) })
	}
	var module string
	switch {
	case has("ssh"):
		module = "{prober: tcp, tcp: {query_response: [{expect: SSH-}]}}"
	case has("icmp", "ping"):
		module = "prober: icmp"
	case has("dns"):
		module = "prober: dns"
	case has("post"):
		module = "{prober: http, http: {method: POST}}"
	case has("http"):
		module = "prober: http"
	case has("tcp", "banner"), has("tls") && !has("grpc", "websocket"):
		module = fmt.Sprintf("{prober: tcp, tcp: {tls: %t}}", has("tls"))
	case has("grpc"):
		module = fmt.Sprintf("{prober: grpc, grpc: {tls: %t}}", has("tls") || !has("plain", "insecure"))
	case has("websocket"):
		module = "prober: websocket"
	case strings.Contains(target, "://"):
		module = "prober: http"
	default:
		return nil
	}
	docs, _ := parseYAML("", module)
	return docs[0]
}
