package v1

import (
	"cmp"
	"mime"
	"net/http"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/internal/desk/editor"
)

// list returns the elements of a header, which may have several lines.
func (c *call) list(header string) (all []string) {
	for element := range strings.SplitSeq(strings.Join(c.Header.Values(header), ","), ",") {
		if element = strings.TrimSpace(element); element != "" {
			all = append(all, element)
		}
	}
	return all
}

// revisions returns the ETags in a header as editor.Request has them.
func (c *call) revisions(header string) (string, error) {
	tags := c.list(header)
	valid := len(tags) > 0 || len(c.Header.Values(header)) == 0
	for i, tag := range tags {
		tags[i] = strings.Trim(strings.TrimPrefix(tag, "W/"), `"`) // A proxy that compresses makes the tag weak.
		alone := tag == editor.Any && len(tags) == 1
		valid = valid && tags[i] != "" && tags[i] != editor.None && (alone || !strings.ContainsAny(tags[i], "\"* \t"))
	}
	if !valid {
		return "", fail(http.StatusBadRequest, "%s: want ETags of the check, or *", header)
	}
	return strings.Join(tags, " "), nil
}

// accepts returns how much the client wants a type, from 0 to 1. A type that it names counts a little more than one behind a wildcard.
func (c *call) accepts(want string) (quality float64) {
	for _, element := range c.list("Accept") {
		name, parameters, _ := mime.ParseMediaType(element) // One that can't be read has no name.
		q, _ := strconv.ParseFloat(cmp.Or(parameters["q"], "1"), 64)
		switch name {
		case want:
			return q
		case "*/*", "application/*":
			quality = q * 0.9999
		}
	}
	return quality
}
