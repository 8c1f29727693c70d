package api

import (
	"bytes"
	"encoding/json"
	"io"
	"math"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var errUnknownAddress = refusal.New(refusal.NotFound, "not found")

// ServeHTTP receives a beat, as Healthchecks or Uptime Kuma would.
func (k *Keeper) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	address, kuma, _ := addressOf(r.URL.Path)
	no := k.take(w, r, address, kuma)
	h, code, text := w.Header(), http.StatusOK, "OK"
	h.Set("Access-Control-Allow-Origin", "*")
	h.Set("Ping-Body-Limit", strconv.Itoa(beat.MaxText))
	h.Set("Cache-Control", "no-store")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Content-Type", "text/plain; charset=utf-8")
	if no != nil {
		code, text = no.Reason.Status(), no.Text+"\n"
		if r.ContentLength != 0 {
			h.Set("Connection", "close") // Otherwise the server would wait for the rest of the body.
		}
	}
	if kuma {
		h.Set("Content-Type", "application/json")
		text = `{"ok":true}`
		if no != nil {
			why, _ := json.Marshal(no.Text) // a string
			text = `{"ok":false,"msg":` + string(why) + "}"
		}
	}
	if code == http.StatusTooManyRequests || code == http.StatusServiceUnavailable {
		h.Set("Retry-After", "1")
	}
	k.metrics.requests.WithLabelValues(strconv.Itoa(code)).Inc()
	w.WriteHeader(code)
	_, _ = io.WriteString(w, text) //nolint:gosec // It is no HTML. The client may have disconnected.
}

func (k *Keeper) take(w http.ResponseWriter, r *http.Request, address string, kuma bool) *refusal.Error {
	s := k.setup.Load()
	if s == nil {
		return refusal.New(refusal.Unavailable, "this node hasn't read the configuration yet")
	}
	d, action := s.find(address)
	switch {
	case d == nil && s.deaf:
		return refusal.New(refusal.Unavailable, "this node doesn't know all addresses now")
	case d == nil || kuma && action != "":
		return errUnknownAddress
	case d.shared:
		return refusal.New(refusal.Conflict, "two checks have this id")
	case d.spec.Methods != "" && !slices.Contains(strings.Split(d.spec.Methods, ","), r.Method):
		w.Header().Set("Allow", d.spec.Methods)
		return refusal.New(refusal.WrongMethod, "this check counts only "+strings.ReplaceAll(d.spec.Methods, ",", " and "))
	case !kuma && r.Method != http.MethodGet && r.Method != http.MethodHead && r.Method != http.MethodPost:
		w.Header().Set("Allow", "GET, HEAD, POST")
		return refusal.New(refusal.WrongMethod, "use GET, HEAD or POST")
	case isPreview(r):
		return refusal.New(refusal.Forbidden, "a chat's preview is no beat")
	case !d.admits(time.Now()):
		return refusal.New(refusal.TooOften, "too many beats for this check")
	}
	body, no := readBody(r.Body)
	if no != nil {
		return no
	}
	// A script may print its own address, and more people can read its output than may know that.
	token, _, _ := strings.Cut(address, "/")
	body = bytes.ReplaceAll(body, []byte(token), []byte(events.Masked))
	b, text, no := parse(kuma, action, parseQuery(r.URL.RawQuery), body)
	if no != nil {
		return no
	}
	if isCommonName(s.catalog.Cluster, r.Host, k.o.Node) { // The job's next lookup may lead to any node.
		b.Roams = true
	}
	if b.Kind == beat.Succeeded {
		k.readAlerts(d, &b, body)
	}
	if k.abandoned(r.Context()) {
		return refusal.New(refusal.Unavailable, "this node was paused")
	}
	if err := k.receive(d.check, b, text); err != nil {
		return refusal.New(refusal.Unavailable, "this node can't store the beat")
	}
	k.markIfAlone(w)
	return nil
}

// previewAgents are parts of the User-Agent with which chats fetch a link for its preview, in lower case. Telegram and iMessage also
// call themselves Twitterbot, Signal calls itself WhatsApp, and Teams calls itself Skype.
var previewAgents = []string{
	"slackbot-linkexpanding", "api.slack.com/robots", "compatible; discordbot", "twitterbot", "whatsapp/", "facebookexternalhit",
	"skypeuripreview", "microsoftpreview", "mattermost-bot", "rocket.chat", "zulipurlpreview", "synapse (bot", "linkedinbot",
	"google-pagerenderer", "googlemessages", "mastodon/",
}

// isPreview reports whether a chat sends the request because somebody has pasted the address there.
func isPreview(r *http.Request) bool {
	agent := strings.ToLower(r.UserAgent())
	onlyReads := r.Method == http.MethodGet || r.Method == http.MethodHead
	return onlyReads && slices.ContainsFunc(previewAgents, func(part string) bool { return strings.Contains(agent, part) })
}

// markIfAlone tells a job to report to another node, too, if this one is cut off.
func (k *Keeper) markIfAlone(w http.ResponseWriter) {
	if !k.listens.Load() {
		w.Header().Set(beat.AloneHeader, "true")
	}
}

// isCommonName reports whether the host of a request, with or without a port, is the name that all nodes share. In some clusters, url leads
// to one node only: then it has an IP address, or begins with that node's name.
func isCommonName(c *events.Cluster, host, node string) bool {
	common, err := url.Parse(c.CommonURL())
	if err != nil || common.Host == "" {
		return false
	}
	name := strings.ToLower((&url.URL{Host: host}).Hostname())
	firstLabel, _, _ := strings.Cut(name, ".")
	isOneMachine := firstLabel == node || net.ParseIP(name) != nil
	return !isOneMachine && strings.EqualFold(name, common.Hostname())
}

// find returns the door of an address, and what follows the address. An address has two parts or one.
func (s *setup) find(address string) (d *door, action string) {
	parts := strings.SplitN(address, "/", 3)
	for n := min(len(parts), 2); n > 0; n-- {
		if d := s.doors[beat.HashID(strings.Join(parts[:n], "/"))]; d != nil {
			return d, strings.Join(parts[n:], "/")
		}
	}
	return nil, ""
}

// parse returns the beat that a request stands for, and its text.
func parse(kuma bool, action string, query url.Values, body []byte) (b beat.Beat, text string, no *refusal.Error) {
	switch {
	case kuma, action == "" && query.Get("status") == "down": // People put the printed address before the query that they had.
		b, text = parseKuma(query)
	case action == "result":
		var r beat.Result
		if len(body) > maxJSON { // It was cut.
			readFields(body, map[string]any{"status": &r.Status, "output": &r.Output, "perf": &r.Perf})
		} else if err := json.Unmarshal(body, &r); err != nil {
			return b, "", refusal.New(refusal.Malformed, "want a plugin's result as JSON")
		}
		if b, text = r.Beat(); b.Kind == "" {
			return b, "", refusal.New(refusal.Malformed, "status: want ok, warning, fail, timeout or unknown")
		}
	default:
		if b, no = parseAction(action); no != nil {
			return b, "", no
		}
		text = beat.Tail(body)
		if b.Kind == beat.Failed {
			b.Summary = beat.LastLines(text)
		}
	}
	if given := query.Get("elapsed_ms"); given != "" && b.Kind != beat.Start && b.Elapsed.UnmarshalJSON([]byte(given)) != nil {
		return b, "", refusal.New(refusal.Malformed, "elapsed_ms: want a number")
	}
	addresses, _ := strconv.Atoi(query.Get(beat.AddressesParameter)) // 0 without it
	b.RID, b.Roams = query.Get("rid"), addresses > 1
	whole := b
	whole.Time, whole.Node = time.Unix(1, 0), "node" // The book sets them.
	if err := whole.Validate(); err != nil {
		return b, "", refusal.Newf(refusal.Malformed, "%v", err)
	}
	return b, text, nil
}

func parseAction(action string) (beat.Beat, *refusal.Error) {
	if kind, ok := map[string]beat.Kind{"": beat.Succeeded, "start": beat.Start, "fail": beat.Failed, "log": beat.Log}[action]; ok {
		return beat.Beat{Kind: kind}, nil
	}
	if strings.Trim(action, "0123456789") != "" {
		return beat.Beat{}, errUnknownAddress
	}
	switch exit, err := strconv.ParseUint(action, 10, 8); {
	case err != nil:
		return beat.Beat{}, refusal.New(refusal.Malformed, "exit code: want 0 to 255")
	case exit == 0:
		return beat.Beat{Kind: beat.Succeeded}, nil
	default:
		return beat.Beat{Kind: beat.Failed, Exit: int(exit)}, nil
	}
}

func parseKuma(query url.Values) (beat.Beat, string) {
	text := beat.Tail([]byte(query.Get("msg")))
	b := beat.Beat{Kind: beat.Succeeded, Summary: beat.OneLine(text)}
	if ms, err := strconv.ParseFloat(query.Get("ping"), 64); err == nil && !math.IsNaN(ms) && !math.IsInf(ms, 0) {
		b.Perf = []events.Perf{{Label: "ping", Value: ms, Unit: "ms"}}
	}
	switch status := query.Get("status"); {
	case status != "" && status != "up":
		b.Kind = beat.Failed
	case text == "start": // borgmatic sends it before the backup
		b = beat.Beat{Kind: beat.Start}
	}
	return b, text
}
