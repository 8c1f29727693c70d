package smtptest

import (
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/emersion/go-smtp"
)

// The client that an Issuer knows at first.
const (
	ClientID     = "6f1d0c5e-9a7b-42d3-b8e0-a4c7d2f95e13"
	ClientSecret = "Xq38Q~k.Lm+9/vT2_zYw&Rb7"
	Scope        = "https://outlook.office365.com/.default"
)

// Issuer issues tokens by client credentials. Its replies have the form of Microsoft's.
type Issuer struct {
	URL string

	mu    sync.Mutex
	state IssuerState
}

// IssuerState is what an Issuer knows, and how it behaves.
type IssuerState struct {
	Secret    string          // the one that it accepts; any other has expired
	ExpiresIn any             // in its replies; nil: missing
	Down      bool            // it replies 503
	Useless   bool            // the mail server refuses new tokens
	Valid     map[string]bool // all tokens that it has issued, and whether a mail server accepts them
	Asked     int

	Expires map[string]time.Time // by token, if ExpiresIn was an int. An Inbox ignores it: its tests have a clock of their own
}

// NewIssuer starts an issuer on loopback.
func NewIssuer(t testing.TB) *Issuer {
	t.Helper()
	i := &Issuer{state: IssuerState{Secret: ClientSecret, ExpiresIn: 3599, Valid: map[string]bool{}, Expires: map[string]time.Time{}}}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		i.With(func(s *IssuerState) {
			status, body := s.reply(r)
			w.Header().Set("Content-Type", "application/json")
			w.WriteHeader(status)
			_ = json.NewEncoder(w).Encode(body) // The client may have gone.
		})
	}))
	t.Cleanup(server.Close)
	i.URL = server.URL + "/tenant/oauth2/v2.0/token"
	return i
}

// With reads or changes the state.
func (i *Issuer) With(f func(*IssuerState)) {
	i.mu.Lock()
	defer i.mu.Unlock()
	f(&i.state)
}

// Asked returns the number of requests.
func (i *Issuer) Asked() (n int) {
	i.With(func(s *IssuerState) { n = s.Asked })
	return n
}

// Revoke ends all tokens.
func (i *Issuer) Revoke() {
	i.With(func(s *IssuerState) {
		for token := range s.Valid {
			s.Valid[token] = false
		}
	})
}

func (s *IssuerState) reply(r *http.Request) (status int, body map[string]any) {
	s.Asked++
	asWanted := r.PostFormValue("grant_type") == "client_credentials" && r.PostFormValue("client_id") == ClientID && r.PostFormValue("scope") == Scope
	switch secret := r.PostFormValue("client_secret"); {
	case s.Down:
		return http.StatusServiceUnavailable, nil
	case !asWanted:
		return http.StatusBadRequest, map[string]any{"error": "invalid_request"}
	case secret != s.Secret: // Unlike Microsoft, it repeats the secret.
		description := "AADSTS7000222: The keys " + secret + " are expired. Trace ID: " + rand.Text()
		return http.StatusUnauthorized, map[string]any{"error": "invalid_client", "error_description": description}
	}
	token := "eyJ" + strings.Repeat(rand.Text(), 40)
	s.Valid[token] = !s.Useless
	if seconds, known := s.ExpiresIn.(int); known {
		s.Expires[token] = time.Now().Add(time.Duration(seconds) * time.Second)
	}
	body = map[string]any{"token_type": "Bearer", "access_token": token}
	if s.ExpiresIn != nil {
		body["expires_in"] = s.ExpiresIn
	}
	return http.StatusOK, body
}

// tokenLogin is the server's side of XOAUTH2. Its refusal repeats the beginning of what it got.
type tokenLogin struct {
	in      *Inbox
	refusal error
}

func (l *tokenLogin) Next(response []byte) (challenge []byte, done bool, err error) {
	if l.refusal != nil || response == nil {
		return nil, false, l.refusal
	}
	l.in.mu.Lock()
	l.in.auths++
	l.in.mu.Unlock()
	token, forUser := strings.CutPrefix(string(response), "user="+l.in.User+"\x01auth=Bearer ")
	token, ends := strings.CutSuffix(token, "\x01\x01")
	l.in.Issuer.With(func(s *IssuerState) { done = forUser && ends && s.Valid[token] })
	if done {
		return nil, true, nil
	}
	echo := token[:min(len(token), 60)] + " " + base64.StdEncoding.EncodeToString(response[:min(len(response), 90)])
	l.refusal = &smtp.SMTPError{Code: 535, EnhancedCode: smtp.EnhancedCode{5, 7, 3}, Message: "Authentication unsuccessful " + echo}
	return []byte(`{"status":"401"}`), false, nil
}
