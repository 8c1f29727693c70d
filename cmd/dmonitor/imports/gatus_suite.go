package imports

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var fromContext = pattern.Lazy(`\[CONTEXT\]\.([A-Za-z0-9_-]+(?:\.[A-Za-z0-9_-]+)*)`)

// suite converts endpoints that run one after the other into a web check with steps.
func (g *gatus) suite(s *tree) {
	c := g.newCheck(s)
	if s.get("enabled").isFalse() {
		g.off(c, "switched off in Gatus")
		return
	}
	context := map[string]string{} // texts, and placeholders for what steps have stored
	addContext(context, "", s.get("context"))
	taken := []string{"node", "host"} // These mean something else in a web check, or are text in the suite.
	s.walk(func(t *tree) {
		for _, m := range braces().FindAllStringSubmatch(t.text, -1) {
			taken = append(taken, m[1])
		}
	})
	c.interval = cmp.Or(c.duration(s.get("interval")), 10*time.Minute)
	c.muted = true // until a step has an alert
	var logins, steps []request
	for _, e := range s.get("endpoints").items() {
		r, login, problem := g.suiteStep(c, e, context, taken)
		if problem != "" {
			g.fail(c, "its step %s: %s", events.Excerpt(e.str("name")), problem)
			return
		}
		if len(steps) > 0 && r.client != steps[0].client || len(logins) > 0 && len(login) > 0 && login[0].url+login[0].login != logins[0].url+logins[0].login {
			g.fail(c, "its steps differ in client; all steps of a web check connect in the same way")
			return
		}
		steps = append(steps, r)
		if len(logins) == 0 {
			logins = login
		}
		c.timeout += cmp.Or(c.duration(e.get("client", "timeout")), defaultTimeout)
		g.alerts(c, e, cmp.Or(e.str("group"), s.str("group")))
		e.ignore("name", "interval")
	}
	c.waitForFirst()
	c.timeout = min(c.timeout, cmp.Or(c.duration(s.get("timeout")), 5*time.Minute))
	if len(steps) == 0 {
		g.fail(c, "it has no endpoints")
		return
	}
	if err := g.request(c, logins, steps...); err != nil {
		g.fail(c, "%v", err)
		return
	}
	c.tests = []string{testName(g.hide(s.str("name"))), "suite"}
	g.add(c)
}

func addContext(context map[string]string, above string, t *tree) {
	for _, kid := range t.fields() {
		if len(kid.kids) > 0 {
			addContext(context, above+kid.key+".", kid)
		} else if len(kid.text) <= events.MaxArgLen {
			context[above+kid.key] = kid.text
		}
	}
}

// suiteStep returns the request of a step, and adds what it stores to the context.
func (g *gatus) suiteStep(c *check, e *tree, context map[string]string, taken []string) (r request, logins []request, problem string) {
	link := strings.HasPrefix(e.peek("url").text, "[CONTEXT]")
	e.walk(func(t *tree) {
		if len(t.text) > maxBody {
			return
		}
		t.text = fromContext().ReplaceAllStringFunc(t.text, func(name string) string {
			value, ok := context[strings.TrimPrefix(name, "[CONTEXT].")]
			if !ok {
				problem = "it uses " + events.Excerpt(name) + ", which dmonitor can't provide"
			}
			if strings.HasPrefix(value, "{{") && (t.key == "url" || t.key == "body") {
				c.mayDiffer("suites in which a stored value is escaped for its place in a URL or a body, such as / as %2F, while Gatus sent it as it was")
			}
			return value
		})
	})
	if problem != "" {
		return r, nil, problem
	}
	if address := e.str("url"); !strings.HasPrefix(address, "http") && !(link && strings.HasPrefix(address, "{{")) {
		return r, nil, cmp.Or(unsetIn(e.str("url")), "a web check has only requests to web servers")
	}
	r, logins, problem = g.step(c, e)
	r.always = e.get("always-run").true()
	for _, t := range e.get("store").fields() {
		path, ok := strings.CutPrefix(t.text, "[BODY]")
		source, isPath := jsonPath(path)
		if path == "" {
			source = `body matches '(?s)^\s*(.*?)\s*$'`
		}
		delete(context, t.key)
		if !ok || !isPath {
			t.refuse()
			continue
		}
		name := strings.ReplaceAll(t.key, ".", "_")
		for slices.Contains(taken, name) {
			name += "_"
		}
		context[t.key], r.captures = "{{"+name+"}}", append(r.captures, [2]string{name, source})
		c.stored = append(c.stored, context[t.key])
		c.mayDiffer("suites that store a value, and unlike in Gatus fail if it is empty, null, longer than 8 KiB, a list or an object")
	}
	return r, logins, problem
}
