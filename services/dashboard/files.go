package dashboard

import (
	"cmp"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/filedesk"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/view/board"
)

const (
	filesPath = "/files"
	filePath  = "/files/edit"
)

// fileAddress returns where a file is edited.
func fileAddress(name string) string { return filePath + "?name=" + url.QueryEscape(name) }

// mayUseFiles returns a refusal unless a person may edit this node's files.
func (d *Dashboard) mayUseFiles(who access.Person) error {
	if d.o.Files == nil {
		return refusal.New(refusal.Conflict, "this process has no configuration folder, so edit the files on a node")
	}
	return d.o.Files.May(who)
}

// forFiles returns a handler that calls next only for those who may.
func (d *Dashboard) forFiles(next personal) personal {
	return func(w http.ResponseWriter, r *http.Request, who access.Person) {
		if err := d.mayUseFiles(who); err != nil {
			d.failEdit(w, r, err)
			return
		}
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(folderWait)) // If that fails, the server's deadline applies.
		next(w, r, who)
	}
}

// showsFiles is forFiles for a page.
func (d *Dashboard) showsFiles(next personal) plain {
	return func(w http.ResponseWriter, r *http.Request) { d.forFiles(next)(w, r, d.person(r)) }
}

// failEdit answers with a page that has an error of a desk.
func (d *Dashboard) failEdit(w http.ResponseWriter, r *http.Request, err error) {
	code, text := editFailure(err)
	if refusal.Is(err, refusal.Unidentified) {
		code = http.StatusForbidden // see pageStatus
	}
	d.fail(w, r, code, text)
}

// filesData is the data of the list of files.
type filesData struct {
	filedesk.Listing
	Find               string
	Examples, Channels []filedesk.Example
}

// Title returns the title of the browser's tab.
func (filesData) Title() string { return "Files" }

// Still keeps the page from reading the whole folder again and again.
func (filesData) Still() {}

func (d *Dashboard) filesPage(w http.ResponseWriter, r *http.Request, who access.Person) {
	find := strings.TrimSpace(r.URL.Query().Get("find"))
	listing, err := d.o.Files.List(r.Context(), who, find)
	if err != nil {
		d.failEdit(w, r, err)
		return
	}
	d.show(w, http.StatusOK, d.frame(r, "files", filesData{listing, find, filedesk.Examples(), filedesk.ChannelExamples()}))
}

// filePage shows the editor: with a file, with an example, or empty.
func (d *Dashboard) filePage(w http.ResponseWriter, r *http.Request, who access.Person) {
	q := r.URL.Query()
	form := fileForm{Name: q.Get("name")}
	example, isExample := filedesk.ExampleOf(q.Get("example"))
	if isExample {
		own, _ := who.File()
		form.Zone = cmp.Or(own.Zone, d.o.Files.Node.Zone, "UTC")
		form.File = example.For(d.anyHost(r), form.Zone)
	}
	if form.Name != "" {
		existing, err := d.o.Files.Open(r.Context(), who, form.Name)
		switch {
		case refusal.Is(err, refusal.NotFound): // She may create it.
			form.Notes = existing.Notes
			d.copyFromGroup(r, who, &form)
		case err != nil:
			d.failEdit(w, r, err)
			return
		case isExample:
			form.File = form.Beside(existing)
		default:
			form.File = existing
		}
	}
	if form.Revision != "" { // Her own lines keep their zone.
		form.Zone = ""
	}
	form.Shared = d.sharedBy(r, form.Name, q.Get("host"))
	d.show(w, http.StatusOK, d.frame(r, "files_edit", form))
}

// anyHost returns a host with a check, for an example; empty if there is none. It prefers one without a maintenance window, because the name
// of that example can be changed only while the file is new.
func (d *Dashboard) anyHost(r *http.Request) string {
	var first, firstWithout string
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		known := b.Known()
		for c := range known.Checks {
			first = min(cmp.Or(first, c.Host), c.Host)
			if len(known.Hosts[c.Host].Windows) == 0 {
				firstWithout = min(cmp.Or(firstWithout, c.Host), c.Host)
			}
		}
	})
	return cmp.Or(firstWithout, first)
}

// saveFile saves or deletes a file. After a refusal it shows the editor again, with what was typed.
func (d *Dashboard) saveFile(w http.ResponseWriter, r *http.Request, who access.Person) {
	c := filedesk.Change{
		Name: strings.TrimSpace(r.PostFormValue("name")), Revision: r.PostForm.Get("revision"), Text: r.PostForm.Get("text"),
		Delete: r.PostForm.Get("do") == "delete", Confirmed: r.PostForm["confirmed"], Host: r.Host,
	}
	c.Name = strings.TrimPrefix(c.Name, d.o.Files.Node.Config+"/") // as the manual writes it
	err := d.o.Files.Save(detached(r), who, c)
	if err == nil {
		back, done := fileAddress(c.Name), "Saved "+c.Name+"."
		if c.Delete {
			back, done = filesPath, "Deleted "+c.Name+" from this node."
		}
		r.PostForm.Set("back", back)
		d.goBack(w, r, who.Name, done)
		return
	}
	form := fileForm{Name: c.Name, Text: c.Text, Revision: c.Revision, Mistakes: filedesk.MistakesIn(err), Deleting: c.Delete}
	code, text := editFailure(err)
	form.Failure = text
	if refused, ok := refusal.As(err); ok {
		form.Warnings = refused.Warnings
	}
	if refusal.Is(err, refusal.Outdated) {
		theirs, _ := d.o.Files.Open(r.Context(), who, c.Name) // If it is gone, she can create it again.
		form.Theirs = &theirs
		form.Revision = theirs.Revision
	}
	d.show(w, code, d.frame(r, "files_edit", form))
}
