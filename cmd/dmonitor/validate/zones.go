package validate

import (
	"io/fs"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
)

// notesOnZones lists the lines of rotas, and the people in them, that lack a time zone which other lines have, and other doubts
// about their text. Zone is the node's.
func notesOnZones(folder fs.FS, zone string) (notes []string) {
	for _, p := range confdir.DoubtsInRotas(folder, zone, time.Now()) {
		notes = append(notes, p.String())
	}
	return notes
}
