// Package progress shows at a terminal that a command is still at work, whenever it has been silent for a while.
package progress

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// after is how long a command may be silent.
const after = 2 * time.Second

// erase goes back to the beginning of a terminal's line, and empties it.
const erase = "\r\x1b[K"

// Line is the line that counts the seconds.
type Line struct {
	terminal io.Writer
	mayShow  func() bool
	began    time.Time

	mu     sync.Mutex
	timer  *time.Timer
	shown  bool
	paused bool // the command has left a line open, as a question does; or it has ended
}

// HasTerminal reports whether this process has its terminal to itself: it runs in the foreground, and no pager or the like reads its output.
func HasTerminal() bool {
	foreground, err := unix.IoctlGetInt(int(os.Stderr.Fd()), unix.TIOCGPGRP)
	out, statErr := os.Stdout.Stat()
	return err == nil && foreground == unix.Getpgrp() && statErr == nil && out.Mode()&os.ModeNamedPipe == 0
}

// Start begins to count. The caller calls Stop.
func Start(terminal io.Writer, mayShow func() bool) *Line {
	l := &Line{terminal: terminal, mayShow: mayShow, began: time.Now()}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.timer = time.AfterFunc(after, l.show)
	return l
}

func (l *Line) show() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.paused && l.mayShow() {
		fmt.Fprint(l.terminal, erase+"Still working, for "+events.Span(time.Since(l.began).Round(time.Second))+" now. ")
		l.shown = true
		l.timer.Reset(time.Second)
	}
}

// Stop removes the line.
func (l *Line) Stop() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.pause()
}

func (l *Line) pause() {
	if l.shown {
		fmt.Fprint(l.terminal, erase)
	}
	l.shown = false
	l.paused = true
	l.timer.Stop()
}

// Before returns a file that removes the line before each write.
func (l *Line) Before(f *os.File) io.Writer { return output{f, l} }

type output struct {
	file *os.File
	line *Line
}

func (o output) Write(p []byte) (int, error) {
	l := o.line
	l.mu.Lock()
	defer l.mu.Unlock()
	l.pause()
	n, err := o.file.Write(p)
	if bytes.HasSuffix(p, []byte("\n")) {
		l.paused = false
		l.timer.Reset(after)
	}
	return n, err
}

// Fd lets callers find out whether the file is a terminal.
func (o output) Fd() uintptr { return o.file.Fd() }
