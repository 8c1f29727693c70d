package plugins

import "strings"

// reply is a reply with a code, as in SMTP and FTP: RFC 5321, section 4.2, and RFC 959, section 4.2.
type reply struct {
	code  int
	lines []string // at least one, without their codes
}

// String returns the reply in one line.
func (r reply) String() string {
	if r.code == 0 {
		return ""
	}
	return strings.TrimSpace(string([]byte{byte('0' + r.code/100), byte('0' + r.code/10%10), byte('0' + r.code%10)}) + " " + strings.Join(r.lines, " "))
}

// codeClosing is the reply to any command if the service isn't available. The server then closes the connection.
const codeClosing = 421

// ask sends a command and reads the reply. A reply that ends the conversation is an error.
func (d *dialogue) ask(command string) (reply, error) {
	if err := d.sendCommand(command); err != nil {
		return reply{}, err
	}
	r, err := d.reply()
	if err == nil && r.code == codeClosing {
		return r, d.refused(r.String())
	}
	return r, err
}

// reply reads a reply of one or of several lines. textproto.Reader.ReadResponse is unsuitable: it returns an error for a
// code without text, which RFC 5321 allows, and copies all lines with each further one.
func (d *dialogue) reply() (reply, error) {
	var r reply
	for {
		line, err := d.line()
		if err != nil {
			return reply{}, err
		}
		code, text, more, ok := replyLine(line)
		switch {
		case r.code == 0 && !ok:
			return reply{}, d.foreign(line)
		case r.code == 0:
			r.code = code
		case !ok || code != r.code: // FTP allows any text between the first line and the last
			r.lines = append(r.lines, strings.TrimSpace(line))
			continue
		}
		r.lines = append(r.lines, text)
		if !more {
			return r, nil
		}
	}
}

// replyLine splits a line. More is true for "250-SIZE", and false for "250 fine" and "250".
func replyLine(line string) (code int, text string, more, ok bool) {
	if len(line) < 3 {
		return 0, "", false, false
	}
	for _, c := range []byte(line[:3]) {
		if c < '0' || c > '9' {
			return 0, "", false, false
		}
		code = code*10 + int(c-'0')
	}
	if code < 100 || code > 599 {
		return 0, "", false, false
	}
	if len(line) == 3 {
		return code, "", false, true
	}
	if line[3] != ' ' && line[3] != '-' {
		return 0, "", false, false
	}
	return code, strings.TrimSpace(line[4:]), line[3] == '-', true
}
