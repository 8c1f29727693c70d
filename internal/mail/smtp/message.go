package smtp

import (
	"bytes"
	"fmt"
	"mime"
	"net/mail"
	"strings"

	gomail "github.com/wneessen/go-mail"
	"golang.org/x/net/idna"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
)

// Message is a mail ready to be sent: its envelope, and its bytes with CRLF line ends.
type Message struct {
	From, To string // as SMTP wants them: <ops@example.com>
	Data     []byte
	Progress func()      // nil, or called whenever the server has replied that the mail may go on
	Still    func() bool // nil, or reports whether this mailer may still send it; called right before that can't be undone
}

// Encode writes a letter as a MIME mail: text and HTML as alternatives, quoted-printable.
func Encode(l letter.Letter) (Message, error) {
	from, err := parse(l.From)
	if err != nil {
		return Message{}, fmt.Errorf("sender %q: %w", l.From, err)
	}
	to, err := parse(l.To)
	if err != nil {
		return Message{}, fmt.Errorf("recipient %q: %w", l.To, err)
	}
	msg := gomail.NewMsg(gomail.WithNoDefaultUserAgent())
	msg.FromMailAddress(from)
	msg.ToMailAddress(&mail.Address{Address: to.Address})
	msg.Subject(l.Subject)
	msg.SetDateWithValue(l.Date)
	msg.SetGenHeader(gomail.HeaderMessageID, l.MessageID)
	if l.InReplyTo != "" {
		msg.SetGenHeader(gomail.HeaderInReplyTo, l.InReplyTo)
		msg.SetGenHeader(gomail.HeaderReferences, l.InReplyTo)
	}
	if len(l.References) > 0 {
		msg.SetGenHeader(gomail.HeaderReferences, strings.Join(l.References, " "))
	}
	front := extra(msg, l.Extra)
	msg.SetBodyString(gomail.TypeTextPlain, l.Text)
	if l.HTML != "" {
		msg.AddAlternativeString(gomail.TypeTextHTML, l.HTML)
	}
	if logo := l.Logo; logo.Name != "" {
		kind := gomail.WithFileContentType(gomail.ContentType(logo.Type))
		if err := msg.EmbedReader(logo.Name, bytes.NewReader(logo.Data), kind); err != nil {
			return Message{}, fmt.Errorf("embed the logo: %w", err)
		}
	}
	b := bytes.NewBuffer(front)
	if _, err := msg.WriteTo(b); err != nil {
		return Message{}, fmt.Errorf("encode: %w", err)
	}
	return Message{From: path(from), To: path(to), Data: b.Bytes()}, nil
}

// extra sets further headers. The library can't set the same header several times, and it would move a long link to a line of its own, where some
// mail programs miss it. So extra returns such headers as lines for the front of the mail.
func extra(msg *gomail.Msg, headers []letter.Header) (front []byte) {
	times := map[string]int{}
	for _, h := range headers {
		times[h.Name]++
	}
	for _, h := range headers {
		if times[h.Name] == 1 && h.Name != letter.HeaderUnsubscribe {
			msg.SetGenHeader(gomail.Header(h.Name), h.Value)
			continue
		}
		front = append(front, h.Name+": "+mime.QEncoding.Encode("utf-8", h.Value)+"\r\n"...)
	}
	return front
}

// path returns an address without its name, in angle brackets, quoted if necessary.
func path(a *mail.Address) string { return (&mail.Address{Address: a.Address}).String() }

// parse reads an address. It converts a domain that isn't ASCII to its form in the DNS, because few mail servers accept another
// one.
func parse(s string) (*mail.Address, error) {
	a, err := mail.ParseAddress(s)
	if err != nil {
		return nil, err
	}
	a.Address = InDNS(a.Address)
	return a, nil
}

// InDNS returns an address with its domain in ASCII, if that is possible.
func InDNS(address string) string {
	at := strings.LastIndexByte(address, '@')
	if isASCII(address[at+1:]) {
		return address
	}
	if domain, err := idna.Lookup.ToASCII(address[at+1:]); err == nil {
		return address[:at+1] + domain
	}
	return address
}
