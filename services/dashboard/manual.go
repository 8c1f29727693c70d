package dashboard

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"time"
)

const manualPath = "/manual"

// installedManual returns the folder in which this program's manual belongs: /usr/share/doc/dmonitor/html for /usr/bin/dmonitor.
func installedManual() string {
	program, err := os.Executable()
	if err != nil {
		return ""
	}
	return filepath.Join(filepath.Dir(program), "../share/doc/dmonitor/html")
}

// hasManual reports whether the manual is installed now. Small systems keep a package's folders in /usr/share/doc, but not its files.
func (d *Dashboard) hasManual() bool {
	_, err := fs.Stat(os.DirFS(d.o.Manual), "operations/runbook.html")
	return err == nil
}

// manual serves a file of the manual. http.FileServer would list folders, and redirect index.html to an address that tidy changes.
func (d *Dashboard) manual(w http.ResponseWriter, r *http.Request) {
	if !d.hasManual() {
		d.fail(w, r, http.StatusNotFound, "The manual isn't installed on this node. The package and the tarball have it; see docs/operations/install.md.")
		return
	}
	name := r.PathValue("file")
	f, err := os.OpenInRoot(d.o.Manual, name)
	if err != nil {
		d.noPage(w, r)
		return
	}
	defer f.Close()
	content, err := io.ReadAll(f) // fails for a folder
	if err != nil {
		d.noPage(w, r)
		return
	}
	// Browsers ask whether their copy is current. The file's time can't answer that: a downgrade installs older files.
	w.Header().Set("Cache-Control", "private, no-cache")
	w.Header().Set("ETag", fmt.Sprintf(`"%x"`, sha256.Sum256(content)))
	http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(content))
}

func toManual(w http.ResponseWriter, r *http.Request) { redirect(w, r, manualPath+"/index.html") }
