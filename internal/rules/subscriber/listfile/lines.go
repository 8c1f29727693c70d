package listfile

import (
	"errors"
	"slices"
	"strings"
)

var errNoHeader = errors.New("several columns; write one address a line, or add a first line that names the columns, such as name,email")

// readLines reads a file without a header.
func (r *reader) readLines(text string) {
	number := 0
	for line := range strings.Lines(text) {
		number++
		line = trim(strings.Trim(trim(line), separators+" ")) // A spreadsheet also saves its empty columns.
		if strings.Trim(line, separators+`"`) == "" || isComment(line) {
			continue
		}
		one, err := rowIn(line)
		if err != nil {
			r.fail(number, err)
			continue
		}
		r.add(number, one)
	}
}

func rowIn(line string) (row, error) {
	if strings.HasSuffix(line, ">") { // The name before it may have a comma.
		return row{address: line}, nil
	}
	cells := []string{line}
	for _, separator := range separators {
		if found := split(line, separator); len(found) >= len(cells) {
			cells = found
		}
	}
	if len(cells) == 1 {
		return row{address: cells[0]}, nil
	}
	return statuspageRow(cells)
}

// statuspageRow reads a row of the list that Statuspage imports: the way of notifying, the address, and whether to skip its confirmation.
func statuspageRow(cells []string) (row, error) {
	skip, known := ways[word(cells[0])]
	saysNoMore := len(cells) == 2 || slices.Contains([]string{"yes", "no"}, word(cells[2]))
	if known && (skip != taken || saysNoMore) {
		return row{cells[1], skip}, nil
	}
	return row{}, errNoHeader
}
