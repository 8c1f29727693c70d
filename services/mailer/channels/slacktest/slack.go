// Package slacktest is a stand-in for Slack: the methods of the web API that dmonitor uses, with their limits, and Socket Mode.
//
// It follows Slack's documents. tests/channels checks that the client of slack-go works with it, too.
package slacktest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// What the server accepts.
const (
	BotToken = "xoxb-1-planted"             //nolint:gosec // for tests
	AppToken = "xapp-1-A0123456789-planted" //nolint:gosec // likewise
	Channel  = "C0123456789"
	Ticket   = "planted-ticket" // begins the secret in the address of each socket
)

type object = map[string]any

// State is what has happened so far.
type State struct {
	Messages  []Message
	Replies   []string // the texts that only one person sees
	Requests  []string // the methods
	Confirmed []string // the ids of envelopes
	Opened    int      // all sockets so far
	Listening int      // those that are open, and not silent
}

// Server is one workspace with one app.
type Server struct {
	*httptest.Server

	mu      sync.Mutex
	state   State
	members map[string]string // ids by mail address
	faults  map[string]string // errors by method
	tickets map[string]bool   // the unused ones
	sockets []*socket
	presses int
}

// New starts a server for the time of a test. Members are ids by mail address.
func New(t testing.TB, members map[string]string) *Server {
	s := unstarted(t, members)
	s.Start()
	return s
}

// NewTLS is New with HTTPS and HTTP/2, and a certificate that no system trusts.
func NewTLS(t testing.TB, members map[string]string) *Server {
	s := unstarted(t, members)
	s.EnableHTTP2 = true
	s.StartTLS()
	return s
}

func unstarted(t testing.TB, members map[string]string) *Server {
	s := &Server{members: members, faults: map[string]string{}, tickets: map[string]bool{}}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /api/{method}", s.serveAPI)
	mux.HandleFunc("GET /link/", func(w http.ResponseWriter, r *http.Request) { s.serveSocket(t.Context(), w, r) })
	s.Server = &httptest.Server{Listener: memnet.Listen(t), Config: &http.Server{Handler: mux}}
	t.Cleanup(s.Close)
	return s
}

// Settings returns those of a bot with buttons, and further names and values.
func (s *Server) Settings(more ...string) events.ChannelSettings {
	values := map[string]string{"token": BotToken, "channel": Channel, "answers": AppToken}
	for pair := range slices.Chunk(more, 2) {
		values[pair[0]] = pair[1]
	}
	return events.ChannelSettings{URL: s.URL + "/api", Values: values}
}

// Now returns a copy of the state.
func (s *Server) Now() State {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.state
	now.Messages = slices.Clone(now.Messages) // The other lists only grow.
	for _, one := range s.sockets {
		if !one.silent.Load() {
			now.Listening++
		}
	}
	return now
}

// Hang is the fault of a method that never replies.
const Hang = "hang"

// Fail makes a method reply with an error, such as missing_scope. An empty one repairs the method.
func (s *Server) Fail(method, fault string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.faults[method] = fault
}

func (s *Server) serveAPI(w http.ResponseWriter, r *http.Request) {
	reply, fault := s.call(r.PathValue("method"), arguments(r))
	if fault == Hang {
		<-r.Context().Done()
		return
	}
	if fault != "" {
		reply = object{"error": fault}
	}
	reply["ok"] = fault == ""
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(reply)
}

// arguments reads a form, or JSON for the methods that take it. Values that are no strings stay JSON, as in a form.
func arguments(r *http.Request) map[string]string {
	args := map[string]string{"token": cmp.Or(r.PostFormValue("token"), strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer "))}
	for name := range r.PostForm {
		args[name] = r.PostForm.Get(name)
	}
	var fields map[string]json.RawMessage
	if strings.HasPrefix(r.PathValue("method"), "chat.") {
		_ = json.NewDecoder(r.Body).Decode(&fields) // A form has left nothing to read.
	}
	for name, raw := range fields {
		text := string(raw)
		_ = json.Unmarshal(raw, &text)
		args[name] = text
	}
	return args
}

func (s *Server) call(method string, args map[string]string) (reply object, fault string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state.Requests = append(s.state.Requests, method)
	ofApp := strings.HasPrefix(args["token"], AppToken)
	switch {
	case !ofApp && args["token"] != BotToken:
		return nil, "invalid_auth"
	case ofApp != (method == "apps.connections.open"):
		return nil, "not_allowed_token_type"
	case s.faults[method] != "":
		return nil, s.faults[method]
	}
	switch method {
	case "auth.test":
		return object{}, ""
	case "apps.connections.open":
		ticket := fmt.Sprint(Ticket, len(s.state.Requests))
		s.tickets[ticket] = true
		return object{"url": "ws" + strings.TrimPrefix(s.URL, "http") + "/link/?ticket=" + ticket}, ""
	case "users.lookupByEmail":
		if id := s.members[args["email"]]; id != "" {
			return object{"user": object{"id": id}}, ""
		}
		return nil, "users_not_found"
	case "chat.postMessage", "chat.update", "chat.postEphemeral":
		return s.chat(method, args)
	default:
		return nil, "unknown_method"
	}
}
