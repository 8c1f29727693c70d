package imports

import (
	"bytes"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
)

// readText returns the text of a file as UTF-8 with Unix line ends. What isn't Unicode is read as Windows-1252, of which Latin-1 is a part.
func readText(data []byte) string {
	data = plaintext.Of(data)
	if !utf8.Valid(data) {
		if text, err := charmap.Windows1252.NewDecoder().Bytes(data); err == nil {
			data = text
		}
	}
	return string(bytes.ReplaceAll(data, []byte{0}, nil))
}
