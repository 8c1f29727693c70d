package api

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"os"
	"path"
	"regexp"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
)

// Limits of a request's body, in bytes.
const (
	maxRead = 256 << 20
	maxJSON = 64 << 10
	keptEnd = 2 * beat.MaxText // more than is stored, so that an address at the cut is masked
)

var (
	isUUID = regexp.MustCompile(`^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}$`).MatchString
	isWord = regexp.MustCompile(`^[a-z_-]*$`).MatchString
	escape = regexp.MustCompile(`%[0-9a-fA-F]{2}|\+`)
)

// addressOf returns what follows the path for beats, without the slashes that scripts add. bare says that there is no such path.
func addressOf(requested string) (address string, kuma, bare bool) {
	clean := path.Clean("/"+requested) + "/"
	address, kuma = strings.CutPrefix(clean, beat.PushPath)
	if !kuma {
		address = strings.TrimPrefix(clean, beat.PingPath)
	}
	return strings.Trim(address, "/"), kuma, address == clean
}

// claims reports whether a request is meant as a beat. The addresses of the hosted Healthchecks are only the id. An id that is a word
// needs its path, because it could be the name of a page.
func (k *Keeper) claims(r *http.Request) bool {
	address, _, bare := addressOf(r.URL.Path)
	if !bare || strings.HasPrefix(r.URL.Path, beat.PingPath) || strings.HasPrefix(r.URL.Path, beat.PushPath) {
		return true
	}
	token, _, _ := strings.Cut(address, "/")
	if s := k.setup.Load(); s != nil && !isWord(token) {
		if d, _ := s.find(address); d != nil {
			return true
		}
	}
	return isUUID(token)
}

// parseQuery reads a query as scripts write it: a semicolon, and a percent sign that begins no escape, stand for themselves.
func parseQuery(query string) url.Values {
	values := url.Values{}
	for pair := range strings.SplitSeq(query, "&") {
		key, value, _ := strings.Cut(pair, "=")
		values.Add(key, escape.ReplaceAllStringFunc(value, func(s string) string {
			s, _ = url.QueryUnescape(s) // It is valid.
			return s
		}))
	}
	return values
}

// readBody returns a body. Of a large one it returns the beginning, where JSON has its status, and the end, where a log has its errors.
// One that is too large or too slow ends where the node stops reading.
func readBody(r io.Reader) ([]byte, *refusal.Error) {
	kept, err := io.ReadAll(io.LimitReader(r, maxJSON+keptEnd))
	if len(kept) == maxJSON+keptEnd {
		_, _ = io.Copy(window(kept[maxJSON:]), io.LimitReader(r, maxRead)) // It counts, however much arrives.
	} else if err != nil && (len(kept) == 0 || !errors.Is(err, os.ErrDeadlineExceeded)) {
		return nil, refusal.New(refusal.Malformed, "only a part of the body has arrived")
	}
	return kept, nil
}

// window is a writer that keeps the last bytes.
type window []byte

func (w window) Write(p []byte) (int, error) {
	n := min(len(p), len(w))
	copy(w, w[n:])
	copy(w[len(w)-n:], p[len(p)-n:])
	return len(p), nil
}

// readFields reads some fields of a JSON object, as far as it is whole. A function stands for a list, and reads one entry.
func readFields(body []byte, into map[string]any) {
	d := json.NewDecoder(bytes.NewReader(body))
	opening, err := d.Token()
	for opening == json.Delim('{') && err == nil && d.More() {
		token, _ := d.Token() // The next step fails, too.
		key, _ := token.(string)
		switch to := into[key].(type) {
		case nil:
			err = d.Decode(new(json.RawMessage))
		case func(*json.Decoder) error:
			for _, err = d.Token(); err == nil && d.More(); {
				err = to(d)
			}
			if err == nil {
				_, err = d.Token()
			}
		default:
			err = d.Decode(to)
		}
	}
}
