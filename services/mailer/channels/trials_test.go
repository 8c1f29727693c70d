package channels

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// trial is how the tests use a channel.
type trial struct {
	settings Settings       // url begins with BASE, which stands for the mock's address
	mock     func(m *inbox) // adds the service's routes to the mock, with the rules of the real service; nil: it has no HTTP
	edits    bool           // the first message shows the end of the outage
	replies  bool           // later messages are replies to the first
	any2xx   bool           // the service has no reply of its own, so any 2xx counts
	each     bool           // it gets one request for each subject
}

// trials has every channel; TestEveryChannelIsTried checks that.
var trials = map[string]trial{
	"call":       {settings: Settings{URL: "BASE", Values: map[string]string{"account": "AC0123", "token": secret, "from": "+15005550006", "to": "+4915112345678"}}}, // see the mailer's calls_test.go
	"discord":    {settings: Settings{URL: "BASE/api/webhooks/42/" + secret + "?thread_id=7"}, mock: mockDiscord, edits: true},
	"goalert":    {settings: Settings{URL: "BASE/api/v2/generic/incoming?token=" + secret}, mock: mockGoAlert, each: true},
	"googlechat": {settings: Settings{URL: "BASE/v1/spaces/AAA/messages?key=k" + secret + "&token=t" + secret}, mock: mockGoogleChat},
	"gotify":     {settings: Settings{URL: "BASE/gotify/", Values: map[string]string{"token": "A" + secret}}, mock: mockGotify},
	"matrix":     {settings: Settings{URL: "BASE", Values: map[string]string{"token": "syt_" + secret, "room": "!room:example.com"}}, mock: mockMatrix, edits: true, replies: true},
	"mattermost": {settings: Settings{URL: "BASE/hooks/" + secret}, mock: mockMattermost},
	"mqtt":       {settings: Settings{URL: "mqtt://u:p@127.0.0.1", Values: map[string]string{"topic": "t"}}}, // see mqtt_test.go
	"ntfy":       {settings: Settings{URL: "BASE/Topic-9fTz", Values: map[string]string{"token": "tk_" + secret}}, mock: mockNtfy},
	"pagerduty":  {settings: Settings{URL: "BASE", Values: map[string]string{"key": "R0" + secret}}, mock: mockPagerDuty, each: true},
	"pushbullet": {settings: Settings{URL: "BASE", Values: map[string]string{"token": "o." + secret}}, mock: mockPushbullet},
	"pushover":   {settings: Settings{URL: "BASE", Values: map[string]string{"token": "a" + secret, "user": "u" + secret}}, mock: mockPushover},
	"rocketchat": {settings: Settings{URL: "BASE/hooks/id/" + secret}, mock: mockRocketChat},
	"signal":     {settings: Settings{URL: "BASE", Values: map[string]string{"from": "+4915112345678", "to": "+4915187654321" + secret}}, mock: mockSignal},
	"slack":      {settings: Settings{URL: "BASE/api", Values: map[string]string{"token": "xoxb-" + secret, "channel": "C0123456789"}}, mock: mockSlack, edits: true, replies: true},
	"teams":      {settings: Settings{URL: "BASE/workflows/9/triggers/manual/paths/invoke?sig=" + secret}, mock: mockTeams},
	"telegram":   {settings: Settings{URL: "BASE", Values: map[string]string{"token": "123456:" + secret, "chat": "-1001234567890"}}, mock: mockTelegram, edits: true, replies: true},
	"twilio":     {settings: Settings{URL: "BASE", Values: map[string]string{"account": "AC0123", "token": secret, "from": "+15005550006", "to": "+4915112345678"}}, mock: mockTwilio},
	"webhook":    {settings: Settings{URL: "BASE/hooks/" + secret, Values: map[string]string{"secret": "s3", "token": "t" + secret}}, mock: mockWebhook, any2xx: true},
	"zulip":      {settings: Settings{URL: "BASE", Values: map[string]string{"email": "bot@example.com", "key": secret, "channel": "ops"}}, mock: mockZulip},
}

// The mailer gets the settings in this form.
var _ = Settings(events.ChannelSettings{})

// secret is a part of every secret in the tests.
const secret = "3Hq7xWm0PvKd"

func TestEveryChannelIsTried(t *testing.T) {
	for _, name := range Names() {
		if trials[name].settings.URL == "" {
			t.Errorf("%s has no trial", name)
		}
	}
}

// letter is a message that a mock has accepted.
type letter struct {
	id, text, replyTo string
	edits             int
	buttons           []string // the addresses of those that acknowledge
}

// inbox is a mock of a service. It stores the messages that it accepts.
type inbox struct {
	*http.ServeMux
	t         *testing.T
	mu        sync.Mutex
	letters   []letter
	dismissed []string
	presses   []object                                          // of buttons, as the service reports them
	trouble   func(w http.ResponseWriter, r *http.Request) bool // answers instead of the service, if it returns true
}

func (m *inbox) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	m.mu.Lock()
	trouble := m.trouble
	m.mu.Unlock()
	if trouble != nil && trouble(w, r) {
		return
	}
	m.ServeMux.ServeHTTP(w, r)
}

// add stores a message and returns its id.
func (m *inbox) add(id, text, replyTo string) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	if id == "" {
		id = fmt.Sprintf("17%d.000100", len(m.letters))
	}
	m.letters = append(m.letters, letter{id: id, text: text, replyTo: replyTo})
	return id
}

// edit replaces the text of a message, and reports whether it exists.
func (m *inbox) edit(id, text string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	for i := range m.letters {
		if m.letters[i].id == id {
			m.letters[i].text = text
			m.letters[i].edits++
			return true
		}
	}
	return false
}

// buttons gives the latest message buttons.
func (m *inbox) buttons(addresses []string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.letters[len(m.letters)-1].buttons = addresses
}

// press records that somebody has pressed a button. The function make gets the number of the press, from 1.
func (m *inbox) press(make func(id int) object) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.presses = append(m.presses, make(len(m.presses)+1))
}

// pressed waits until there are more presses than so many, or ctx ends, and returns them.
func (m *inbox) pressed(ctx context.Context, after int) []object {
	for ; ctx.Err() == nil; time.Sleep(time.Millisecond) {
		m.mu.Lock()
		more := slices.Clone(m.presses[min(after, len(m.presses)):])
		m.mu.Unlock()
		if len(more) > 0 {
			return more
		}
	}
	return []object{}
}

func (m *inbox) dismiss(id string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.dismissed = append(m.dismissed, id)
}

func (m *inbox) all() []letter {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.letters)
}

// has reports whether there is a message with this id.
func (m *inbox) has(id string) bool {
	return slices.ContainsFunc(m.all(), func(l letter) bool { return l.id == id })
}

// start starts the mock of a channel, and returns it with settings for it.
func start(t *testing.T, channel string) (*inbox, Settings) {
	t.Helper()
	m := &inbox{ServeMux: http.NewServeMux(), t: t}
	trials[channel].mock(m)
	server := httptest.NewServer(m)
	t.Cleanup(server.Close)
	return m, at(trials[channel].settings, server.URL)
}

// at returns the settings for a server.
func at(s Settings, base string) Settings {
	return Settings{URL: strings.Replace(s.URL, "BASE", base, 1), Values: s.Values}
}

// body decodes the JSON of a request.
func body[T any](t *testing.T, r *http.Request) (v T) {
	t.Helper()
	if kind := r.Header.Get("Content-Type"); !strings.HasPrefix(kind, "application/json") {
		t.Errorf("%s %s: content type %q", r.Method, r.URL.Path, kind)
	}
	data, err := io.ReadAll(r.Body)
	if err != nil {
		t.Error(err)
	}
	if strings.Contains(strings.ReplaceAll(string(data), `"contentUrl":null`, ""), ":null") {
		t.Errorf("%s %s: a value is null in %s", r.Method, r.URL.Path, data)
	}
	if err := json.Unmarshal(data, &v); err != nil {
		t.Errorf("%s %s: %v in %s", r.Method, r.URL.Path, err, data)
	}
	return v
}

// reply sends JSON.
func reply(w http.ResponseWriter, status int, v any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	json.NewEncoder(w).Encode(v)
}

var began = time.Date(2026, 3, 1, 12, 0, 5, 0, time.UTC)

// opened is an ordinary notification, as a channel gets it.
func opened(channel string) events.Notification {
	return notification(channel, "1a2b", "opened", "DOWN", false)
}

// closed is the end of the same outage.
func closed(channel, previous string) events.Notification {
	n := notification(channel, "3c4d", "closed", "UP", true)
	n.Previous, n.Subjects[0].Previous = previous, previous
	return n
}

func notification(channel, id, kind, state string, ends bool) events.Notification {
	title := state + " ssh on www.example.com"
	return events.Notification{
		V: 1, ID: id, Kind: kind, Outage: "o1", Host: "www.example.com", Test: "ssh", State: state, Title: title, Since: began,
		Text:      "ssh on www.example.com is " + state + ",\nreported by 2 of 3 nodes.\n\nnode     vote\nosaka-1  " + strings.ToLower(state) + "\n",
		Recipient: channel + "/ops",
		Links:     map[string]string{"page": "https://dmonitor.example.com/check/www.example.com/ssh", "runbook": "https://wiki.example.com/ssh"},
		Subjects:  []events.Subject{{Kind: kind, Outage: "o1", Host: "www.example.com", Test: "ssh", State: state, Title: title, Since: began, Ends: ends}},
	}
}

// storm is a notification about several outages.
func storm(channel string, outages int) events.Notification {
	n := opened(channel)
	n.Outage, n.Host, n.Test, n.Since, n.Subjects = "", "", "", time.Time{}, nil
	n.Title = fmt.Sprintf("DOWN %d checks: h0.example.com/ssh and more", outages)
	for i := range outages {
		host := fmt.Sprintf("h%d.example.com", i)
		n.Subjects = append(n.Subjects, events.Subject{Kind: "opened", Outage: fmt.Sprint("o", i), Host: host, Test: "ssh", State: "DOWN", Title: "DOWN ssh on " + host, Since: began})
	}
	return n
}

// hostile is text from a plugin that services could take for formatting, links and mentions, and that is too long for all.
func hostile() string {
	return strings.Repeat("@everyone @here @all @channel <!channel> <@U123> <users/all> @**all** ``` </pre> & \\ *_~`|#[x](http://example.com) \"q\" 👩‍👩‍👧‍👦🇩🇪é\n", 1000)
}
