package channels

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"strconv"
	"strings"
	"time"

	"golang.org/x/net/http/httpguts"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// webhook posts the notification as JSON to any address, with the headers of a CloudEvent. Any 2xx means that it was accepted. If
// the reply is JSON with the field "reference", such as the number of a ticket, later notifications have it as "previous".
var webhook = service{
	example: "https://tickets.example.com/dmonitor",
	whole:   true,
	keys: []key{
		{name: "secret", meaning: "signs the body: headers webhook-signature and X-Hub-Signature-256"},
		{name: "token", meaning: "sent as Authorization: Bearer TOKEN"},
		{name: "header", meaning: "another header, such as X-Api-Key: KEY"},
	},
	check: func(s Settings) error {
		if h := s.Values["header"]; h != "" {
			if name, _, ok := strings.Cut(h, ":"); !ok || !httpguts.ValidHeaderFieldName(name) {
				return wrongSetting("header", "is not a name and a value, such as X-Api-Key: KEY")
			}
		}
		return nil
	},
	send: sendWebhook,
}

// maxReference limits what a receiver can have us remember, in bytes.
const maxReference = 256

func sendWebhook(ctx context.Context, c *call) (string, *Failure) {
	body, f := c.document()
	if f != nil {
		return "", f
	}
	header := map[string]string{
		"ce-specversion": "1.0", "ce-id": c.ID, "ce-type": "org.dmonitor.notification." + c.Kind, "ce-source": "dmonitor",
		"webhook-id": c.ID, "webhook-timestamp": strconv.FormatInt(time.Now().Unix(), 10),
	}
	if c.Host != "" {
		header["ce-subject"] = c.Host + "/" + c.Test
	}
	if secret := c.values["secret"]; secret != "" {
		header["X-Hub-Signature-256"] = "sha256=" + hex.EncodeToString(sign([]byte(secret), "", body))
		header["webhook-signature"] = "v1," + base64.StdEncoding.EncodeToString(sign(standardKey(secret), c.ID+"."+header["webhook-timestamp"]+".", body))
	}
	if t := c.values["token"]; t != "" {
		header["Authorization"] = "Bearer " + t
	}
	if name, value, ok := strings.Cut(c.values["header"], ":"); ok {
		header[name] = strings.TrimSpace(value)
	}
	a, f := c.do(ctx, request{url: c.url, header: header, body: body})
	if f != nil {
		return "", f
	}
	var says struct{ Reference string }
	a.read(&says)
	return oneLine(events.CleanText(says.Reference, maxReference)), nil
}

// sign returns the HMAC of a body with a text before it.
func sign(key []byte, before string, body []byte) []byte {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(before))
	mac.Write(body)
	return mac.Sum(nil)
}

// standardKey returns the key of a secret by the convention of Standard Webhooks, which writes it as whsec_ and base 64. Any other secret is
// its own key.
func standardKey(secret string) []byte {
	if encoded, ok := strings.CutPrefix(secret, "whsec_"); ok {
		if key, err := base64.StdEncoding.DecodeString(encoded); err == nil {
			return key
		}
	}
	return []byte(secret)
}
