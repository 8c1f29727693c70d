package confdir

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A status page has its logo inside an img element, and a policy that forbids loading anything from elsewhere. So no browser would run or load
// what is refused here. People should learn that from us, not from a page that looks wrong.

func (l *lines) logoPNG(data []byte, p *events.StatusPage) {
	if !bytes.HasPrefix(data, []byte("\x89PNG\r\n\x1a\n")) {
		l.report(0, "is no PNG image", "convert it to PNG, or use logo.svg")
	}
	p.LogoPNG = data
}

func (l *lines) logoSVG(data []byte, p *events.StatusPage) {
	p.LogoSVG = data
	d := xml.NewDecoder(bytes.NewReader(data))
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // Names of elements are ASCII in all of them.
	for isSVG := false; ; {
		line, _ := d.InputPos()
		token, err := d.Token()
		element, starts := token.(xml.StartElement)
		switch syntax, bad := errors.AsType[*xml.SyntaxError](err); {
		case bad:
			l.report(syntax.Line, "is no SVG image: "+events.CleanText(syntax.Msg, events.MaxPageText), "save it as plain SVG, or use logo.png")
			return
		case !isSVG && (err != nil || starts && element.Name != xml.Name{Space: "http://www.w3.org/2000/svg", Local: "svg"}):
			l.report(line, "is no SVG image", `it must begin with <svg xmlns="http://www.w3.org/2000/svg"`)
			return
		case err != nil:
			return
		case starts:
			isSVG = true
			if what := activePart(element); what != "" {
				l.report(line, "a logo can't run scripts or load other files, but it has "+what, "remove that, or use logo.png")
			}
		}
	}
}

// activePart names what in an element would run a script or load a file; empty if there is nothing.
func activePart(e xml.StartElement) string {
	if name := strings.ToLower(e.Name.Local); name == "script" || name == "foreignobject" {
		return "the element " + e.Name.Local
	}
	for _, a := range e.Attr {
		name := strings.ToLower(a.Name.Local)
		if strings.HasPrefix(name, "on") && a.Name.Space == "" || name == "href" && !strings.HasPrefix(a.Value, "#") && !strings.HasPrefix(a.Value, "data:image/") {
			return "the attribute " + quoted(a.Name.Local)
		}
	}
	return ""
}

// loadsFile finds the start of a reference to a file in a style sheet. Its group is set if the file is part of the sheet.
var loadsFile = regexp.MustCompile(`(?i)@import|(?:url|image-set)\(\s*["']?(data:|#)?`)

func (l *lines) style(data []byte, p *events.StatusPage) {
	data = plaintext.Of(data)
	if len(data) > events.MaxStyle {
		l.report(0, fmt.Sprintf("larger than %d KiB", events.MaxStyle>>10), "shorten it")
		return
	}
	p.Style = string(data)
	for i, line := range strings.Split(p.Style, "\n") {
		if events.CleanText(line, len(line)) != line {
			l.report(i+1, "contains bytes that are not text", "write it as UTF-8 without control characters")
		}
		for _, found := range loadsFile.FindAllStringSubmatch(line, -1) {
			if found[1] == "" {
				l.report(i+1, "a status page loads no other files, so that it works when they are down", "remove the @import or url(…), or write url(data:…)")
			}
		}
	}
}
