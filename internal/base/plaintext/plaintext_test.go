package plaintext

import (
	"encoding/binary"
	"testing"
	"unicode/utf16"
)

// The text of a file is the same, whichever editor saved it.
func TestOf(t *testing.T) {
	t.Parallel()
	const want = "# Zürich 𝄞\nnote: a\n\n"
	encode := func(order binary.AppendByteOrder) string {
		out := order.AppendUint16(nil, 0xfeff)
		for _, u := range utf16.Encode([]rune("# Zürich 𝄞\r\nnote: a\r\n\r\n")) {
			out = order.AppendUint16(out, u)
		}
		return string(out)
	}
	for name, saved := range map[string]string{
		"as it is":               want,
		"Windows' line ends":     "# Zürich 𝄞\r\nnote: a\r\n\r\n",
		"old Macs' line ends":    "# Zürich 𝄞\rnote: a\r\r",
		"a byte order mark":      "\ufeff" + want,
		"Notepad's Unicode":      encode(binary.LittleEndian),
		"the other way round":    encode(binary.BigEndian),
		"a mark before old Macs": "\ufeff# Zürich 𝄞\rnote: a\r\r",
	} {
		if got := string(Of([]byte(saved))); got != want {
			t.Errorf("%s: %q", name, got)
		}
	}
	if got := Of([]byte("\xff\xfea")); string(got) != "\ufffd" {
		t.Errorf("half a character: %q", got)
	}
}
