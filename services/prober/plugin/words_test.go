package plugin

import (
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// unseen are characters that may be before or around a word and are invisible.
var unseen = map[string]string{
	"byte order mark": "\ufeff", "colour": "\x1b[31m", "bright colour": "\x1b[1;38;5;196m", "colour with colons": "\x1b[38:2::255:0:0m",
	"reset as of tput": "\x1b(B\x1b[m", "cleared line": "\r\x1b[K", "cleared screen": "\x1b[H\x1b[2J", "window title": "\x1b]0;check\x07",
	"link": "\x1b]8;;https://example.com\x1b\\", "8-bit colour": "\x9b31m", "zero-width space": "\u200b", "word joiner": "\u2060",
	"left-to-right mark": "\u200e", "soft hyphen": "\u00ad", "variation selector": "\ufe0f", "Hangul filler": "\u3164", "zero byte": "\x00",
	"bell": "\x07", "several": "\ufeff\x1b[0m\u200b\x1b[31m",
}

func judged(stdout string, exit int) events.Status {
	return Judge(Seen{Stdout: []byte(stdout), Exit: exit}).Status
}

func TestUnseenCharactersDontHideTheFirstWord(t *testing.T) {
	for name, x := range unseen {
		for _, text := range []string{x + "FAIL the queue is stuck\n", x + "FAIL" + x + " the queue is stuck\n", "\n " + x + " FAIL: stuck", "FA" + x + "IL" + x} {
			if strings.Contains(x, "\r") && strings.HasPrefix(text, "FA"+x) {
				continue // it does overwrite
			}
			for _, exit := range []int{0, 1, 3, 127} {
				if got := judged(text, exit); got != events.Fail {
					t.Errorf("%s: %q with exit code %d is %s", name, text, exit, got)
				}
			}
		}
		if got := judged(x+"OK"+x+"\n", 2); got != events.OK && !strings.Contains(x, "\r") {
			t.Errorf("%s around OK: %s", name, got)
		}
		for exit, want := range []events.Status{events.OK, events.Warning, events.Fail, events.Unknown} { // of Nagios
			if got := judged(x+"DISK is as it is\n", exit); got != want {
				t.Errorf("%s before other words, exit code %d: %s", name, exit, got)
			}
		}
	}
}

func TestFirstWordFail(t *testing.T) {
	for _, text := range []string{
		"\nFAIL x", "\r\n\r\n \t\nFAIL x", "\rFAIL x", "\vFAIL x", "\fFAIL x", "\u00a0FAIL x", "\u2028FAIL x", "|a=1\nFAIL x",
		"[FAIL] x", "[ FAIL ] x", "(FAIL) x", "*** FAIL *** x", "**FAIL** x", "- FAIL x", "❌ FAIL x", "✗FAIL x", "<FAIL>", "-----\nFAIL x",
		"checking...\rFAIL x", "checking...\r\x1b[KFAIL x", "-\b\\\bFAIL x", "FAIL x\rmore\r", "FAIL x\b\b\b\b\b\b", "\xffFAIL x",
		"FAIL", "FAIL!", "FAIL?", "FAIL\tx", "FAIL\u00a0x", "FAIL:x", "[FAIL]x", "FAIL—x", "FAIL|a=1",
		`"FAIL x"`, `"FAIL"`, "'FAIL x'\r\n", "-e FAIL x", `\033[31mFAIL\033[0m x`, `\e[1;31mFAIL x`, "^[[31mFAIL x",
	} {
		if got := judged(text, 0); got != events.Fail {
			t.Errorf("%q is %s, want fail", text, got)
		}
	}
	for _, text := range []string{
		"FAILED logins: 0", "FAIL-SAFE armed", "[FAIL-SAFE] armed", "\x1b[32mFAILOVER ready", "FAIL_COUNT=0", "FAIL:0 WARN:0 OK:5", "FAIL/OK 0/5", "FAIL.log is empty",
		`"FAIL" not found in the page`, `"FAIL" is not in "x"`, "no FAIL here", "0 FAIL", "fine\nFAIL", "fine | a=1\nFAIL", "\nfine\nFAIL", "fail", "Fail x", "ﬁne FAIL",
	} {
		if got := judged(text, 0); got != events.OK {
			t.Errorf("%q is %s, want ok", text, got)
		}
	}
}

// If there is a line above OK, or anything visible beside it, the exit code decides.
func TestOnlyOKAloneOverrulesTheExitCode(t *testing.T) {
	for _, text := range []string{"\nOK\n", " OK", "[OK]", "OK.", "x\rOK", "\"OK\"", "OK\u00a0"} {
		if got := judged(text, 2); got != events.Fail {
			t.Errorf("%q with exit code 2 is %s", text, got)
		}
	}
}

func TestUTF16(t *testing.T) {
	for _, order := range []binary.AppendByteOrder{binary.LittleEndian, binary.BigEndian} {
		for text, want := range map[string]events.Status{
			"FAIL the queue is stuck\r\n": events.Fail, "\r\nFAIL Größe\r\n": events.Fail, "OK\r\n": events.OK, "CRITICAL - x\r\n": events.Fail,
		} {
			var b []byte
			for _, u := range utf16.Encode([]rune("\ufeff" + text)) {
				b = order.AppendUint16(b, u)
			}
			v := Judge(Seen{Stdout: b, Exit: 2})
			if v.Status != want || v.Output != strings.TrimSpace(text) {
				t.Errorf("%v %q: %s %q", order, text, v.Status, v.Output)
			}
		}
	}
}

// Invisible output is no text for people, but the exit code still counts.
func TestInvisibleOutputKeepsTheExitCode(t *testing.T) {
	v := Judge(Seen{Stdout: []byte("\x1b[0m\n"), Exit: 2})
	if v.Status != events.Fail || v.Output != "no text, exit code 2" {
		t.Errorf("%s %q", v.Status, v.Output)
	}
}

// firstWordOfOldRelease returns the first word as release 244e19c found it. If that was FAIL, it must still be FAIL.
func firstWordOfOldRelease(line string) string {
	line, _, _ = strings.Cut(line, "|")
	if words := strings.Fields(line); len(words) > 0 {
		return strings.TrimRight(words[0], ".,:;!-")
	}
	return ""
}

func Example_headline() {
	fmt.Println(headline("-----", "\nFAIL x\n"))
	// Output: ----- FAIL x
}
