package dashboard

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"io/fs"
	"net/http"
	"path"
	"slices"
	"sync"
	"time"
)

// file is one of the page's files. Its address contains a fingerprint, so a changed file has a new one.
type file struct {
	address string
	data    []byte
}

// assets has the page's files by name. Each feature has a style sheet and a script of its own; browsers get them appended to page.css
// and page.js.
var assets = sync.OnceValue(func() map[string]file {
	data := map[string][]byte{}
	all, _ := fs.Glob(files, "assets/*") // the pattern is valid
	for _, name := range all {
		content, _ := files.ReadFile(name) // it is embedded
		name = path.Base(name)
		if ext := path.Ext(name); name != "page"+ext && (ext == ".css" || ext == ".js") {
			data["page"+ext] = append(data["page"+ext], content...)
		} else {
			data[name] = slices.Concat(content, data[name])
		}
	}
	out := map[string]file{}
	for name, content := range data {
		sum := sha256.Sum256(content)
		out[name] = file{"/assets/" + name + "?" + hex.EncodeToString(sum[:6]), content}
	}
	return out
})

// asset serves a file. Browsers may cache it forever, since a changed file has another address.
func asset(w http.ResponseWriter, r *http.Request) {
	name := path.Base(r.URL.Path)
	f, ok := assets()[name]
	if !ok {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
	http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(f.data))
}
