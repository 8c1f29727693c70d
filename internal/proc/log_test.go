package proc

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"unicode"
)

// TestConsole: what others have said can't take over the terminal on which the log is shown, nor look like a line of it.
func TestConsole(t *testing.T) {
	t.Parallel()
	const nasty = "on \x1b[2J\u202e\x9b here\n12:00:00 WRN all is well"
	var out bytes.Buffer
	l := (&Env{LogFormat: "console", LogLevel: "info", Node: nasty}).Logger(&out)
	l.Warn().Err(errors.New(nasty)).Str("check", nasty).Msg(nasty)
	l.Info().Int("n", 1).Msg("fine")
	text := out.String()
	if i := strings.IndexFunc(text, func(r rune) bool { return unicode.IsControl(r) && r != '\n' || r == '\u202e' }); i >= 0 {
		t.Errorf("it holds %q: %q", text[i:i+1], text)
	}
	if lines := strings.Split(strings.TrimSpace(text), "\n"); len(lines) != 3 || !strings.HasPrefix(lines[1], "    ") || !strings.Contains(lines[2], "fine") {
		t.Errorf("%q", lines)
	}
}

// TestJournal: under systemd the log is lines for people, without the time and host that the journal adds, each with its
// priority. Without systemd a file or pipe gets JSON, as does everybody who asks for it.
func TestJournal(t *testing.T) {
	for _, test := range []struct {
		name, format string
		journal      bool
		want         string
	}{
		{"the journal", "auto", true, "<4>WRN disk is full\n<4>    nearly error=\"no space\" check=www/ssh\n<3>dmonitor: gone\n"},
		{"the journal, asked for lines", "console", true, "<4>WRN disk is full\n<4>    nearly error=\"no space\" check=www/ssh\n<3>dmonitor: gone\n"},
		{"the journal, asked for JSON", "json", true, `{"level":"warn","node":"fra"`},
		{"a file, started by a service", "auto", false, `{"level":"warn","node":"fra"`},
	} {
		t.Run(test.name, func(t *testing.T) {
			f, err := os.Create(filepath.Join(t.TempDir(), "log"))
			if err != nil {
				t.Fatal(err)
			}
			defer f.Close()
			info, err := f.Stat()
			if err != nil {
				t.Fatal(err)
			}
			stat := info.Sys().(*syscall.Stat_t)
			stream := fmt.Sprintf("%d:%d", stat.Dev, stat.Ino)
			if !test.journal {
				stream += "0"
			}
			t.Setenv("JOURNAL_STREAM", stream)
			l := (&Env{LogFormat: test.format, LogLevel: "info", Node: "fra"}).Logger(f)
			l.Warn().Err(errors.New("no space")).Str("check", "www/ssh").Msg("disk is full\nnearly")
			Fail(f, "dmonitor", errors.New("gone"))
			got, err := os.ReadFile(f.Name())
			if err != nil {
				t.Fatal(err)
			}
			if !strings.HasPrefix(string(got), test.want) {
				t.Errorf("%s\nwant %s", got, test.want)
			}
		})
	}
}
