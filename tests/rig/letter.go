package rig

import (
	"bytes"
	"io"
	"mime"
	"mime/multipart"
	"mime/quotedprintable"
	"net/mail"
	"net/textproto"
	"strings"
	"time"
)

// Letter is a mail that a Post has accepted.
type Letter struct {
	By                            int // the door by which it came
	To                            []string
	Began                         time.Time // when its envelope arrived
	Taken                         time.Time // when it counted as sent: just before the 250
	Header                        mail.Header
	Subject, MessageID, InReplyTo string
	Text                          string // the plain part
	HTML                          string
}

// readLetter parses a mail as far as possible. What it can't read stays empty, so a test will miss it.
func readLetter(raw []byte) Letter {
	m, err := mail.ReadMessage(bytes.NewReader(raw))
	if err != nil {
		return Letter{Text: string(raw)}
	}
	l := Letter{Header: m.Header, MessageID: m.Header.Get("Message-ID"), InReplyTo: m.Header.Get("In-Reply-To")}
	l.Subject, err = new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject"))
	if err != nil {
		l.Subject = m.Header.Get("Subject")
	}
	body, _ := io.ReadAll(m.Body) // It is in memory.
	l.Text = firstPart("text/plain", textproto.MIMEHeader(m.Header), bytes.NewReader(body))
	l.HTML = firstPart("text/html", textproto.MIMEHeader(m.Header), bytes.NewReader(body))
	return l
}

// firstPart returns the first part of a media type.
func firstPart(want string, head textproto.MIMEHeader, body io.Reader) string {
	kind, params, err := mime.ParseMediaType(head.Get("Content-Type"))
	if err != nil {
		kind = "text/plain"
	}
	if strings.HasPrefix(kind, "multipart/") {
		parts := multipart.NewReader(body, params["boundary"])
		for {
			p, err := parts.NextRawPart()
			if err != nil {
				return ""
			}
			if text := firstPart(want, p.Header, p); text != "" {
				return text
			}
		}
	}
	if kind != want {
		return ""
	}
	if strings.EqualFold(head.Get("Content-Transfer-Encoding"), "quoted-printable") {
		body = quotedprintable.NewReader(body)
	}
	text, _ := io.ReadAll(body)
	return strings.ReplaceAll(string(text), "\r\n", "\n")
}
