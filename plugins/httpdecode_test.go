package plugins

import (
	"bytes"
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"encoding/base64"
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/andybalholm/brotli"
	"github.com/klauspost/compress/zstd"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/unicode"

	"github.com/dmonitor/dmonitor/plugins/internal/web"
)

// packed compresses a text as a server does.
func packed(t testing.TB, coding string, text []byte) []byte {
	t.Helper()
	var b bytes.Buffer
	var w io.WriteCloser
	switch coding {
	case "gzip":
		w = gzip.NewWriter(&b)
	case "deflate":
		w = zlib.NewWriter(&b)
	case "raw deflate":
		w, _ = flate.NewWriter(&b, 9)
	case "br":
		w = brotli.NewWriter(&b)
	case "zstd":
		w, _ = zstd.NewWriter(&b)
	default:
		return text
	}
	if _, err := w.Write(text); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// Compressed pages are decompressed before they are searched.
func TestCompressedPages(t *testing.T) {
	t.Parallel()
	text := []byte("all services are fine")
	for _, c := range []struct {
		rule, header string
		body         []byte
		exit         int
		want         string
	}{
		{"gzip", "gzip", packed(t, "gzip", text), exitOK, `with "fine"`},
		{"its old name", "X-GZIP", packed(t, "gzip", text), exitOK, `with "fine"`},
		{"deflate", "deflate", packed(t, "deflate", text), exitOK, `with "fine"`},
		{"deflate as some have it", "deflate", packed(t, "raw deflate", text), exitOK, `with "fine"`},
		{"Brotli", "br", packed(t, "br", text), exitOK, `with "fine"`},
		{"Zstandard", "zstd", packed(t, "zstd", text), exitOK, `with "fine"`},
		{"one in the other", "deflate, gzip", packed(t, "gzip", packed(t, "deflate", text)), exitOK, `with "fine"`},
		{"none", "identity", text, exitOK, `with "fine"`},
		{"none, whatever the header says", "gzip", text, exitOK, `with "fine"`},
		{"unknown", "compress", text, exitOK, `with "fine"`},
		{"without the text", "gzip", packed(t, "gzip", []byte("all is lost")), exitFail, `"fine" is not in the page`},
		{"cut short", "gzip", packed(t, "gzip", text)[:20], exitFail, `the page broke off before "fine"`},
		{"nothing", "gzip", nil, exitFail, `"fine" is not in the page`},
		{"many times over", "gzip, gzip, gzip, gzip", text, exitFail, "compressed 4 times"},
		{"very much of nothing", "gzip", packed(t, "gzip", make([]byte, 4*maxBody)), exitUnknown, "may lie beyond"},
		{"very much of nothing in Brotli", "br", packed(t, "br", make([]byte, 4*maxBody)), exitUnknown, "may lie beyond"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			t.Parallel()
			answer := fmt.Sprintf("HTTP/1.1 200 OK\r\nContent-Encoding: %s\r\nContent-Length: %d\r\n\r\n%s", c.header, len(c.body), c.body)
			exit, out := try(t, nil, "check_http", "127.0.0.1", "-p", serve(t, readSays(answer)), "-s", "fine")
			expect(t, exit, out, c.exit, c.want)
		})
	}
}

// bomb is a GiB of zeros in Brotli, twice. To make it takes half a minute.
const bomb = "G1AGAMR/OtxvTxoT87I7DDANcNm2sgIMsHTR2iBr0aKxXiniY2QpZSOAkY+2VR674gnIcmJus+YuPycAKlGhJZw3sQOcZKRomGqP7BcQcaFLq+KPfxHI" +
	"UojaEcF5iTugI0Uu6KfFh/0BgUugz0vKSfQARj7aVihxxROQIQE="

// Decompression stops at the end of the run.
func TestBombEndsWithTheRun(t *testing.T) {
	t.Parallel()
	body, err := base64.StdEncoding.DecodeString(bomb)
	if err != nil {
		t.Fatal(err)
	}
	answer := fmt.Sprintf("HTTP/1.1 200 OK\r\nContent-Encoding: br, br\r\n\r\n%s", body)
	begun := time.Now()
	exit, out := try(t, nil, "check_http", "127.0.0.1", "-p", serve(t, readSays(answer)), "-t", "0.3", "-m", "1000000000000")
	if exit != exitFail && exit != exitWarning || time.Since(begun) > time.Minute {
		t.Errorf("%d after %v: %s", exit, time.Since(begun), out)
	}
}

// A text is found in any character set, and also if the server declares the wrong one.
func TestCharacterSets(t *testing.T) {
	t.Parallel()
	in := func(e encoding.Encoding, text string) string {
		b, err := e.NewEncoder().String(text)
		if err != nil {
			t.Fatal(err)
		}
		return b
	}
	utf16 := unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM)
	for _, c := range []struct{ rule, kind, page, word string }{
		{"UTF-8", "text/html; charset=utf-8", "Dienste verfügbar", "verfügbar"},
		{"Latin-1", "text/html; charset=ISO-8859-1", in(charmap.ISO8859_1, "Dienste verfügbar"), "verfügbar"},
		{"in quotes", `text/html; charset="iso-8859-15"`, in(charmap.ISO8859_15, "5 €"), "5 €"},
		{"Cyrillic", "text/html; charset=windows-1251", in(charmap.Windows1251, "Всё работает"), "работает"},
		{"Japanese", "text/html; charset=Shift_JIS", in(japanese.ShiftJIS, "正常です"), "正常"},
		{"Japanese by mail", "text/html; charset=iso-2022-jp", in(japanese.ISO2022JP, "全て正常です"), "正常"},
		{"UTF-16", "text/plain", in(utf16, "verfügbar"), "verfügbar"},
		{"the page says it", "text/html", `<head><META charset="iso-8859-2">` + in(charmap.ISO8859_2, "działa"), "działa"},
		{"in the old way", "text/html", `<meta http-equiv="Content-Type" content="text/html; charset=koi8-r">` + in(charmap.KOI8R, "работает"), "работает"},
		{"XML says it", "text/xml", `<?xml version="1.0" encoding="ISO-8859-1"?>` + in(charmap.ISO8859_1, "<a>für</a>"), "für"},
		{"nobody says it", "text/html", in(charmap.Windows1252, "verfügbar"), "verfügbar"},
		{"the server is wrong", "text/html; charset=ISO-8859-1", "Dienste verfügbar", "verfügbar"},
		{"an unknown one", "text/html; charset=x-mine", "verfügbar", "verfügbar"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			t.Parallel()
			answer := "HTTP/1.1 200 OK\r\nContent-Type: " + c.kind + "\r\n\r\n" + c.page
			port := serve(t, readSays(answer))
			exit, out := try(t, nil, "check_http", "127.0.0.1", "-p", port, "-s", c.word)
			expect(t, exit, out, exitOK, `with "`+c.word)
			exit, out = try(t, nil, "check_http", "127.0.0.1", "-p", port, "-r", c.word)
			expect(t, exit, out, exitOK, "200 OK")
			exit, out = try(t, nil, "check_http", "127.0.0.1", "-p", port, "--not-string", c.word)
			expect(t, exit, out, exitFail, "is in the page")
			exit, out = try(t, nil, "check_http", "127.0.0.1", "-p", port, "-s", "größer")
			expect(t, exit, out, exitFail, `is not in the page`)
		})
	}
	port := serve(t, readSays("HTTP/1.1 200 OK\r\nContent-Type: text/plain; charset=latin1\r\n\r\n\xfc\xfc\xfc"))
	exit, out := try(t, nil, "check_http", "127.0.0.1", "-p", port, "-m", "3:3")
	expect(t, exit, out, exitOK, "size=3B")
}

// Any page can be read within the limits.
func FuzzHTTPPage(f *testing.F) {
	for i, coding := range []string{"gzip", "deflate", "raw deflate", "br", "zstd"} {
		f.Add(byte(i), "text/html; charset=latin1", packed(f, coding, []byte("<meta charset=koi8-r>fine")))
	}
	f.Add(byte(7), `text/html; charset="shift_jis`, []byte("\xff\xfe\x00<?xml encoding='utf-16'?>"))
	codings := []string{"gzip", "deflate", "deflate", "br", "zstd", "identity"}
	f.Fuzz(func(t *testing.T, coding byte, kind string, body []byte) {
		r, err := web.Unpacked(t.Context(), bytes.NewReader(body), codings[int(coding)%len(codings):][:1])
		if err != nil {
			return
		}
		seen := (&pageRule{want: "fine", not: "x\xf6x"}).run(r, kind)
		if seen.outcome.exit == exitUnknown {
			t.Errorf("%+v", seen)
		}
		checkForm(t, seen.outcome.exit, seen.outcome.String())
	})
}
