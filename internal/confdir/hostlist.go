package confdir

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"net/url"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/plaintext"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// MaxHostList is the largest list of hosts in bytes that is read.
const MaxHostList = 16 << 20

// ParseHostList reads the list of a group's hosts: one host per line, with comments after '#', or JSON in the format of Prometheus'
// file_sd. It returns each host once, in lower case, in the order of the file. If there is a problem, it returns none: half a list would
// end the monitoring of the others.
func ParseHostList(file string, data []byte) ([]string, Problems) {
	l := &hostList{file: file, seen: map[string]bool{}}
	if len(data) > MaxHostList {
		l.report(0, fmt.Sprintf("larger than %d MiB", MaxHostList>>20), "make several groups of these hosts")
		return nil, l.problems
	}
	data = plaintext.Of(data)
	l.data = data
	if line := notText(data); line > 0 {
		l.report(line, "contains bytes that are not text", "write it as UTF-8 without control characters")
		return nil, l.problems
	}
	if isFileSD(data) {
		l.json(data)
	} else {
		l.text(data)
	}
	if len(l.hosts) > events.MaxGroupHosts {
		l.report(0, fmt.Sprintf("has %d hosts; at most %d are allowed", len(l.hosts), events.MaxGroupHosts), "make several groups of them")
	}
	if len(l.problems) > 0 {
		return nil, l.problems
	}
	return l.hosts, nil
}

// isFileSD reports whether a list is meant as JSON. Only an address in brackets can also begin with a bracket.
func isFileSD(data []byte) bool {
	rest, bracket := bytes.CutPrefix(bytes.TrimSpace(data), []byte("["))
	rest = bytes.TrimSpace(rest)
	return bytes.HasPrefix(rest, []byte("{")) || bracket && (len(rest) == 0 || bytes.ContainsRune([]byte(`{]"`), rune(rest[0])))
}

type hostList struct {
	lines
	hosts []string
	seen  map[string]bool
}

func (l *hostList) add(host string) {
	if host = strings.ToLower(host); !l.seen[host] {
		l.seen[host] = true
		l.hosts = append(l.hosts, host)
	}
}

// text reads one host per line.
func (l *hostList) text(data []byte) {
	n := 0
	for line := range strings.Lines(string(data)) {
		n++
		text, _, _ := strings.Cut(line, "#")
		if text = strings.TrimSpace(text); text == "" {
			continue
		}
		host, port, message, remedy := readHost(text)
		if message == "" && port != "" {
			message, remedy = fmt.Sprintf("%s has a port", quoted(text)), "write "+host+"; the port belongs into the args of a test"
		}
		if message != "" {
			l.report(n, message, remedy)
			continue
		}
		l.add(host)
	}
}

// readHost reads a host with or without a port, or says what is wrong with it.
func readHost(text string) (host, port, message, remedy string) {
	if strings.Contains(text, "://") {
		remedy = "write the host's name only"
		if u, err := url.Parse(text); err == nil && events.ValidateHost(u.Hostname()) == nil {
			remedy = "write " + u.Hostname()
		}
		return "", "", quoted(text) + " is a URL", remedy
	}
	if words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" \t,;", r) }); len(words) != 1 || words[0] != text {
		return "", "", quoted(text) + ": want one host a line", "write each host on a line of its own, and nothing else"
	}
	switch strings.ToLower(text) {
	case "null", "none", "undefined": // jq, Python and JavaScript print that for a missing name.
		return "", "", quoted(text) + " is no host: whatever made this list has found no name", "correct that program, or remove the line"
	}
	host = text
	if strings.HasPrefix(text, "[") || strings.Count(text, ":") == 1 {
		if name, number, err := net.SplitHostPort(text); err == nil {
			host, port = name, number
		} else {
			host = strings.TrimSuffix(strings.TrimPrefix(text, "["), "]")
		}
	}
	if err := events.ValidateHost(host); err != nil {
		return "", "", err.Error(), writeASCII(host, "write ")
	}
	if _, err := netip.ParseAddr(host); err != nil && strings.Contains(host, ":") {
		return "", "", quoted(text) + " is neither a name nor an address", "write for example 2001:db8::5"
	}
	return host, port, "", ""
}

// sdRemedy is an example of the format.
const sdRemedy = `write for example [{"targets": ["www.example.com"]}]`

// errReported means that a problem has been reported.
var errReported = errors.New("reported")

// json reads the format of Prometheus' file_sd. Ports and labels don't count.
func (l *hostList) json(data []byte) {
	d := json.NewDecoder(bytes.NewReader(data))
	line := counter(data)
	err := l.groups(d, line)
	if err == nil {
		if _, err = d.Token(); errors.Is(err, io.EOF) {
			return
		}
		l.report(line(d.InputOffset()), "more after the end of the list", sdRemedy)
		return
	}
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		l.report(line(syntax.Offset), "not JSON: "+err.Error(), sdRemedy)
	} else if !errors.Is(err, errReported) {
		l.report(line(d.InputOffset()), "not JSON: it ends too early", sdRemedy)
	}
}

// counter returns a function that converts an offset to the number of its line. Offsets must not decrease.
func counter(data []byte) func(offset int64) int {
	line, at := 1, 0
	return func(offset int64) int {
		if next := min(int(offset), len(data)); next > at {
			line, at = line+bytes.Count(data[at:next], []byte("\n")), next
		}
		return line
	}
}

func (l *hostList) groups(d *json.Decoder, line func(int64) int) error {
	want := func(delim json.Delim) error {
		t, err := d.Token()
		if err == nil && t != delim {
			l.report(line(d.InputOffset()), "not the format of file_sd", sdRemedy)
			err = errReported
		}
		return err
	}
	if err := want('['); err != nil {
		return err
	}
	for d.More() {
		if err := want('{'); err != nil {
			return err
		}
		for d.More() {
			key, err := d.Token()
			if err != nil {
				return err
			}
			switch key {
			case "targets":
				err = l.targets(d, line, want)
			case "labels":
				err = d.Decode(new(json.RawMessage))
			default:
				l.report(line(d.InputOffset()), fmt.Sprintf("unknown key %s", quoted(fmt.Sprint(key))), "keys are targets, labels")
				err = errReported
			}
			if err != nil {
				return err
			}
		}
		if err := want('}'); err != nil {
			return err
		}
	}
	return want(']')
}

func (l *hostList) targets(d *json.Decoder, line func(int64) int, want func(json.Delim) error) error {
	if err := want('['); err != nil {
		return err
	}
	for d.More() {
		t, err := d.Token()
		if err != nil {
			return err
		}
		text, ok := t.(string)
		if !ok {
			l.report(line(d.InputOffset()), "targets: want a list of texts", sdRemedy)
			return errReported
		}
		host, _, message, remedy := readHost(text)
		if message != "" {
			l.report(line(d.InputOffset()), "targets: "+message, remedy)
			continue
		}
		l.add(host)
	}
	return want(']')
}
