package sqlite

import (
	"encoding/binary"
	"fmt"
	"io"
	"strings"
)

// DB is an open database.
type DB struct {
	pager  *pager
	tables map[string]table
}

type table struct {
	root    uint32
	columns []column
}

// Open reads the list of tables. Length is that of the file; log is the write-ahead log beside it, or nil.
func Open(file io.ReaderAt, length int64, log io.ReaderAt) (*DB, error) {
	p, err := newPager(file, length, log)
	if err != nil {
		return nil, err
	}
	db := &DB{pager: p, tables: map[string]table{}}
	master := table{root: 1, columns: []column{{name: "type"}, {name: "name"}, {name: "tbl_name"}, {name: "rootpage"}, {name: "sql"}}}
	err = db.rows(master, func(r Row) error {
		if root := r.Int("rootpage"); r.Text("type") == "table" && root > 0 && root <= int64(p.pages) {
			db.tables[strings.ToLower(r.Text("name"))] = table{root: uint32(root), columns: parseColumns(r.Text("sql"))}
		}
		return nil
	})
	return db, err
}

// Has reports whether there is a table of this name.
func (db *DB) Has(name string) bool {
	_, ok := db.tables[strings.ToLower(name)]
	return ok
}

// Rows calls f for each row of a table, in the order of their ids. The row is valid only during the call.
func (db *DB) Rows(name string, f func(Row) error) error {
	t, ok := db.tables[strings.ToLower(name)]
	if !ok {
		return fmt.Errorf("the database has no table %q", name)
	}
	return db.rows(t, f)
}

func (db *DB) rows(t table, f func(Row) error) error {
	w := &walk{pager: db.pager, seen: map[uint32]bool{}, index: map[string]int{}, table: t, each: f}
	for i, c := range t.columns {
		w.index[c.name] = i
	}
	return w.page(t.root)
}

// walk visits the rows of a table.
type walk struct {
	*pager
	seen  map[uint32]bool // pages, to notice circles
	table table
	index map[string]int
	each  func(Row) error
}

// Kinds of pages of a table.
const (
	inner = 0x05
	leaf  = 0x0d
)

// once returns a page, unless this table has used it already: a damaged file may have circles.
func (w *walk) once(number uint32) ([]byte, error) {
	if w.seen[number] {
		return nil, damaged("a page is used twice", number)
	}
	w.seen[number] = true
	return w.pager.page(number)
}

func (w *walk) page(number uint32) error {
	data, err := w.once(number)
	if err != nil {
		return err
	}
	start := 0
	if number == 1 {
		start = headerSize
	}
	kind, cells := data[start], int(binary.BigEndian.Uint16(data[start+3:]))
	pointers := start + 8
	if kind == inner {
		pointers += 4
	}
	if kind != inner && kind != leaf {
		return damaged("not a table", number)
	}
	if pointers+2*cells > w.usable {
		return damaged("too many cells", number)
	}
	for i := range cells {
		at := int(binary.BigEndian.Uint16(data[pointers+2*i:]))
		if at < pointers || at+4 > w.usable {
			return damaged("a cell outside of its page", number)
		}
		if kind == inner {
			err = w.page(binary.BigEndian.Uint32(data[at:]))
		} else {
			err = w.row(number, data[at:w.usable])
		}
		if err != nil {
			return err
		}
	}
	if kind == inner {
		return w.page(binary.BigEndian.Uint32(data[start+8:]))
	}
	return nil
}

// row reads a cell: the length of the row, its id, and its beginning. The rest may be on further pages.
func (w *walk) row(page uint32, cell []byte) error {
	length, n := varint(cell)
	id, m := varint(cell[n:])
	cell = cell[n+m:]
	if n == 0 || m == 0 || length < 0 || length > maxRow {
		return damaged("the length of a row", page)
	}
	here := w.onPage(int(length))
	if here > len(cell) || here < int(length) && here+4 > len(cell) {
		return damaged("a row that is too long", page)
	}
	record := cell[:here]
	if here < int(length) {
		record = append(make([]byte, 0, here), record...)
		for next := binary.BigEndian.Uint32(cell[here:]); len(record) < int(length); {
			data, err := w.once(next)
			if err != nil {
				return err
			}
			next = binary.BigEndian.Uint32(data)
			record = append(record, data[4:min(w.usable, 4+int(length)-len(record))]...)
		}
	}
	values, ok := parseRecord(record)
	if !ok {
		return damaged("a row that can't be read", page)
	}
	return w.each(Row{ID: id, walk: w, values: values})
}

// onPage returns how much of a row is on the page of its cell. The rules are those of the file format.
func (w *walk) onPage(length int) int {
	if length <= w.usable-35 {
		return length
	}
	least := (w.usable-12)*32/255 - 23
	if k := least + (length-least)%(w.usable-4); k <= w.usable-35 {
		return k
	}
	return least
}

// varint reads a number of variable length. Size is 0 if it isn't complete.
func varint(data []byte) (value int64, size int) {
	var v uint64
	for i := range min(len(data), 9) {
		if i == 8 {
			return int64(v<<8 | uint64(data[i])), 9
		}
		v = v<<7 | uint64(data[i]&0x7f)
		if data[i] < 0x80 {
			return int64(v), i + 1
		}
	}
	return 0, 0
}
