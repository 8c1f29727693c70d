package proc

import (
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/mattn/go-isatty"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	logLevels  = []string{"debug", "info", "warn", "error"}
	logFormats = []string{"auto", "json", "console"}
)

// File is an output that may be a terminal.
type File interface{ Fd() uintptr }

// Logger returns the log of a process on w, in the format and from the level that the environment asks for.
func (e *Env) Logger(w io.Writer) zerolog.Logger {
	file, isFile := w.(File)
	terminal := isFile && isatty.IsTerminal(file.Fd())
	f, _ := w.(*os.File)
	journal := isJournal(f)
	if e.LogFormat == "console" || e.LogFormat == "auto" && (terminal || journal) {
		console := zerolog.ConsoleWriter{Out: w, TimeFormat: time.TimeOnly, NoColor: !terminal, FormatPrepare: cleanMessage}
		if journal {
			forJournal(&console)
		}
		w = console
	}
	level, err := zerolog.ParseLevel(e.LogLevel)
	if err != nil {
		level = zerolog.InfoLevel // Load has refused it before.
	}
	return zerolog.New(w).Level(level).With().Timestamp().Str("node", e.Node).Logger()
}

// isJournal reports whether f leads to systemd's journal: systemd sets JOURNAL_STREAM to the device and inode of the socket.
func isJournal(f *os.File) bool {
	stream := os.Getenv("JOURNAL_STREAM")
	if f == nil || stream == "" {
		return false
	}
	info, err := f.Stat()
	if err != nil {
		return false
	}
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && stream == fmt.Sprintf("%d:%d", stat.Dev, stat.Ino)
}

// forJournal leaves out what the journal adds itself, the time and the host, and begins each line with its priority, as
// sd-daemon(3) describes it, so that "journalctl -p warning" finds it.
func forJournal(console *zerolog.ConsoleWriter) {
	console.PartsExclude = []string{zerolog.TimestampFieldName}
	console.FieldsExclude = []string{"node"}
	console.FormatLevel = func(level any) string {
		name, _ := level.(string)
		l, _ := zerolog.ParseLevel(name)
		return priority(name) + zerolog.FormattedLevels[l]
	}
	console.FormatPrepare = func(line map[string]any) error {
		err := cleanMessage(line)
		if text, ok := line[zerolog.MessageFieldName].(string); ok {
			name, _ := line[zerolog.LevelFieldName].(string)
			line[zerolog.MessageFieldName] = strings.ReplaceAll(text, "\n", "\n"+priority(name))
		}
		return err
	}
}

// priority returns the prefix by which the journal knows a line's priority.
func priority(level string) string {
	switch level {
	case zerolog.LevelDebugValue, zerolog.LevelTraceValue:
		return "<7>"
	case zerolog.LevelWarnValue:
		return "<4>"
	case zerolog.LevelErrorValue:
		return "<3>"
	case zerolog.LevelFatalValue, zerolog.LevelPanicValue:
		return "<2>"
	default:
		return "<6>"
	}
}

// maxMessage is the longest message in the console format, in bytes.
const maxMessage = 16 << 10

// cleanMessage removes what would move a terminal's cursor or colour its text: a message may quote others, such as a
// subject of the bus. The console writer quotes fields itself, but not the message. Further lines are indented, so that none
// looks like a line of the log.
func cleanMessage(line map[string]any) error {
	if text, ok := line[zerolog.MessageFieldName].(string); ok {
		line[zerolog.MessageFieldName] = strings.ReplaceAll(events.CleanText(text, maxMessage), "\n", "\n    ")
	}
	return nil
}
