package dashboard

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const addPath = "/add"

// Test is a test that operators can add on the page: an included plugin that needs no arguments but the host. So nobody can run other
// programs, or other arguments, with a login for the page.
type Test struct {
	Name string `json:"name"`
	Does string `json:"does"` // such as "reads the greeting of an SSH server"
}

// addData is the data of the page with the form for new checks.
type addData struct {
	Tests    []Test
	Writable bool   // this node may add checks to its configuration folder
	Allowed  bool   // the reader may use the form
	Command  string // does the same, if this node may not
}

// Title returns the title of the browser's tab.
func (addData) Title() string { return "add checks" }

// usualTests are what most hosts need. The form shows them first, in this order.
var usualTests = []string{"ping", "http", "https", "tcp", "ssh", "smtp", "dns", "cert"}

// Usual returns the tests that the form shows at once.
func (a addData) Usual() (tests []Test) {
	for _, name := range usualTests {
		if i := slices.IndexFunc(a.Tests, func(t Test) bool { return t.Name == name }); i >= 0 {
			tests = append(tests, a.Tests[i])
		}
	}
	return tests
}

// More returns the others.
func (a addData) More() []Test {
	return slices.DeleteFunc(slices.Clone(a.Tests), func(t Test) bool { return slices.Contains(usualTests, t.Name) })
}

func (d *Dashboard) addForm(r *http.Request) (addData, error) {
	who := d.person(r)
	return addData{
		Allowed: who.Classic && who.Is(access.Operator),
		Tests:   append([]Test{}, d.o.Tests...), Writable: len(d.o.Tests) > 0 && confdir.CanAdd(d.o.Config), Command: "dmonitor add www.example.com https",
	}, nil
}

// addPage shows the form for files. An editor who may not use it gets the form for stored checks.
func (d *Dashboard) addPage(w http.ResponseWriter, r *http.Request) {
	if who := d.person(r); who.Is(access.Editor) && !who.Classic {
		redirect(w, r, editPath)
		return
	}
	page(d, "add", d.addForm)(w, r)
}

// addChecks creates the files of new checks in this node's configuration folder.
func (d *Dashboard) addChecks(w http.ResponseWriter, r *http.Request, name string) {
	_ = r.PostFormValue("host") // parses the form
	host, tests := strings.TrimSpace(r.PostForm.Get("host")), r.PostForm["test"]
	if len(tests) == 0 {
		d.fail(w, r, http.StatusBadRequest, "Nothing was added: choose a test.")
		return
	}
	if strings.Contains(host, "://") { // as browsers copy it
		d.fail(w, r, http.StatusBadRequest, "Nothing was added: write only the name of the host, such as www.example.com, not the address of a page.")
		return
	}
	folder := host
	if ascii, ok := confdir.ASCIIHost(host); ok {
		folder = ascii
	}
	var nodes []events.Presence
	d.watch.withBoard(r.Context(), func(b *board.Board) { nodes = b.Present(d.now()) })
	for _, test := range tests {
		if !slices.ContainsFunc(d.o.Tests, func(t Test) bool { return t.Name == test }) {
			d.fail(w, r, http.StatusBadRequest, "Nothing was added: "+events.Excerpt(test)+" can't be added on the page.")
			return
		}
		// A parent's check that fails suppresses notifications as a silence does.
		if d.refused(w, r, d.person(r).MaySilence(strings.Trim(folder, "[]")+"/"+test, "")) {
			return
		}
		if err := confdir.NoPlugin(nodes, test); err != nil && len(nodes) > 0 {
			d.fail(w, r, http.StatusBadRequest, "Nothing was added: "+err.Error()+". Install or repair the plugin first.")
			return
		}
	}
	done, problems, err := confdir.Add(d.o.Config, host, tests, nil)
	if len(problems) > 0 {
		p := problems[0]
		d.fail(w, r, http.StatusBadRequest, strings.TrimSuffix("Nothing was added: "+p.Message+". "+p.Remedy, " "))
		return
	}
	if err != nil {
		d.log.Warn().Err(err).Msgf("the operator %s, on the page: can't add checks of %s", name, host)
		f := d.frame(r, "add", addData{Allowed: true, Command: "dmonitor add " + host + " " + strings.Join(tests, " ")})
		d.show(w, http.StatusConflict, f)
		return
	}
	for _, c := range done.Created {
		d.access.Record(store.AuditEntry{Kind: store.AuditCheck, By: name, Action: "added", Target: c.String(), AsFile: true, Detail: store.AuditAsFile})
	}
	d.goBack(w, r, name, added(done))
}

// added reports what was done.
func added(done confdir.Addition) string {
	names := func(checks []events.Check) string {
		var all []string
		for _, c := range checks {
			all = append(all, c.String())
		}
		return strings.Join(all, ", ")
	}
	text := ""
	if len(done.Created) > 0 {
		text = fmt.Sprintf("Added %s. Every node soon runs %s.", names(done.Created), itThem(len(done.Created)))
	}
	var existing []events.Check
	for _, e := range done.Existing {
		existing = append(existing, e.Check)
	}
	if len(existing) > 0 {
		text += " Unchanged, because the file exists: " + names(existing) + "."
	}
	return strings.TrimSpace(text)
}
