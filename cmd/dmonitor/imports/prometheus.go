package imports

import (
	"cmp"
	"io/fs"
	"path"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/confdir"
)

// prometheus is prometheus.yml with the files beside it.
type prometheus struct {
	*draft
	beside  fs.FS
	modules *tree // of blackbox_exporter
	global  *tree
}

// Prometheus converts the targets of blackbox_exporter in prometheus.yml. Beside is the folder in which that file is: it may have the
// lists of targets and the modules (blackbox.yml).
func Prometheus(o Options, file string, data []byte, beside fs.FS) (Result, error) {
	docs, err := parseYAML(file, readText(data))
	if err != nil {
		return Result{}, err
	}
	p := &prometheus{draft: newDraft(o, "Prometheus", file), beside: beside, modules: &tree{}, global: &tree{}}
	for _, name := range []string{"blackbox.yml", "blackbox.yaml", "blackbox_exporter/blackbox.yml", "blackbox/blackbox.yml", "blackbox-exporter.yml"} {
		if text, err := fs.ReadFile(beside, name); err == nil {
			docs, err := parseYAML(name, readText(text))
			if err != nil {
				return Result{}, err
			}
			if len(docs) > 0 {
				p.modules = docs[0].get("modules")
			}
			break
		}
	}
	if len(docs) == 0 || len(docs[0].get("scrape_configs").items)+len(docs[0].get("scrape_config_files").items) == 0 {
		return Result{}, inputError(file, 0, "no scrape_configs; is it prometheus.yml?")
	}
	p.global = docs[0].get("global")
	p.jobs(file, docs[0].get("scrape_configs"))
	for _, pattern := range docs[0].get("scrape_config_files").texts() {
		for _, name := range p.find(pattern) {
			more, err := p.readYAML(name)
			if err != nil || more == nil {
				p.todo(name, "scrape_config_files", "the file can't be read")
				continue
			}
			p.jobs(name, more.get("scrape_configs"))
		}
	}
	r := p.finish()
	r.Rest = append(r.Rest, "no recipients: they are in Alertmanager; create alert.d/ADDRESS for each person")
	return r, nil
}

// find returns the files that a path in the configuration means. It may be the path on another machine, so the end of it is tried, too.
func (p *prometheus) find(pattern string) []string {
	parts := strings.Split(strings.Trim(path.Clean("/"+pattern), "/"), "/")
	for i := range parts {
		if found, err := fs.Glob(p.beside, path.Join(parts[i:]...)); err == nil && len(found) > 0 {
			return found
		}
	}
	return nil
}

func (p *prometheus) readYAML(name string) (*tree, error) {
	data, err := fs.ReadFile(p.beside, name)
	if err != nil {
		return nil, err
	}
	docs, err := parseYAML(name, readText(data))
	if err != nil || len(docs) == 0 {
		return nil, err
	}
	return docs[0], nil
}

func (p *prometheus) jobs(file string, list *tree) {
	for _, job := range list.items {
		p.file = file
		name := job.get("job_name").text
		if !strings.Contains(job.get("metrics_path").text, "probe") {
			p.left("scrape job", "not for blackbox_exporter; dmonitor collects no metrics")
			continue
		}
		for _, r := range job.get("relabel_configs").items {
			if r.get("target_label").text == "__param_target" && (r.get("replacement").text != "" && r.get("replacement").text != "$1" || r.get("regex").text != "") {
				p.addDifference(p.at(r.line), "job "+name, "its targets are rewritten (relabel_configs), which is not done here")
			}
		}
		p.targets(job, job.get("static_configs"), file)
		for _, files := range job.get("file_sd_configs").items {
			for _, pattern := range files.get("files").texts() {
				p.listed(job, pattern, p.at(files.line))
			}
		}
		for _, key := range job.keys {
			if strings.HasSuffix(key, "_sd_configs") && key != "file_sd_configs" {
				p.todo(p.at(job.get(key).line), "job "+name, "its targets come from %s; a program in groups.d can list them", strings.TrimSuffix(key, "_configs"))
			}
		}
	}
}

// listed reads the targets from files beside the configuration.
func (p *prometheus) listed(job *tree, pattern, where string) {
	found := p.find(pattern)
	if len(found) == 0 {
		p.todo(where, "job "+job.get("job_name").text, "its list of targets %s is not beside the file; copy it there, and repeat the import", pattern)
	}
	for _, name := range found {
		list, err := p.readYAML(name) // JSON is YAML, too.
		if err != nil || list == nil {
			p.todo(name, "job "+job.get("job_name").text, "the list of targets can't be read")
			continue
		}
		p.targets(job, list, name)
	}
}

func (p *prometheus) targets(job, groups *tree, file string) {
	p.file = file
	for _, group := range groups.items {
		for _, target := range group.get("targets").items {
			module := cmp.Or(strings.Join(job.get("params", "module").texts(), ","), group.get("labels", "__param_module").text, group.get("labels", "module").text)
			c := &check{where: p.at(target.line), name: shownURL(target.text)}
			for _, t := range []*tree{job, p.global} {
				if d, err := confdir.ParseDuration(t.get("scrape_interval").text); err == nil && c.interval == 0 {
					c.interval = d
				}
			}
			if problem := p.run(c, target.text, module); problem != "" {
				p.fail(c.where, c.name, "%s", problem)
				continue
			}
			p.add(c)
		}
	}
}

// prober returns what a module does, by its definition or else by its name, which most people take from the example of blackbox_exporter.
func (p *prometheus) prober(name, target string) (kind string, module *tree) {
	if m := p.modules.get(name); m.get("prober").text != "" {
		for _, line := range m.get("tcp", "query_response").items {
			if strings.Contains(line.get("expect").text, "SSH-") {
				return "ssh", m
			}
		}
		return m.get("prober").text, m
	}
	for _, known := range [][2]string{{"ssh", "ssh"}, {"icmp", "icmp"}, {"ping", "icmp"}, {"dns", "dns"}, {"http", "http"}, {"tcp", "tcp"}, {"tls", "tcp"}, {"banner", "tcp"}} {
		if strings.Contains(strings.ToLower(name), known[0]) {
			return known[1], &tree{}
		}
	}
	if strings.Contains(target, "://") {
		return "http", &tree{}
	}
	return "", &tree{}
}

// run sets what a target runs. It returns why that isn't possible.
func (p *prometheus) run(c *check, target, name string) (problem string) {
	kind, m := p.prober(name, target)
	_, withoutScheme, has := strings.Cut(target, "://")
	if !has {
		withoutScheme = target
	}
	host, port := splitTarget(withoutScheme)
	if host == "" {
		return "it has no host"
	}
	switch kind {
	case "http":
		return p.web(c, target, m.get("http"))
	case "icmp":
		c.host, c.plugin, c.address, c.tests = p.host(host, c.where), "ping", true, []string{"ping"}
	case "ssh":
		c.host, c.plugin, c.address, c.tests = p.host(host, c.where), "ssh", true, []string{"ssh", testName("ssh-" + port)}
		if port != "" && port != "22" {
			c.args = []string{"-p", port}
		}
	case "tcp":
		if port == "" {
			return "it has no port"
		}
		p.connection(c, host, port)
		if m.get("tcp", "tls").true() {
			c.plugin, c.tests = "cert", []string{"cert", "cert-" + port}
			c.args = append(c.args, "-c", "0") // It only has to be valid now.
			if m.get("tcp", "tls_config", "insecure_skip_verify").true() {
				c.args = append(c.args, "--insecure")
			}
		}
		if len(m.get("tcp", "query_response").items) > 0 {
			p.addDifference(c.where, c.name, "the dialogue of the module %s is not converted; see -s and -e in docs/plugins.md", name)
		}
	case "dns":
		c.host, c.plugin, c.address, c.tests = p.host(host, c.where), "dns", true, []string{"dns", testName("dns-" + m.get("dns", "query_name").text)}
		if q := m.get("dns", "query_name").text; q != "" {
			c.args = []string{"-l", q, "-T", cmp.Or(m.get("dns", "query_type").text, "A")}
		}
		if port != "" && port != "53" {
			c.args = append(c.args, "-p", port)
		}
	default:
		return "the module " + cmp.Or(name, "of its job") + " is not known; copy blackbox.yml beside the file, and repeat the import"
	}
	return ""
}

func (p *prometheus) web(c *check, target string, m *tree) (problem string) {
	if !strings.Contains(target, "://") {
		target = "http://" + target
	}
	r := request{
		url: target, follow: !m.get("no_follow_redirects").true() && !m.get("follow_redirects").isFalse(), statuses: "200-299",
		method: m.get("method").text, body: m.get("body").text, insecure: m.get("tls_config", "insecure_skip_verify").true(),
	}
	if codes := m.get("valid_status_codes").texts(); len(codes) > 0 {
		r.statuses = strings.Join(codes, ",")
	}
	for _, name := range m.get("headers").keys {
		r.headers = append(r.headers, [2]string{name, m.get("headers", name).text})
	}
	if user := m.get("basic_auth", "username").text; user != "" {
		r.login = user + ":" + m.get("basic_auth", "password").text
	}
	if err := p.request(c, r); err != nil {
		return err.Error()
	}
	for key, option := range map[string][]string{"fail_if_body_not_matches_regexp": {"-r"}, "fail_if_body_matches_regexp": {"--invert-regex", "-r"}} {
		for i, pattern := range m.get(key).texts() {
			if i > 0 || len(m.get("fail_if_body_not_matches_regexp").items) > 0 && key == "fail_if_body_matches_regexp" {
				p.addDifference(c.where, c.name, "a check has one pattern for the page, so %s is not converted", quoteYAML(pattern))
				continue
			}
			c.args = append(append(c.args, option...), pattern)
		}
	}
	return ""
}
