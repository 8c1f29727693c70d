package dashboard

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// editData is the data of the editor's page.
type editData struct {
	editor.Form
	Existing bool         // the address names the check, and its names can't change
	Revision string       // that the form began with
	Stored   *store.Check // as it is stored now; nil: it isn't
	Address  string       // of a stored heartbeat check
	Guessed  bool         // see jobAddress
	NodeZone string       // of a schedule that names none

	List     *listData // nil: no list was sent
	Tried    *editor.Tried
	Valid    bool // it could be saved
	Failure  string
	Problems confdir.Problems
	Focus    string // where the keyboard continues

	Defaults events.Definition
	Nodes    []string
	Groups   []string
	Audience string // see oncall.Audience
	MayGroup bool
	moved    []string // see editor.Outcome.Groups
}

// editKind is a kind of form, and its tab.
type editKind struct {
	Kind editor.Kind
	Name string
}

var editKinds = []editKind{{editor.KindURL, "URL"}, {editor.KindHost, "Host or port"}, {editor.KindHeartbeat, "Cron job"}, {editor.KindText, "File"}}

func kindOf(text string) editor.Kind {
	return editKinds[max(0, slices.IndexFunc(editKinds, func(k editKind) bool { return string(k.Kind) == text }))].Kind
}

// newForm returns the form for a new check.
func newForm(q url.Values) editor.Form {
	return editor.Form{Kind: kindOf(q.Get("kind")), Host: q.Get("host"), Plugin: "ping", Rules: []editor.Rule{{Operator: "=="}}}
}

// readForm returns what was typed. The names are those of c, unless it is the zero check.
func readForm(v url.Values, c events.Check) editor.Form {
	get := func(name string) string { return strings.TrimSpace(strings.ReplaceAll(v.Get(name), "\r\n", "\n")) }
	f := editor.Form{
		Kind: kindOf(v.Get("kind")), Host: get("host"), Test: get("test"), URL: get("url"), Headers: get("headers"), Plugin: get("plugin"), Port: get("port"),
		Expect: get("expect"), Grace: get("grace"), ID: get("id"), Interval: get("interval"), Agree: get("agree"), Timeout: get("timeout"),
		Zone: get("zone"), Insecure: get("insecure") != "", Retries: get("retries"), Group: get("group"),
		For: get("for"), Recipients: get("recipients"), Note: get("note"), Text: strings.ReplaceAll(v.Get("text"), "\r\n", "\n"),
	}
	for i := range min(len(v["field"]), len(v["operator"]), len(v["value"]), len(v["otherwise"])) {
		f.Rules = append(f.Rules, editor.Rule{
			Field: strings.TrimSpace(v["field"][i]), Operator: v["operator"][i], Value: strings.TrimSpace(v["value"][i]), Warn: v["otherwise"][i] == "warn",
		})
	}
	if f.IsList() {
		f.URL = v.Get("url") // Blank lines at its beginning count for the numbers of the others.
	}
	f = f.Pasted()
	if c != (events.Check{}) {
		f.Host, f.Test = c.Host, c.Test
	}
	return f
}

// complete returns an error if a field is empty without which the file would be one of another kind.
func (e *editData) complete() error {
	var text string
	switch c := e.Check(); {
	case e.Kind == editor.KindURL && e.URL == "":
		text = "paste the URL to check, such as https://shop.example.com/health"
	case e.Kind == editor.KindHeartbeat && e.Expect == "":
		text = "say when the job runs, such as: daily 03:00"
	case c.Host == "":
		text = "name the host, such as www.example.com"
	case c.Test == "":
		text = "give the check a name, such as backup"
	case c.Validate() != nil:
		text = c.Validate().Error()
	default:
		return nil
	}
	return refusal.New(refusal.Invalid, text)
}

// refused shows an error in the form, and returns the status of the response.
func (e *editData) refused(err error) (code int) {
	code, e.Failure = editFailure(err)
	e.Problems = editor.MistakesIn(err)
	e.Focus = "failure"
	if code == http.StatusPreconditionFailed && e.Existing {
		e.Failure, e.Revision = e.Check().String()+" was deleted while you were editing it. Save again to add it anew.", ""
		if s := e.Stored; s != nil {
			e.Revision = s.Revision
			e.Failure = s.By + " changed this check while you were editing it. Save again to replace that version with yours."
		}
	}
	return code
}

func (e *editData) removeRule(i int) {
	if i >= 0 && i < len(e.Rules) {
		e.Rules = slices.Delete(e.Rules, i, i+1)
	}
	e.Focus = "condition"
}

// Title returns the title of the browser's tab.
func (e *editData) Title() string {
	if e.Existing {
		return "edit " + e.Check().String()
	}
	return "add a check"
}

// Still keeps the page from being refreshed.
func (*editData) Still() {}

// Kinds returns the tabs.
func (*editData) Kinds() []editKind { return editKinds }

// Operators returns the choices for a condition.
func (*editData) Operators() []string { return editor.Operators() }

// Tests returns the choices for a host.
func (*editData) Tests() []editor.Plugin { return editor.Plugins() }

// CanTry reports whether the check runs something.
func (e *editData) CanTry() bool {
	return e.Kind != editor.KindHeartbeat && !strings.Contains("\n"+e.Text, "\nexpect:")
}

// Path returns where the file would be in a configuration folder.
func (e *editData) Path() string {
	c := e.Check()
	return confdir.HostsDir + "/" + cmp.Or(c.Host, "HOST") + "/" + cmp.Or(c.Test, "NAME")
}

// HasMore reports whether one of the folded settings is used.
func (e *editData) HasMore() bool {
	return e.Headers+e.Timeout+e.Retries+e.For+e.Recipients+e.Note != ""
}

// editChoice is an option of a list.
type editChoice struct {
	Value, Name string
	Chosen      bool
}

// editChoices returns the default, the usual values and the chosen one.
func editChoices(chosen, byDefault string, usual []string, name func(string) string) []editChoice {
	all := []editChoice{{"", name(byDefault) + " (default)", chosen == ""}}
	if chosen != "" && !slices.Contains(usual, chosen) {
		usual = append(usual, chosen)
	}
	for _, v := range usual {
		all = append(all, editChoice{v, name(v), v == chosen})
	}
	return all
}

// Intervals returns the choices for how often the check runs.
func (e *editData) Intervals() []editChoice {
	return editChoices(e.Interval, confdir.Duration(e.Defaults.Interval.Duration()), []string{"10s", "30s", "1m", "5m", "15m", "1h", "24h"},
		func(v string) string { return v })
}

// Agrees returns the choices for how many nodes must agree.
func (e *editData) Agrees() []editChoice {
	var usual []string
	for n := range e.Nodes {
		usual = append(usual, strconv.Itoa(n+1))
	}
	all := editChoices(e.Agree, strconv.Itoa(e.Defaults.Agree), usual, func(v string) string { return fmt.Sprintf("%s of %d", v, len(e.Nodes)) })
	if e.Defaults.AutoAgree {
		all[0].Name = "2, or 1 if only one site checks it (default)"
	}
	return all
}

// fileLine is a line of a check's file.
type fileLine struct {
	Key, Rest string
	Wrong     bool
}

func fileLines(text string, problems confdir.Problems) (all []fileLine) {
	for line := range strings.Lines(text) {
		l := fileLine{Rest: strings.TrimSuffix(line, "\n")}
		if key, rest, ok := strings.Cut(l.Rest, ":"); ok && !strings.ContainsAny(key, " #{") {
			l.Key, l.Rest = key+":", rest
		}
		l.Wrong = slices.ContainsFunc(problems, func(p confdir.Problem) bool { return p.Line == len(all)+1 })
		all = append(all, l)
	}
	return all
}

// Lines returns the file that the form stands for.
func (e *editData) Lines() []fileLine {
	if e.Many() {
		return fileLines(e.Sample().File(), e.Problems)
	}
	return fileLines(e.File(), e.Problems)
}

// Many reports whether the form is about a list of new checks.
func (e *editData) Many() bool { return !e.Existing && e.IsList() }

// fileData is the data of the page about a check that a file defines.
type fileData struct {
	*editor.File
	Shared *sharedFile
}

// Title returns the title of the browser's tab.
func (f fileData) Title() string { return "the file of " + f.Check.String() }

// Still keeps the page from being refreshed.
func (fileData) Still() {}

// Lines returns what the file says.
func (f fileData) Lines() []fileLine { return fileLines(f.Settings(), nil) }
