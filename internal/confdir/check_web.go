package confdir

import (
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/goccy/go-yaml/ast"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

// The keys of a web check, in the order of its arguments. That order doesn't depend on the file, so that equal checks are equal on the bus.
var (
	webKeys = []string{
		"url", "address", "proxy", "ip", "each-address", "insecure", "cleartext", "ca-file", "client-cert", "client-key", "redirects", "method",
		"headers", "basic-auth", "body", "json", "assert", "warn", "steps",
	}
	stepMethods = []string{"get", "head", "post", "put", "patch", "delete", "options"}
	stepKeys    = slices.Concat(stepMethods, []string{"always", "redirects", "headers", "basic-auth", "body", "json", "assert", "warn", "capture"})
)

// hostOption tells a web check whose URL is only a path where its host is.
const hostOption = "--host="

// webFile is a web check while its file is read.
type webFile struct {
	*lines
	entries []webcheck.Entry
	origins []origin // of each entry
	options []string // those that all included plugins have
}

// origin is where an entry stands in the file.
type origin struct {
	key  string
	line int
}

// webCheck compiles the keys of a web check to a plugin and its arguments.
func (p *checkParser) webCheck(fields []field) {
	fields = inOrder(fields, webKeys)
	if len(fields) == 0 || !p.isWebCheck(fields[0]) {
		return
	}
	w, before := &webFile{lines: &p.lines}, len(p.problems)
	for _, f := range fields {
		w.set(f)
	}
	if len(p.problems) > before {
		return // What is left of it would have further mistakes.
	}
	host, entries := p.def.Host, slices.Clone(w.entries)
	if strings.HasPrefix(p.file, GroupsDir+"/") {
		host = addressPlaceholder
		for i, e := range entries {
			entries[i].Value = strings.NewReplacer(hostPlaceholder, anyHost, addressPlaceholder, anyHost).Replace(e.Value)
		}
	}
	check, mistakes := webcheck.New(entries)
	for _, m := range mistakes {
		at := w.origins[m.Entry]
		p.report(at.line, at.key+": "+m.Message, m.Remedy)
	}
	if check == nil {
		return
	}
	if err := events.ValidateHost(check.Address); check.Address != "" && err != nil {
		p.report(p.at["address"], "address: "+err.Error(), "write for example 192.0.2.7")
	}
	p.def.Plugin, p.def.Args, p.secrets = events.WebPlugin, w.args(), append(p.secrets, check.Secrets...)
	if check.OnHost() {
		p.def.Args = append(p.def.Args, hostOption+host)
	}
}

// isWebCheck reports whether the keys of the file fit together. First is the first of the keys of a web check.
func (p *checkParser) isWebCheck(first field) bool {
	if len(p.problems) > 0 && first.key != "url" { // The url may be what is wrong.
		return false
	}
	if first.key != "url" {
		p.report(first.line, first.key+": only a web check has this key", "add a line such as url: https://shop.example.com/health")
		return false
	}
	for _, pair := range [][3]string{
		{"plugin", "url", "a web check needs no plugin; remove the line"},
		{"args", "url", "a web check has keys instead, such as method, headers and assert"},
		{"secrets", "url", "remove the line, and write {{secret.NAME}} where the value belongs"},
		{"address", "proxy", "the proxy chooses the address"},
		{"each-address", "proxy", "the proxy chooses the address"},
	} {
		if p.at[pair[0]] > 0 && p.at[pair[1]] > 0 {
			p.report(p.at[pair[0]], pair[0]+": can't be used with "+pair[1], pair[2])
		}
	}
	if line := p.at["client-key"]; line > 0 && p.at["client-cert"] == 0 {
		p.report(line, "client-key: the certificate is missing", "add client-cert")
	}
	return true
}

// inOrder returns the fields that have one of the keys, in the order of the keys.
func inOrder(fields []field, keys []string) []field {
	fields = slices.DeleteFunc(slices.Clone(fields), func(f field) bool { return !slices.Contains(keys, f.key) })
	slices.SortFunc(fields, func(a, b field) int { return slices.Index(keys, a.key) - slices.Index(keys, b.key) })
	return fields
}

func (w *webFile) set(f field) {
	switch f.key {
	case "headers":
		w.pairs(f, "header", ": ", `{Accept: application/json}`)
	case "capture":
		w.pairs(f, "capture", " from ", "{token: $.token}")
	case "assert", "warn":
		if len(f.vals) == 0 {
			w.report(f.line, f.key+": the list is empty", "remove the line")
		}
		for _, s := range f.vals {
			w.add(f.key, s.line, f.key, strings.TrimSpace(s.text))
		}
	case "insecure", "cleartext", "always":
		if w.boolean(f) {
			w.add(f.key, f.line, f.key, "true")
		}
	case "each-address":
		if w.boolean(f) {
			w.options = append(w.options, "--each-address")
		}
	case "json":
		if text, ok := w.jsonBody(f); ok {
			w.body(f, text)
		}
	case "steps":
		w.steps(f)
	default:
		if s, ok := w.one(f); ok {
			w.setText(f, s.text)
		}
	}
}

func (w *webFile) setText(f field, text string) {
	isURL := f.key == "url" || slices.Contains(stepMethods, f.key)
	switch {
	case isURL && HasWhiteSpace(strings.TrimSpace(text)):
		w.report(f.line, f.key+": the URL has white space", "write one URL, with %20 for a space")
	case f.key == "body":
		w.body(f, text)
	case f.key == "redirects":
		w.add(f.key, f.line, f.key, strings.ToLower(strings.TrimSpace(text)))
	case f.key == "ip" && text != "4" && text != "6":
		w.report(f.line, "ip: "+quoted(text)+" is no version of IP", "write 4 or 6")
	case f.key == "ip":
		w.options = append(w.options, "--ipv"+text)
	case slices.Contains(stepMethods, f.key):
		w.add(f.key, f.line, "step", strings.ToUpper(f.key)+" "+strings.TrimSpace(text))
	default:
		w.add(f.key, f.line, f.key, strings.TrimSpace(text))
	}
}

// placeholder matches one such as {{ secret.key }}.
var placeholder = regexp.MustCompile(`\{\{[^{}\n]*\}\}`)

// HasWhiteSpace reports whether a URL has white space outside of its placeholders. It may be several URLs, of which only the first would be
// requested.
func HasWhiteSpace(url string) bool {
	return strings.ContainsFunc(placeholder.ReplaceAllString(url, ""), unicode.IsSpace)
}

// add adds an entry that comes from a key in a line.
func (w *webFile) add(key string, line int, entry, value string) {
	switch {
	case len(value) > webcheck.MaxEntry:
		w.report(line, fmt.Sprintf("%s: %d bytes", key, len(value)), fmt.Sprintf("at most %d are allowed", webcheck.MaxEntry))
	case strings.ContainsRune(value, 0) || !utf8.ValidString(value):
		w.report(line, key+": has bytes that are not text", "remove them")
	case len(w.entries)+len(w.options) == webcheck.MaxEntries:
		w.report(line, fmt.Sprintf("more than %d requests, headers, conditions, captures and options", webcheck.MaxEntries), "divide them among several checks")
	}
	w.entries, w.origins = append(w.entries, webcheck.Entry{Key: entry, Value: value}), append(w.origins, origin{key, line})
}

// body adds a body in pieces that fit into arguments. No piece ends inside a character or a group's placeholder.
func (w *webFile) body(f field, text string) {
	if len(text) > webcheck.MaxSent {
		w.report(f.line, fmt.Sprintf("%s: %d bytes", f.key, len(text)), fmt.Sprintf("at most %d are allowed", webcheck.MaxSent))
		return
	}
	for len(text) > webcheck.MaxEntry {
		end := webcheck.MaxEntry
		if i := strings.LastIndexByte(text[:end], '$'); i > end-len(addressPlaceholder) {
			end = i
		}
		for end > webcheck.MaxEntry-utf8.UTFMax && !utf8.RuneStart(text[end]) {
			end--
		}
		w.add(f.key, f.line, f.key, text[:end])
		text = text[end:]
	}
	w.add(f.key, f.line, f.key, text)
}

// pairs adds an entry for each key of a map.
func (w *webFile) pairs(f field, entry, between, example string) {
	m, ok := f.node.(*ast.MappingNode)
	if !ok {
		w.report(f.line, f.key+": want names with values", "write for example "+f.key+": "+example)
		return
	}
	var pairs []pair
	for _, kv := range m.Values {
		pairs = append(pairs, pair{keyText(kv.Key), lineOf(kv.Key), kv.Value})
	}
	if !w.lines.entries(&f, pairs) {
		return
	}
	for _, e := range f.entries {
		if strings.Contains(e.key, between) {
			w.report(e.line, f.key+": a name can't have spaces", "write for example "+f.key+": "+example)
		}
		w.add(f.key, e.line, entry, e.key+between+e.value.text)
	}
}

func (w *webFile) steps(f field) {
	const example = `begin each step with a line such as "- get: /orders"`
	list, ok := f.node.(*ast.SequenceNode)
	if !ok || len(list.Values) == 0 {
		w.report(f.line, "steps: want a list of requests", example)
		return
	}
	for _, item := range list.Values {
		m, ok := item.(*ast.MappingNode)
		if !ok {
			w.report(lineOf(item), "steps: want a method and a path", example)
			continue
		}
		before := len(w.problems)
		fields := inOrder(w.mapping(m, stepKeys), stepKeys)
		switch methods := inOrder(fields, stepMethods); {
		case len(methods) == 0 && len(w.problems) == before:
			w.report(lineOf(item), "steps: this step has no request", example)
		case len(methods) > 1:
			w.report(max(methods[0].line, methods[1].line), "steps: this step has "+methods[0].key+" and "+methods[1].key, example)
		}
		for _, f := range fields {
			w.set(f)
		}
	}
}

func (w *webFile) args() []string {
	var args []string
	for _, e := range w.entries {
		args = append(args, e.Arg())
	}
	return append(args, w.options...)
}

// atAddress makes the web checks of a host use the address from its _host.
func atAddress(checks []events.Definition, h events.HostFile) {
	for _, d := range checks {
		if i := slices.Index(d.Args, hostOption+h.Host); i >= 0 && h.Address != "" && slices.ContainsFunc(d.Args, isURLOption) {
			d.Args[i] = hostOption + h.Address
		}
	}
}

func isURLOption(arg string) bool { return strings.HasPrefix(arg, "--url=") }

// bracketed puts a group's placeholder in brackets if it is the host of a URL and stands for an IPv6 address.
func bracketed(arg, placeholder, value string) string {
	if a, err := netip.ParseAddr(value); err != nil || a.Is4() {
		return arg
	}
	return strings.Replace(arg, "://"+placeholder, "://["+placeholder+"]", 1)
}
