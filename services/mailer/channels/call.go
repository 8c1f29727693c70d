package channels

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	clusterkey "github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits of a request.
const (
	patience   = time.Minute // for one request, even if the context allows more
	maxReply   = 64 << 10    // bytes that are read of a reply
	maxExcerpt = 200         // bytes of it in a failure
)

// call is one notification on its way to a service.
type call struct {
	events.Notification
	service *service
	url     string
	ownURL  bool // it is in the recipient's file
	values  map[string]string
	hide    *strings.Replacer // removes secrets from what a service says
	client  *http.Client
	buttons int // how many of the actions have a button, so that they need no link

	titleOnly bool // the service has refused the text
	purpose   purpose
}

// newCall prepares a call. Each has its own connections, so none that a server has closed meanwhile swallows a notification.
func newCall(v *service, s Settings, n events.Notification) *call {
	c := &call{Notification: n, service: v, url: s.URL, ownURL: s.URL != "", values: s.Values, hide: hider(s)}
	if c.url == "" {
		c.url = v.url
	}
	if v.address != nil {
		c.url = v.address(c.url)
	}
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.IdleConnTimeout = patience
	transport.OnProxyConnectResponse = func(_ context.Context, _ *url.URL, _ *http.Request, reply *http.Response) error {
		if reply.StatusCode != http.StatusOK {
			return proxyError(reply.StatusCode)
		}
		return nil
	}
	c.client = &http.Client{
		Transport:     transport,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	return c
}

// request is one HTTP request.
type request struct {
	method string // empty: POST
	url    string
	header map[string]string
	body   any   // url.Values are sent as a form, bytes as they are, and anything else as JSON
	most   int64 // bytes that are read of the reply; 0: maxReply
}

// answer is a service's reply. If its body couldn't be read to the end, it has the beginning.
type answer struct {
	status int
	header http.Header
	body   []byte
}

// do makes one request. It returns a failure unless the service has accepted it.
func (c *call) do(ctx context.Context, r request) (answer, *Failure) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	req, err := r.http(ctx)
	if err != nil { // Its text may contain the URL or a header.
		return answer{}, &Failure{Fault: Misconfigured, verdict: badSetting, Text: "url and settings make no valid request; correct " + file(c.Notification)}
	}
	if agent := c.service.agent; agent != "" {
		req.Header.Set("User-Agent", agent)
	}
	resp, err := c.client.Do(req)
	if err != nil {
		return answer{}, c.unanswered(ctx, err)
	}
	defer resp.Body.Close()
	a := answer{status: resp.StatusCode, header: resp.Header}
	a.body, err = io.ReadAll(io.LimitReader(resp.Body, cmp.Or(r.most, maxReply)))
	switch v, todo := c.service.judge(a); {
	case v == accepted: // The status and the beginning may be enough.
		return a, nil
	case v == strange && err != nil:
		return a, c.unanswered(ctx, err)
	default:
		return a, c.failure(v, todo, a)
	}
}

func (r request) http(ctx context.Context) (*http.Request, error) {
	var kind string
	var body []byte
	switch b := r.body.(type) {
	case nil:
	case url.Values:
		kind, body = "application/x-www-form-urlencoded", []byte(b.Encode())
	case []byte:
		kind, body = "application/json", b
	default:
		kind, body = "application/json", asJSON(b)
	}
	if r.method == "" {
		r.method = http.MethodPost
	}
	req, err := http.NewRequestWithContext(ctx, r.method, r.url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	if kind != "" {
		req.Header.Set("Content-Type", kind)
	}
	req.Header.Set("User-Agent", "dmonitor")
	for k, v := range r.header {
		req.Header.Set(k, v)
	}
	return req, nil
}

// document returns the notification as JSON, for programs.
func (c *call) document() ([]byte, *Failure) {
	b, err := json.Marshal(c.Notification)
	if err != nil {
		return nil, &Failure{Fault: Refused, verdict: unreadable, Text: "the notification can't be written as JSON: " + c.clean(err.Error())}
	}
	return b, nil
}

// asJSON encodes what always can be encoded: text, numbers, and lists and maps of them.
func asJSON(v any) []byte {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		panic(fmt.Sprintf("encode a request: %v", err))
	}
	return bytes.TrimSpace(b.Bytes())
}

// object is a JSON object.
type object map[string]any

// read decodes a reply, and reports whether it is JSON of this kind.
func (a answer) read(v any) bool { return json.Unmarshal(a.body, v) == nil }

// bearer authorises a request with the token in the settings, if there is one.
func (c *call) bearer() map[string]string {
	if t := c.values["token"]; t != "" {
		return map[string]string{"Authorization": "Bearer " + t}
	}
	return nil
}

// basic authorises a request with a name and a password.
func basic(user, password string) map[string]string {
	return map[string]string{"Authorization": "Basic " + base64.StdEncoding.EncodeToString([]byte(user+":"+password))}
}

// form makes a form of names and values, without the empty ones.
func form(pairs ...string) url.Values {
	f := url.Values{}
	for i := 0; i+1 < len(pairs); i += 2 {
		if pairs[i+1] != "" {
			f.Set(pairs[i], pairs[i+1])
		}
	}
	return f
}

// at returns the url with more path and query. A webhook's url may have a query of its own.
func (c *call) at(path string, query ...string) string {
	u, err := url.Parse(c.url)
	if err != nil {
		return c.url // The request reports it.
	}
	u = u.JoinPath(path)
	q := u.Query()
	for i := 0; i+1 < len(query); i += 2 {
		q.Set(query[i], query[i+1])
	}
	u.RawQuery = q.Encode()
	return u.String()
}

// name returns the name of the channel.
func (c *call) name() string {
	name, _, _ := strings.Cut(c.Recipient, "/")
	return name
}

// login names the setting that authorises requests.
func (c *call) login() string {
	for _, k := range []string{"token", "key"} {
		if c.values[k] != "" {
			return k
		}
	}
	return "url"
}

// excerpt returns what a reply says, for a failure: the field that usually has the reason, or the beginning of a text. A web page
// says nothing useful.
func (c *call) excerpt(a answer) string {
	text := string(a.body)
	var fields map[string]any
	if a.read(&fields) {
		text = reason(fields)
	} else if strings.HasPrefix(strings.TrimSpace(text), "<") {
		return ""
	}
	return strings.TrimRight(c.clean(text), ".")
}

// reason returns the texts of the fields in which services explain an error.
func reason(v any) string {
	var parts []string
	switch v := v.(type) {
	case string:
		return v
	case []any:
		for _, item := range v {
			parts = append(parts, reason(item))
		}
	case map[string]any:
		for _, name := range []string{"error", "errcode", "message", "msg", "description", "errorDescription", "errors", "detail"} {
			if r := reason(v[name]); r != "" {
				parts = append(parts, r)
			}
		}
	}
	return strings.Join(parts, ", ")
}

// clean returns a text from outside as one short line without secrets.
func (c *call) clean(s string) string {
	s = strings.Join(strings.Fields(events.CleanText(clusterkey.HideAnswers(c.hide.Replace(s)), maxReply)), " ")
	return events.CleanText(s, maxExcerpt)
}

// Hide removes the url, its parts, the settings, and the tokens of notifications from a text. Libraries often quote only a part of an address, and that may be the token.
func Hide(s Settings, text string) string { return clusterkey.HideAnswers(hider(s).Replace(text)) }

// hider removes all secrets from a text, in the forms in which they are sent: a service may repeat what it got.
func hider(s Settings) *strings.Replacer {
	var secrets []string
	add := func(shortest int, values ...string) {
		for _, v := range values {
			quoted := string(asJSON(v))
			for _, form := range []string{v, url.QueryEscape(v), url.PathEscape(v), quoted[1 : len(quoted)-1]} {
				if len(form) >= shortest {
					secrets = append(secrets, form)
				}
			}
		}
	}
	for k, v := range s.Values {
		add(minWord, strings.FieldsFunc(v, func(r rune) bool { return strings.ContainsRune(", :+", r) })...) // A setting may be a list.
		if slices.Contains([]string{"token", "key", "secret", "password"}, k) {
			add(1, v)
		}
		add(minWord, v)
	}
	for _, user := range []string{"account", "email", keyUser} {
		for _, password := range []string{"token", "key"} {
			add(minWord, base64.StdEncoding.EncodeToString([]byte(s.Values[user]+":"+s.Values[password])))
		}
	}
	if u, err := url.Parse(s.URL); err == nil {
		add(minWord, s.URL, u.Host, u.Hostname(), u.RequestURI(), u.User.String(), u.User.Username())
		add(minWord, strings.Split(u.Path, "/")...)
		for _, v := range u.Query() {
			add(minWord, v...)
		}
		if password, ok := u.User.Password(); ok {
			add(1, password, base64.StdEncoding.EncodeToString([]byte(u.User.Username()+":"+password)))
		}
	}
	slices.SortFunc(secrets, func(a, b string) int { return len(b) - len(a) }) // The replacer prefers the first that fits.
	pairs := make([]string, 0, 2*len(secrets))
	for _, v := range secrets {
		pairs = append(pairs, v, "[hidden]")
	}
	return strings.NewReplacer(pairs...)
}

// minWord is the length of the shortest value that is hidden although it may be no secret. Shorter ones, such as a priority, are
// parts of ordinary words.
const minWord = 4
