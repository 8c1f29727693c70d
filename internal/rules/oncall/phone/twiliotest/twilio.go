// Package twiliotest is a Twilio on loopback, for calls and SMS. Its paths, parameters and replies are those of Twilio's OpenAPI description.
package twiliotest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"slices"
	"sync"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The account, its number, and the number of the person on call.
const (
	Account = "AC0123456789abcdef0123456789abcdef"
	Token   = "3Hq7xWm0PvKd"
	From    = "+15005550006"
	To      = "+4915112345678"
)

// An API key of the account. It is no main key, so it may not read the account itself.
const (
	APIKey    = "SK89abcdef0123456789abcdef01234567"
	APISecret = "Vb4nR8sLq2Zy"
)

// Resource is a call or a message.
type Resource struct {
	SID       string `json:"sid"`
	From      string `json:"from"`
	To        string `json:"to"`
	Status    string `json:"status"`
	Direction string `json:"direction"`
	Created   string `json:"date_created"`
	Body      string `json:"body,omitempty"`
	Code      int    `json:"error_code,omitempty"`
	TwiML     string `json:"-"`
	HungUp    bool   `json:"-"` // a request has ended the call
}

// State is what the server knows, and how it behaves.
type State struct {
	Calls, Messages []Resource
	Outcome         string // the status of each call after it was placed
	LoseReply       bool   // the next call is placed, but its connection breaks
	Unreadable      bool   // the login may not read messages
	Restricted      bool   // the API key may read nothing
	Forbidden       string // the one resource that the API key may not read, such as Calls.json
	Refusal         int    // the error code with which calls and SMS are refused; 0: they are accepted
	Reason          string // the message of such a refusal
	Carrier         string // the status of each SMS after it was accepted
	Unavailable     bool   // requests about a single call or SMS fail
	KeepsCalls      bool   // requests to hang up fail
	Kept            int    // how many have failed
	Asked           int    // requests for a single SMS
	Polls           int    // requests for the list of messages
}

// Server is the mock.
type Server struct {
	URL   string
	mu    sync.Mutex
	state State
}

// New starts a server at which every call is answered, and every SMS is delivered.
func New(t *testing.T) *Server {
	t.Helper()
	s, mux := &Server{state: State{Outcome: "completed", Reason: "The number is refused", Carrier: "delivered"}}, http.NewServeMux()
	for pattern, handle := range map[string]func(*State, http.ResponseWriter, *http.Request){
		"POST %s/Calls.json": (*State).dial, "GET %s/Calls.json": (*State).calls, "GET %s/Calls/{file}": (*State).call,
		"POST %s/Messages.json": (*State).send, "GET %s/Messages.json": (*State).messages, "GET %s/Messages/{file}": (*State).message,
		"POST %s/Calls/{file}": (*State).cancel,
		"GET %s.json": func(_ *State, w http.ResponseWriter, _ *http.Request) {
			reply(w, http.StatusOK, map[string]string{"sid": Account})
		},
	} {
		mux.HandleFunc(fmt.Sprintf(pattern, "/2010-04-01/Accounts/"+Account), func(w http.ResponseWriter, r *http.Request) {
			s.With(func(state *State) {
				if state.admits(w, r) {
					handle(state, w, r)
				}
			})
		})
	}
	server := memnet.Server(t, mux)
	t.Cleanup(server.Close)
	s.URL = server.URL
	return s
}

// admits reports whether the login may make a request. Otherwise it refuses the request.
func (s *State) admits(w http.ResponseWriter, r *http.Request) bool {
	user, token, _ := r.BasicAuth()
	resource := path.Base(r.URL.Path)
	byToken := user == Account && token == Token
	byKey := user == APIKey && token == APISecret && resource != Account+".json"
	forbidden := s.Restricted || resource == s.Forbidden
	switch {
	case !byToken && !byKey, r.ParseForm() != nil:
		refuse(w, http.StatusUnauthorized, 20003, "Authenticate")
	case byKey && forbidden && r.Method == http.MethodGet:
		refuse(w, http.StatusUnauthorized, 70051, "Authorization Error: required permission to read "+resource+" is missing")
	default:
		return true
	}
	return false
}

// Settings returns a recipient's settings for this server, with further names and values.
func (s *Server) Settings(more ...string) events.ChannelSettings {
	values := map[string]string{"account": Account, "token": Token, "from": From, "to": To}
	for pair := range slices.Chunk(more, 2) {
		values[pair[0]] = pair[1]
	}
	return events.ChannelSettings{URL: s.URL, Values: values}
}

// With reads or changes the state.
func (s *Server) With(f func(*State)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f(&s.state)
}

// Now returns a copy of the state.
func (s *Server) Now() (now State) {
	s.With(func(state *State) {
		now = *state
		now.Calls, now.Messages = slices.Clone(state.Calls), slices.Clone(state.Messages)
	})
	return now
}

// Receive adds an SMS that somebody has sent to the account's number.
func (s *Server) Receive(from, text string, at time.Time) {
	s.With(func(state *State) {
		state.Messages = append(state.Messages, Resource{
			SID: fmt.Sprintf("SM%032x", len(state.Messages)), From: from, To: From, Status: "received", Direction: "inbound", Created: date(at), Body: text,
		})
	})
}

// Texts returns the texts of the SMS that the account has sent.
func (s *Server) Texts() (all []string) {
	for _, m := range s.Now().Messages {
		if m.Direction != "inbound" {
			all = append(all, m.Body)
		}
	}
	return all
}

func date(t time.Time) string { return t.UTC().Format(time.RFC1123Z) }

func created(prefix string, n int, form url.Values) Resource {
	return Resource{
		SID: fmt.Sprintf("%s%032x", prefix, n), From: form.Get("From"), To: form.Get("To"), Status: "queued", Direction: "outbound-api",
		Created: date(time.Now()), Body: form.Get("Body"), TwiML: form.Get("Twiml"),
	}
}

func (s *State) dial(w http.ResponseWriter, r *http.Request) {
	switch c := created("CA", len(s.Calls), r.PostForm); {
	case s.Refusal != 0:
		refuse(w, http.StatusBadRequest, s.Refusal, s.Reason)
	case c.From != From:
		refuse(w, http.StatusBadRequest, 21210, "The source phone number provided is not yet verified for your account")
	case c.To == "" || c.TwiML == "" || utf8.RuneCountInString(c.TwiML) > 4000:
		refuse(w, http.StatusBadRequest, 20001, "Invalid parameter")
	case s.LoseReply:
		s.Calls, s.LoseReply = append(s.Calls, c), false
		panic(http.ErrAbortHandler)
	default:
		s.Calls = append(s.Calls, c)
		reply(w, http.StatusCreated, c)
	}
}

// find returns the resource that a request names. Otherwise it refuses the request, and returns nil.
func (s *State) find(w http.ResponseWriter, r *http.Request, all []Resource) *Resource {
	i := slices.IndexFunc(all, func(c Resource) bool { return c.SID+".json" == r.PathValue("file") })
	switch {
	case s.Unavailable:
		refuse(w, http.StatusServiceUnavailable, 20503, "Service unavailable")
	case i < 0:
		refuse(w, http.StatusNotFound, 20404, "The requested resource was not found")
	default:
		return &all[i]
	}
	return nil
}

func (s *State) call(w http.ResponseWriter, r *http.Request) {
	c := s.find(w, r, s.Calls)
	if c == nil {
		return
	}
	if !c.HungUp {
		c.Status = s.Outcome
	}
	reply(w, http.StatusOK, c)
}

func (s *State) cancel(w http.ResponseWriter, r *http.Request) {
	c := s.find(w, r, s.Calls)
	if c == nil {
		return
	}
	wanted := r.PostForm.Get("Status")
	unanswered := c.Status == "queued" || c.Status == "ringing"
	switch {
	case wanted == "completed" && s.KeepsCalls:
		s.Kept++
		refuse(w, http.StatusServiceUnavailable, 20503, "Service unavailable")
		return
	case unanswered && (wanted == "canceled" || wanted == "completed"):
		c.Status = "canceled"
		c.HungUp = true
	case c.Status == "in-progress" && wanted == "completed":
		c.Status = "completed"
		c.HungUp = true
	}
	reply(w, http.StatusOK, c)
}

func (s *State) message(w http.ResponseWriter, r *http.Request) {
	s.Asked++
	m := s.find(w, r, s.Messages)
	if m == nil {
		return
	}
	m.Status = s.Carrier
	if m.Status == "undelivered" || m.Status == "failed" {
		m.Code = 30034
	}
	reply(w, http.StatusOK, m)
}

func (s *State) calls(w http.ResponseWriter, r *http.Request) { list(w, r, "calls", s.Calls) }

func (s *State) send(w http.ResponseWriter, r *http.Request) {
	if s.Refusal != 0 {
		refuse(w, http.StatusBadRequest, s.Refusal, s.Reason)
		return
	}
	s.Messages = append(s.Messages, created("SM", len(s.Messages), r.PostForm))
	reply(w, http.StatusCreated, s.Messages[len(s.Messages)-1])
}

func (s *State) messages(w http.ResponseWriter, r *http.Request) {
	s.Polls++
	if s.Unreadable {
		refuse(w, http.StatusUnauthorized, 20003, "Authenticate")
		return
	}
	list(w, r, "messages", s.Messages)
}

// list replies with the resources that match the query, the newest first.
func list(w http.ResponseWriter, r *http.Request, name string, all []Resource) {
	found := []Resource{}
	fits := func(parameter, value string) bool { return !r.Form.Has(parameter) || r.Form.Get(parameter) == value }
	for _, one := range slices.Backward(all) {
		if fits("From", one.From) && fits("To", one.To) {
			found = append(found, one)
		}
	}
	reply(w, http.StatusOK, map[string][]Resource{name: found})
}

func refuse(w http.ResponseWriter, status, code int, message string) {
	reply(w, status, struct {
		Code    int    `json:"code"`
		Message string `json:"message"`
		Status  int    `json:"status"`
	}{code, message, status})
}

func reply[T any](w http.ResponseWriter, status int, body T) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // The client may have gone.
}
