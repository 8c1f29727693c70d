package dashboard

import (
	"net/http"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/editor"
)

// editRoutes adds the pages that add and change checks.
func (d *Dashboard) editRoutes(mux router) {
	if d.o.Editor == nil {
		d.o.Editor = editor.New(editor.Options{Bus: d.bus, Node: d.o.Node, Config: d.o.Config})
	}
	for _, path := range []string{editPath, editPath + "/{host}/{test}"} {
		mux.HandleFunc("GET "+path, d.known(d.editPage))
		mux.HandleFunc("POST "+path, d.allowed(access.Editor, d.edit))
	}
	files := view{"add", d.addForm}
	mux.HandleFunc("GET "+addPath, d.known(func(w http.ResponseWriter, r *http.Request) {
		if who := d.person(r); who.Is(access.Editor) && !who.Classic {
			redirect(w, r, editPath)
			return
		}
		d.page(files)(w, r)
	}))
	mux.HandleFunc("GET /api"+addPath, d.known(d.api(files)))
	mux.HandleFunc("POST /do/add", d.writesFiles(d.addChecks))
}
