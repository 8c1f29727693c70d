// Package listfile reads and writes the files in which a team moves subscribers: one address a line, or a table whose header names a column
// for the addresses. It is pure.
//
//   - Each line below the header is taken, skipped for a reason that is counted, or a mistake. Only empty lines and comments are none of these.
//   - A file with a mistake gives no addresses.
//   - It doesn't guess whether somebody wants mail: an unknown status is a mistake, and so are further columns without a header.
package listfile

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// MostBytes is the size of the largest file. A full list with many columns has half as much, also in UTF-16.
const MostBytes = 32 << 20

// mostMistakes is how many lines an error names.
const mostMistakes = 10

// Skip is why a row is left out. It reads well after a number.
type Skip string

// The reasons.
const (
	NotByMail    Skip = "not by mail (SMS, webhook or chat)"
	Quarantined  Skip = "quarantined"
	Unconfirmed  Skip = "unconfirmed"
	Unsubscribed Skip = "unsubscribed"
	SetAside     Skip = "set aside"
	Repeated     Skip = "repeated"

	taken Skip = ""
)

// Skips lists every reason.
var Skips = []Skip{NotByMail, Quarantined, Unconfirmed, Unsubscribed, SetAside, Repeated}

// File is what a file says.
type File struct {
	Addresses []subscriber.Address // each once, in the file's order
	Skipped   map[Skip]int
	Ignored   []string // the columns that mean nothing to us, although they may say who wants no mail: quoted names, or numbers
}

// Parser reads one bare address. It is the caller's, because converting a domain such as bücher.example takes a library.
type Parser func(string) (subscriber.Address, error)

// Read reads a file. Its name is for the errors.
func Read(name string, data []byte, parse Parser) (File, error) {
	if len(data) > MostBytes {
		return File{}, fmt.Errorf("%s: larger than %d MiB; remove the columns that aren't needed", name, MostBytes>>20)
	}
	data = plaintext.Of(data)
	if bytes.IndexByte(data, 0) >= 0 {
		return File{}, fmt.Errorf("%s: not a text file; save it as CSV in UTF-8", name)
	}
	r := reader{name: name, parse: parse, seen: map[string]bool{}, left: map[string]bool{}, file: File{Skipped: map[Skip]int{}}}
	text := string(data)
	if t, found := findTable(text); found {
		r.readTable(t)
	} else {
		r.readLines(text)
	}
	r.dropUnsubscribed()
	return r.result()
}

// reader collects the rows of a file.
type reader struct {
	name     string
	parse    Parser
	file     File
	seen     map[string]bool
	left     map[string]bool // the addresses that some row lists as unsubscribed
	mistakes []error
	unnamed  int // mistakes beyond mostMistakes
}

// row is what one line says.
type row struct {
	address string // as it is written
	skip    Skip
}

func (r *reader) add(line int, one row) {
	address, err := r.parse(bare(one.address))
	same := strings.ToLower(string(address))
	if one.skip == Unsubscribed {
		r.left[same] = true
	}
	if one.skip != taken {
		r.file.Skipped[one.skip]++
		return
	}
	if err != nil {
		r.fail(line, fmt.Errorf("%q is not one mail address; write it as ann@example.com, or remove the line", events.Excerpt(one.address)))
		return
	}
	if r.seen[same] {
		r.file.Skipped[Repeated]++
		return
	}
	r.seen[same] = true
	r.file.Addresses = append(r.file.Addresses, address)
}

// dropUnsubscribed skips the addresses that one row takes and another lists as unsubscribed, in either order.
func (r *reader) dropUnsubscribed() {
	before := len(r.file.Addresses)
	r.file.Addresses = slices.DeleteFunc(r.file.Addresses, func(a subscriber.Address) bool { return r.left[strings.ToLower(string(a))] })
	if dropped := before - len(r.file.Addresses); dropped > 0 {
		r.file.Skipped[Unsubscribed] += dropped
	}
}

func (r *reader) fail(line int, err error) {
	if len(r.mistakes) == mostMistakes {
		r.unnamed++
		return
	}
	r.mistakes = append(r.mistakes, fmt.Errorf("%s:%d: %w", r.name, line, err))
}

func (r *reader) result() (File, error) {
	if r.unnamed > 0 {
		r.mistakes = append(r.mistakes, fmt.Errorf("%s: and %s", r.name, events.Count(r.unnamed, "more mistake")))
	}
	if len(r.mistakes) > 0 {
		return File{}, errors.Join(r.mistakes...)
	}
	if len(r.file.Addresses)+len(r.file.Skipped) == 0 {
		return File{}, fmt.Errorf("%s: no addresses; write one a line", r.name)
	}
	return r.file, nil
}
