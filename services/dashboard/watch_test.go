package dashboard

import (
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/view/board"
)

// Once all logs have been read, every later request is ready.
func TestReadStaysRead(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		w := newWatcher(faketime.Member(t).Bus(0), time.Now, zerolog.Nop())
		if w.withBoard(t.Context(), func(*board.Board) {}) {
			t.Fatal("nothing has been read yet")
		}
		w.board = board.New()
		close(w.full)
		for i := range 100 {
			if !w.withBoard(t.Context(), func(*board.Board) {}) {
				t.Fatalf("request %d: some logs count as unread", i)
			}
		}
	})
}
