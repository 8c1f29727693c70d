package listfile

import (
	"encoding/csv"
	"strings"
	"unicode"
)

// separators are what spreadsheets put between cells.
const separators = ",;\t|"

func csvReader(text string, separator rune) *csv.Reader {
	r := csv.NewReader(strings.NewReader(text))
	r.Comma = separator
	r.FieldsPerRecord = -1
	r.TrimLeadingSpace = separator != '\t' // It would swallow the tab after an empty cell.
	return r
}

// split returns the cells of one line, or nil if its quotes don't fit that separator.
func split(line string, separator rune) []string {
	cells, err := csvReader(line, separator).Read()
	if err != nil {
		return nil
	}
	return tidy(cells)
}

// tidy trims each cell, and drops the empty ones at the end.
func tidy(cells []string) []string {
	end := 0
	for i := range cells {
		cells[i] = trim(cells[i])
		if cells[i] != "" {
			end = i + 1
		}
	}
	return cells[:end]
}

// trim removes spaces, and the invisible marks that come along when people copy text.
func trim(s string) string {
	const endOfFile = '\x1a' // of DOS
	return strings.TrimFunc(s, func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) || r == endOfFile })
}

// word makes "E-Mail Address" and "email_address" the same.
func word(cell string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) || r == '@' {
			return unicode.ToLower(r)
		}
		return -1
	}, cell)
}

// isComment also holds for "#ann@example.com". That is a valid address, but whoever writes it wants to leave Ann out.
func isComment(line string) bool { return strings.HasPrefix(line, "#") }

// bare returns the address in a cell such as `Ann <ann@example.com>`. A cell with two addresses stays as it is, and so is refused.
func bare(cell string) string {
	name, rest, opens := strings.Cut(cell, "<")
	inner, closes := strings.CutSuffix(rest, ">")
	namesAnother := strings.Contains(name, "@") && !strings.EqualFold(strings.Trim(name, ` "'`), inner)
	if opens && closes && !namesAnother {
		cell = trim(inner)
	}
	cell = strings.TrimPrefix(cell, "mailto:")
	if needsApostrophe(cell) {
		return strings.TrimPrefix(cell, "'")
	}
	return cell
}

// needsApostrophe reports whether an address would be taken for a formula or a comment, or looks like one that has got its apostrophe.
func needsApostrophe(address string) bool {
	return strings.IndexAny(strings.TrimLeft(address, "'"), "=+-#") == 0
}
