package plugins

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
)

// statusList has the HTTP status codes that are OK.
type statusList struct {
	text   string
	ranges [][2]int
}

func (l *statusList) given() bool { return len(l.ranges) > 0 }

func (l *statusList) accepts(code int) bool {
	return slices.ContainsFunc(l.ranges, func(r [2]int) bool { return r[0] <= code && code <= r[1] })
}

// judgeStatus returns the exit code for the status of the last reply.
func (w *httpCheck) judgeStatus(status int) int {
	asksForPassword := status == http.StatusUnauthorized && !w.hasLogin()
	switch {
	case w.statuses.accepts(status):
		return exitOK
	case w.statuses.given():
		return exitFail
	case isPage(status), asksForPassword:
		return exitOK
	case status/100 == 3 && !w.follows(status):
		return w.redirects.exit()
	}
	return exitFail
}

// withRemedy adds the option that would accept the reply to an outcome that isn't up, for a check that has no rule of its own.
func (w *httpCheck) withRemedy(o outcome, status int) outcome {
	switch {
	case o.exit < exitFail, w.statuses.given(), o.overLimit:
	case status/100 == 4 && w.judgeStatus(status) != exitOK:
		o.text += fmt.Sprintf("; -e 2xx,%d would accept that", status)
	case w.redirected && w.redirects == "" && !w.page.wanted():
		o.text += "; -f ok would accept the redirect that led there"
	}
	return o
}

// Set implements pflag.Value: codes, ranges and classes with commas between them, such as "200,204,300-308,4xx". It also
// accepts the start of a status line, such as "HTTP/1.1 200 OK", because Nagios plugins do.
func (l *statusList) Set(s string) error {
	l.text, l.ranges = s, nil
	for word := range strings.SplitSeq(s, ",") {
		r, ok := statusRange(word)
		if !ok {
			return fmt.Errorf("%s: want status codes such as 200,401 or 300-308, or classes such as 2xx", quote(word))
		}
		l.ranges = append(l.ranges, r)
	}
	return nil
}

func statusRange(word string) (r [2]int, ok bool) {
	word = strings.ToLower(strings.TrimSpace(word))
	if line, ok := strings.CutPrefix(word, "http/"); ok {
		_, word, _ = strings.Cut(line, " ")
	}
	word, _, _ = strings.Cut(word, " ") // what follows is for people
	low, high, ranged := strings.Cut(word, "-")
	if !ranged {
		high = low
		if len(word) == 3 && strings.HasSuffix(word, "xx") {
			low, high = word[:1]+"00", word[:1]+"99"
		}
	}
	from, err := strconv.ParseUint(low, 10, 16)
	to, err2 := strconv.ParseUint(high, 10, 16)
	return [2]int{int(from), int(to)}, err == nil && err2 == nil && 100 <= from && from <= to && to <= 999
}

// String implements pflag.Value.
func (l *statusList) String() string { return l.text }

// Type implements pflag.Value; it names the value in --help.
func (l *statusList) Type() string { return "codes" }
