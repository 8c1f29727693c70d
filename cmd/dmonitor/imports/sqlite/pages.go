package sqlite

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
)

// Limits. A page number takes 32 bits, and SQLite's own limit for a row is 1 GB.
const (
	headerSize = 100
	maxRow     = 64 << 20
	maxPage    = 65536
)

const magic = "SQLite format 3\x00"

// errDamaged is returned for a file that breaks the format.
var errDamaged = errors.New("the database is damaged")

func damaged(what string, page uint32) error {
	return fmt.Errorf("%w: %s (page %d)", errDamaged, what, page)
}

// Is reports whether data begins as a database does.
func Is(data []byte) bool { return len(data) >= len(magic) && string(data[:len(magic)]) == magic }

// pager reads pages, from the log if it has a newer one.
type pager struct {
	file     io.ReaderAt
	log      io.ReaderAt
	newest   map[uint32]int64 // where the log has a page
	size     int              // of a page
	usable   int              // bytes of it
	encoding uint32
	pages    uint32 // how many there can be
}

func newPager(file io.ReaderAt, length int64, log io.ReaderAt) (*pager, error) {
	p := &pager{file: file, log: log}
	header := make([]byte, headerSize)
	if _, err := file.ReadAt(header, 0); err != nil || !Is(header) {
		return nil, errors.New("not an SQLite database")
	}
	p.size = int(binary.BigEndian.Uint16(header[16:]))
	if p.size == 1 {
		p.size = maxPage
	}
	if p.size < 512 || p.size&(p.size-1) != 0 {
		return nil, damaged("the size of its pages", 1)
	}
	if log != nil {
		if err := p.readLog(); err != nil {
			return nil, err
		}
	}
	pages := length / int64(p.size)
	for page := range p.newest {
		pages = max(pages, int64(page))
	}
	p.pages = uint32(min(pages, 1<<32-2))
	first, err := p.page(1)
	if err != nil {
		return nil, err
	}
	p.usable = p.size - int(first[20])
	p.encoding = binary.BigEndian.Uint32(first[56:])
	if p.encoding == 0 {
		p.encoding = utf8Text // an empty database
	}
	if p.usable < 480 || p.encoding > utf16Big {
		return nil, damaged("its header", 1)
	}
	return p, nil
}

// page returns a page, numbered from 1.
func (p *pager) page(number uint32) ([]byte, error) {
	if number == 0 || number > p.pages {
		return nil, damaged("a page that doesn't exist", number)
	}
	data := make([]byte, p.size)
	from, at := p.file, int64(number-1)*int64(p.size)
	if offset, ok := p.newest[number]; ok {
		from, at = p.log, offset
	}
	if _, err := from.ReadAt(data, at); err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("read page %d: %w", number, err)
	}
	return data, nil
}

// Sizes in the write-ahead log.
const (
	logHeader   = 32
	frameHeader = 24
	logMagic    = 0x377f0682 // the last bit says that checksums are big-endian
)

// readLog finds the newest committed version of each page in the write-ahead log. As SQLite does, it stops at the first frame that is
// incomplete or of an earlier use of the file.
func (p *pager) readLog() error {
	header := make([]byte, logHeader)
	if _, err := p.log.ReadAt(header, 0); err != nil {
		return nil //nolint:nilerr // An empty log is usual.
	}
	order := binary.ByteOrder(binary.LittleEndian)
	first := binary.BigEndian.Uint32(header)
	if first&^1 != logMagic || int(binary.BigEndian.Uint32(header[8:])) != p.size {
		return errors.New("the file -wal beside the database doesn't belong to it")
	}
	if first&1 == 1 {
		order = binary.BigEndian
	}
	sum := checksum(order, [2]uint32{}, header[:24])
	if sum != [2]uint32{binary.BigEndian.Uint32(header[24:]), binary.BigEndian.Uint32(header[28:])} {
		return nil
	}
	p.newest = map[uint32]int64{}
	pending, frame := map[uint32]int64{}, make([]byte, frameHeader+p.size)
	for at := int64(logHeader); ; at += int64(len(frame)) {
		if _, err := p.log.ReadAt(frame, at); err != nil {
			return nil //nolint:nilerr // The end of the log, or a frame that is being written.
		}
		sum = checksum(order, checksum(order, sum, frame[:8]), frame[frameHeader:])
		if string(frame[8:16]) != string(header[16:24]) || sum != [2]uint32{binary.BigEndian.Uint32(frame[16:]), binary.BigEndian.Uint32(frame[20:])} {
			return nil
		}
		pending[binary.BigEndian.Uint32(frame)] = at + frameHeader
		if binary.BigEndian.Uint32(frame[4:]) != 0 { // a commit
			maps.Copy(p.newest, pending)
			clear(pending)
		}
	}
}

func checksum(order binary.ByteOrder, s [2]uint32, data []byte) [2]uint32 {
	for i := 0; i+8 <= len(data); i += 8 {
		s[0] += order.Uint32(data[i:]) + s[1]
		s[1] += order.Uint32(data[i+4:]) + s[0]
	}
	return s
}
