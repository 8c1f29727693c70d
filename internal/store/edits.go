package store

import (
	"fmt"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/edits"
)

// editsRoom limits the record of the rotas, packed.
const editsRoom = 1 << 20

// The rotas as people know them, and the notifications of their last edits. They are one record, so that somebody gets one notification
// for an edit of several files.
var editsKind = kind[edits.Record]{
	name:       "rotas",
	encoding:   atMost(editsRoom, packedJSON(marshalLine[edits.Record])),
	life:       untilDeleted[edits.Record],
	unreadable: isAbsent, // A restore makes it unreadable on purpose. The files that stand next count as known.
	share:      enforced(editsRoom, "its encoding refuses more"),
}

// Edits returns the record of the rotas as people know them.
func Edits(b *bus.Bus) Record[edits.Record] {
	return editsKind.at(b, "known").about("which rotas people know")
}

// atMost returns an encoding that refuses a value of more than so many bytes.
func atMost[T any](bytes int, e encoding[T]) encoding[T] {
	encode := func(value T) ([]byte, error) {
		data, err := e.encode(value)
		if err == nil && len(data) > bytes {
			return nil, fmt.Errorf("the record has %d bytes, at most %d are allowed", len(data), bytes)
		}
		return data, err
	}
	return encoding[T]{encode: encode, decode: e.decode}
}
