package main

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"path"
	"strings"
	"unicode/utf8"

	"golang.org/x/sys/unix"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// narrowest is the width for which tables are made: that of a terminal without a size.
	narrowest = 80
	// widestCheck is the width of the column with the checks. Longer names are printed in full, and move what follows.
	widestCheck = 44
	// manyChecks is the number of rows after which a hint says how to see fewer.
	manyChecks = 100
)

// widthOf returns the width of a terminal in characters; 0 for a file or a pipe, whose lines may have any length.
func widthOf(w io.Writer) int {
	f, ok := w.(proc.File)
	if !ok || !isTerminal(f) {
		return 0
	}
	size, err := unix.IoctlGetWinsize(int(f.Fd()), unix.TIOCGWINSZ)
	if err != nil || size.Col == 0 {
		return narrowest
	}
	return int(size.Col)
}

// print writes the list, and the number of checks at its end. Recipients that don't fit into the width are counted.
func (i *inventory) print(w io.Writer, width int, rows []view.CheckRow, count string) {
	out := bufio.NewWriter(w)
	defer out.Flush()
	if len(rows) > 0 {
		i.printRows(out, width, rows)
		fmt.Fprintln(out)
	}
	fmt.Fprintln(out, count)
	switch {
	case len(rows) > manyChecks && i.Board != nil:
		fmt.Fprintln(out, "Only what isn't OK: dmonitor checks --problems. A part: dmonitor checks 'www.*'")
	case len(rows) > 0:
		fmt.Fprintln(out, "Every setting of a check: dmonitor checks "+rows[0].Check.String())
	}
}

func (i *inventory) printRows(out io.Writer, width int, rows []view.CheckRow) {
	cells, columns := make([][3]string, len(rows)), [3]int{}
	header := [3]string{"STATE", "CHECK", "FILE IN"}
	for n, r := range rows {
		cells[n] = [3]string{condition(r), r.Check.String(), i.folder(r)}
		for c, cell := range cells[n] {
			columns[c] = max(columns[c], len(cell), len(header[c]))
		}
	}
	columns[1] = min(columns[1], widestCheck)
	var text []byte
	line := func(c [3]string, rest func(room int) string) {
		text = text[:0]
		for n, cell := range c {
			if n == 0 && i.Board == nil {
				continue // All states would be the same.
			}
			text = append(text, cell...)
			for range max(0, columns[n]-utf8.RuneCountInString(cell)) + 2 {
				text = append(text, ' ')
			}
		}
		room := width - utf8.RuneCount(text)
		if width == 0 {
			room = 1 << 20
		}
		text = append(bytes.TrimRight(append(text, rest(room)...), " "), '\n')
		_, _ = out.Write(text) // The reader may have gone, as with head.
	}
	line(header, func(int) string { return "NOTIFIED" })
	for n, r := range rows {
		line(cells[n], func(room int) string { return notifiedColumn(r, room) })
	}
}

// condition returns the state for people, and whether they are notified.
func condition(r view.CheckRow) string {
	state := r.State.Word()
	switch {
	case r.Quiet == nil:
		return state
	case r.Quiet.Cause == events.ByMaintenance:
		return state + ", maintenance"
	default:
		return state + ", silenced"
	}
}

// folder returns the folder of the file that defines the check: the rest of its name repeats the check's. If there are several nodes, it
// begins with the node that has the file.
func (i *inventory) folder(r view.CheckRow) string {
	if r.File == "" {
		return "(page or API)"
	}
	dir := path.Dir(r.File)
	if strings.HasPrefix(r.File, "hosts.d/") {
		dir = "hosts.d"
	}
	if i.Several {
		return r.Node + ":" + dir
	}
	return dir
}

// notifiedColumn returns who is notified of a check, for the list.
func notifiedColumn(r view.CheckRow, room int) string {
	switch {
	case r.NoRecipients:
		return "none, on purpose"
	case len(r.LastResort) > 0:
		return "NO RECIPIENTS, so the operators"
	default:
		return fitting(r.Recipients, room)
	}
}

// fitting joins recipients. Those that don't fit into the room are counted, but the first is always there.
func fitting(recipients []string, room int) string {
	if len(recipients) == 0 {
		return "NOBODY"
	}
	for n := len(recipients); n > 1; n-- {
		text := phrase.Few(recipients, n)
		if utf8.RuneCountInString(text) <= room {
			return text
		}
	}
	text := recipients[0]
	if more := len(recipients) - 1; more > 0 {
		text += fmt.Sprintf(" +%d", more)
	}
	return text
}
