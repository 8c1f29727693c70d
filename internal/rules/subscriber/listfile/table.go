package listfile

import (
	"encoding/csv"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostTitleLines is how many lines may be above a header.
const mostTitleLines = 100

// table is a file with a header.
type table struct {
	header    []string
	line      int // of the header
	separator rune
	addresses []int  // the columns whose names say that they have the address
	body      string // all below the header
	ignored   []bool // by column: row has found a cell there that means nothing to us
}

// findTable looks for a header above the first address. What is above the header is a title.
func findTable(text string) (best table, found bool) {
	for number := 1; number <= mostTitleLines && !found; number++ {
		var line string
		line, text, _ = strings.Cut(text, "\n")
		if isComment(line) && !strings.ContainsAny(line, separators) {
			continue
		}
		if strings.Contains(line, "@") {
			break
		}
		for _, separator := range separators {
			header := split(strings.TrimRight(line, " "), separator)
			columns := addressColumns(header)
			fitsBetter := !found || strings.Count(line, string(separator)) > strings.Count(line, string(best.separator))
			if len(columns) > 0 && fitsBetter {
				best = table{header: header, line: number, separator: separator, addresses: columns, body: text}
				found = true
			}
		}
	}
	return best, found
}

func (r *reader) readTable(t table) {
	if len(t.addresses) > 1 {
		r.fail(t.line, errors.New("several columns are named like that of the addresses; name only one of them email"))
		return
	}
	t.ignored = make([]bool, len(t.header))
	rows := csvReader(withoutTrailingSpaces(t.body), t.separator)
	for {
		cells, err := rows.Read()
		if bad, is := errors.AsType[*csv.ParseError](err); is {
			r.fail(t.line+bad.StartLine, errors.New("a quotation mark is missing or misplaced; put the whole cell in quotes, and double each quote in it"))
			continue
		}
		if err != nil { // A text can only end.
			r.file.Ignored = t.ignoredNames()
			return
		}
		line, _ := rows.FieldPos(0)
		cells = tidy(cells)
		if t.saysNothing(cells) {
			continue
		}
		one, err := t.row(cells)
		if err != nil {
			r.fail(t.line+line, err)
			continue
		}
		r.add(t.line+line, one)
	}
}

// withoutTrailingSpaces removes the spaces at the ends of lines, which CSV doesn't allow after a quote.
func withoutTrailingSpaces(text string) string {
	var out strings.Builder
	for line := range strings.Lines(text) {
		out.WriteString(strings.TrimRight(line, " \n") + "\n")
	}
	return out.String()
}

// saysNothing reports whether a row is empty, a comment, or the header again, as where two files were joined. A customer's number such as #17
// in the first column is no comment.
func (t table) saysNothing(cells []string) bool {
	if len(cells) == 0 || slices.Equal(cells, t.header) {
		return true
	}
	return isComment(cells[0]) && (t.addresses[0] == 0 || len(cells) == 1)
}

func (t table) row(cells []string) (row, error) {
	if len(cells) > len(t.header) {
		return row{}, fmt.Errorf("more cells than line %d has names; name each column, and put a cell with %q in quotes", t.line, t.separator)
	}
	cells = append(cells, make([]string, len(t.header)-len(cells))...)
	one := row{address: cells[t.addresses[0]]}
	for i, name := range t.header {
		skip, counts, err := judge(name, cells[i], one.address)
		if err != nil {
			return row{}, err
		}
		isPadding := name == "" && cells[i] == ""
		if !counts && !isPadding {
			t.ignored[i] = true
		}
		weighsMore := skip == NotByMail || skip == Unsubscribed && one.skip != NotByMail
		if one.skip == taken || weighsMore {
			one.skip = skip
		}
	}
	return one, nil
}

func (t table) ignoredNames() (all []string) {
	if slices.Equal(t.header, ownHeader) {
		return nil
	}
	for i, name := range t.header {
		switch {
		case !t.ignored[i] || i == t.addresses[0]:
		case name == "":
			all = append(all, "number "+strconv.Itoa(i+1))
		default:
			all = append(all, strconv.Quote(events.Excerpt(name)))
		}
	}
	return all
}
