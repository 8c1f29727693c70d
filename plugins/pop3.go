package plugins

import (
	"context"
	"fmt"
	"strings"
)

// The ports of POP3: RFC 1939, section 3, and RFC 8314.
const (
	pop3Port  = 110
	pop3sPort = 995
)

func pop3(c *call) func(context.Context) outcome  { return newPOP3(c, pop3Port, false) }
func pop3s(c *call) func(context.Context) outcome { return newPOP3(c, pop3sPort, true) }

func newPOP3(c *call, port uint16, wrapped bool) func(context.Context) outcome {
	g := newGreeter(c, "POP3", port, "QUIT")
	g.encrypted(wrapped, pop3sPort, "S", "")
	return func(ctx context.Context) outcome { return g.run(ctx, pop3Talk) }
}

// pop3Talk is the conversation: RFC 1939, RFC 2449 for CAPA and RFC 2595 for STLS. It does not log in.
func pop3Talk(d *dialogue) error {
	hi, ok, err := pop3Status(d)
	if err != nil {
		return err
	}
	d.greetingText = hi
	if !ok {
		return d.refused(hi)
	}
	offers, refusal, err := pop3Offers(d)
	if err != nil {
		return err
	}
	encrypted, err := d.upgrade(offers["STLS"], "STLS", func() (string, bool, error) {
		if err := d.sendCommand("STLS"); err != nil {
			return "", false, err
		}
		return pop3Status(d)
	})
	if err == nil && encrypted { // Anybody may have changed the answers before TLS.
		_, refusal, err = pop3Offers(d)
	}
	if err == nil && refusal != "" {
		return pop3Quit(d, refusal)
	}
	return err
}

// pop3Quit ends the conversation with a server that has refused CAPA. An old server does that, but so does a proxy without a backend. Only
// the old server accepts QUIT.
func pop3Quit(d *dialogue, refusal string) error {
	d.lost = true // no second goodbye
	var line string
	var ok bool
	err := d.sendCommand("QUIT")
	if err == nil {
		line, ok, err = pop3Status(d)
	}
	switch {
	case err != nil:
		return d.blame(fmt.Errorf("it answered CAPA with %s, and then %w", inFull(refusal), err), refusal)
	case !ok:
		return d.refused(line)
	}
	return nil
}

// pop3Status reads the first line of an answer.
func pop3Status(d *dialogue) (line string, ok bool, err error) {
	line, err = d.line()
	if err != nil {
		return "", false, err
	}
	word, _, _ := strings.Cut(strings.ToUpper(line), " ")
	if word != "+OK" && word != "-ERR" {
		return "", false, d.foreign(line)
	}
	return line, word == "+OK", nil
}

// pop3Offers returns the server's capabilities, or the line with which it refuses the command.
func pop3Offers(d *dialogue) (offers map[string]bool, refusal string, err error) {
	if err := d.sendCommand("CAPA"); err != nil {
		return nil, "", err
	}
	status, ok, err := pop3Status(d)
	switch {
	case err != nil:
		return nil, "", err
	case !ok && mentions(status, "[sys/"): // a failure of the system: RFC 3206
		return nil, "", d.refused(status)
	case !ok:
		return nil, status, nil
	}
	offers = map[string]bool{}
	for {
		line, err := d.line()
		if err != nil || line == "." {
			return offers, "", err
		}
		word, _, _ := strings.Cut(strings.ToUpper(line), " ")
		offers[word] = true
	}
}
