package dashboard

import (
	"maps"
	"net/http"
	"path"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk/filedesk"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// customerPagePath has the form that makes the status page of a group: /customer-page?group=acme.
const customerPagePath = "/customer-page"

// groupPageData is the data of that form.
type groupPageData struct {
	Sent     filedesk.GroupPage
	Writable bool          // otherwise she gets the file to copy
	ToCopy   filedesk.File // with its whole path
	Failure  string
	Mistakes confdir.Problems

	known events.Catalog
}

// Title returns the title of the browser's tab.
func (groupPageData) Title() string { return "Page for a customer" }

// Still keeps the page from being refreshed.
func (groupPageData) Still() {}

// Groups returns the names of all groups, sorted.
func (g groupPageData) Groups() []string { return slices.Sorted(maps.Keys(g.known.Groups)) }

// PageOf returns the name of a group's page; empty if it has none.
func (g groupPageData) PageOf(group string) string { return filedesk.PageOf(g.known, group) }

// Base returns the address below which customers find the pages; empty if the cluster doesn't know it.
func (g groupPageData) Base() string { return g.known.Cluster.CommonURL() }

// Address returns where customers find the page that has a file.
func (g groupPageData) Address(file string) string {
	return g.Base() + customer.Path + path.Base(path.Dir(file)) + "/"
}

// groupPage returns the form, or a refusal unless the person is an admin.
func (d *Dashboard) groupPage(r *http.Request, who access.Person, sent filedesk.GroupPage) (groupPageData, error) {
	if err := who.May(access.Admin, access.Everything); err != nil {
		return groupPageData{}, err
	}
	form := groupPageData{Sent: sent, Writable: d.mayUseFiles(who) == nil}
	if !d.watch.withBoard(r.Context(), func(b *board.Board) { form.known = b.Known() }) {
		return form, refusal.New(refusal.Unavailable, "the web page is still reading the configuration; try again in a moment")
	}
	return form, nil
}

func (d *Dashboard) groupPageForm(w http.ResponseWriter, r *http.Request) {
	form, err := d.groupPage(r, d.person(r), filedesk.GroupPage{Group: r.URL.Query().Get("group"), Monthly: true})
	if err != nil {
		d.failEdit(w, r, err)
		return
	}
	d.show(w, http.StatusOK, d.frame(r, "group_page", form))
}

// makeGroupPage saves the page's file. If this node's folder isn't writable, as with the package, it shows the file instead.
func (d *Dashboard) makeGroupPage(w http.ResponseWriter, r *http.Request, who access.Person) {
	form, err := d.groupPage(r, who, filedesk.GroupPage{
		Group: r.PostFormValue("group"), Title: r.PostFormValue("title"), Recipients: r.PostFormValue("address"), Monthly: r.PostFormValue("monthly") != "",
	})
	if err != nil {
		d.failEdit(w, r, err)
		return
	}
	var file filedesk.File
	if form.Writable {
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(folderWait)) // If that fails, the server's deadline applies.
		file, err = d.o.Files.AddGroupPage(detached(r), who, form.Sent)
	} else {
		file, err = form.Sent.File(form.known)
	}
	code := http.StatusOK
	switch {
	case err != nil:
		code, form.Failure = editFailure(err)
		form.Mistakes = filedesk.MistakesIn(err)
	case form.Writable:
		r.PostForm.Set("back", incidentsPath)
		d.goBack(w, r, who.Name, "Made the page of "+form.Sent.Group+". Give your customer its address: "+form.Address(file.Name))
		return
	default:
		form.ToCopy = file
		form.ToCopy.Name = path.Join(d.o.Config, file.Name)
	}
	d.show(w, code, d.frame(r, "group_page", form))
}
