package token

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/oauth2"
)

const secret = "Xq38Q~k.Lm+9/vT2_zYw&Rb7"

func sourceAt(t *testing.T, handle http.HandlerFunc) *Source {
	t.Helper()
	server := httptest.NewServer(handle)
	t.Cleanup(server.Close)
	s, err := New(Client{URL: server.URL, ID: "id", Secret: secret}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func replying(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		fmt.Fprint(w, body)
	}
}

func TestExpiresIn(t *testing.T) {
	t.Parallel()
	for field, want := range map[string]time.Duration{
		`,"expires_in":1200`: 10 * time.Minute, `,"expires_in":"1200"`: 10 * time.Minute, `,"expires_in":99999999999`: latestRenewal,
		``: unsaidRenewal, `,"expires_in":null`: unsaidRenewal, `,"expires_in":0`: unsaidRenewal, `,"expires_in":-1`: unsaidRenewal,
		`,"expires_in":"1200","expires_on":"1"`: 10 * time.Minute, // The clocks differ.
	} {
		s := sourceAt(t, replying(http.StatusOK, `{"access_token":"a"`+field+`}`))
		token, f := s.Get(t.Context())
		if got := s.state.renewAt.Sub(s.state.asked).Round(time.Minute); token != "a" || got != want {
			t.Errorf("%s: renewed after %v, want %v: %v", field, got, want, f)
		}
	}
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	entra := func(code string) string {
		return `{"error":"invalid_client","error_description":"AADSTS` + code + `: No.\r\nTrace ID: 1\r\nTimestamp: 2"}`
	}
	for _, c := range []struct {
		status       int
		body, remedy string
		temporary    bool
	}{
		{401, entra("7000222"), "has expired", false},
		{401, entra("7000215"), "not its Secret ID", false},
		{400, entra("700016"), "no such application", false},
		{400, entra("90002"), "Directory (tenant) ID", false},
		{400, entra("1002012"), "outlook.office365.com/.default", false},
		{400, entra("70002221"), "Correct client_id or client_secret", false},
		{400, `{"error":"invalid_scope"}`, "Correct scope", false},
		{404, `<html>` + secret, "Correct token_url", false},
		{429, ``, "tries again", true},
		{503, entra("90033"), "tries again", true},
		{200, `<html>` + secret, "Correct token_url", true},
		{200, `{"token":"` + secret + `"}`, "Correct token_url", true},
	} {
		_, f := sourceAt(t, replying(c.status, c.body)).Get(t.Context())
		if f == nil || f.Temporary != c.temporary || !strings.Contains(f.Remedy, c.remedy) || strings.Contains(f.Text, secret) || strings.Contains(f.Text, "Trace") {
			t.Errorf("%d %s: %+v", c.status, c.body, f)
		}
	}
}

func TestEchoIsHidden(t *testing.T) {
	t.Parallel()
	_, f := sourceAt(t, func(w http.ResponseWriter, r *http.Request) {
		form, _ := io.ReadAll(r.Body)
		body, _ := json.Marshal(map[string]string{"error": "invalid_request", "error_description": string(form) + " " + secret[:15]})
		replying(http.StatusBadRequest, string(body))(w, r)
	}).Get(t.Context())
	if want := "client_secret=[hidden]&grant_type=client_credentials [hidden]"; f == nil || !strings.HasSuffix(f.Text, want) {
		t.Errorf("%+v, want %s", f, want)
	}
}

func TestNoRedirectIsFollowed(t *testing.T) {
	t.Parallel()
	for _, status := range []int{http.StatusFound, http.StatusTemporaryRedirect} {
		_, f := sourceAt(t, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/elsewhere" {
				t.Error("it was followed")
				return
			}
			http.Redirect(w, r, "/elsewhere", status)
		}).Get(t.Context())
		if f == nil || f.Temporary || !strings.Contains(f.Remedy, "redirect") {
			t.Errorf("%d: %+v", status, f)
		}
	}
}

// Some servers take the secret only in a header. The source remembers that.
func TestSecretInHeader(t *testing.T) {
	t.Parallel()
	var asked atomic.Int32
	s := sourceAt(t, func(w http.ResponseWriter, r *http.Request) {
		asked.Add(1)
		if _, password, _ := r.BasicAuth(); password != url.QueryEscape(secret) {
			replying(http.StatusUnauthorized, `{"error":"invalid_client"}`)(w, r)
			return
		}
		replying(http.StatusOK, `{"access_token":"a"}`)(w, r)
	})
	first, _ := s.Get(t.Context())
	s.Refused(first)
	if second, f := s.Get(t.Context()); first != "a" || second != "a" || asked.Load() != 3 {
		t.Errorf("%d requests: %+v", asked.Load(), f)
	}
}

func TestCertificateIsChecked(t *testing.T) {
	t.Parallel()
	server := httptest.NewUnstartedServer(replying(http.StatusOK, `{"access_token":"a"}`))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	trusted := x509.NewCertPool()
	trusted.AddCert(server.Certificate())
	for roots, works := range map[*x509.CertPool]bool{trusted: true, x509.NewCertPool(): false} {
		s, err := New(Client{URL: server.URL}, roots)
		if err != nil {
			t.Fatal(err)
		}
		if _, f := s.Get(t.Context()); (f == nil) != works || f != nil && (f.Temporary || !strings.Contains(f.Remedy, "SSL_CERT_FILE")) {
			t.Errorf("trusted %v: %+v", works, f)
		}
	}
}

func TestInTheClearOnlyToThisHost(t *testing.T) {
	t.Parallel()
	for address, allowed := range map[string]bool{"127.0.0.1:80": true, "[::1]:80": true, "192.0.2.1:80": false} {
		if err := onlyThisHost("tcp", address, nil); (err == nil) != allowed { // It only reads the address.
			t.Errorf("%s: %v", address, err)
		}
	}
}

// While the server hangs, a mail takes the old token at once. A request that is given up costs the next one no pause.
func TestRenewalDelaysNoMail(t *testing.T) {
	t.Parallel()
	asked := make(chan struct{})
	s := sourceAt(t, func(_ http.ResponseWriter, r *http.Request) {
		_ = r.ParseForm() // Only then does the server notice that the client has gone.
		close(asked)
		<-r.Context().Done()
	})
	s.state.replace(grant{"old", time.Hour}, time.Now().Add(-latestRenewal))
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { defer close(done); s.Renew(ctx) }()
	<-asked
	if token, f := s.Get(t.Context()); token != "old" {
		t.Errorf("%q, %+v", token, f)
	}
	stop()
	<-done
	if !s.IsDue(time.Now()) {
		t.Errorf("%+v", s.state)
	}
}

// Whatever a server says around a secret, the failure has no part of it.
func FuzzRefusal(f *testing.F) {
	f.Add(401, "invalid_client", "AADSTS7000222: ", " Trace ID: 1")
	f.Add(503, "", secret[:13], "[hidden]")
	f.Fuzz(func(t *testing.T, status int, code, before, after string) {
		reply := &oauth2.RetrieveError{Response: &http.Response{StatusCode: status}, ErrorCode: code, ErrorDescription: before + secret + after}
		got := Client{Secret: secret}.failure(reply, "")
		for i := 0; i+piece <= len(secret); i++ {
			if strings.Contains(got.Text, secret[i:i+piece]) || got.Remedy == "" {
				t.Fatalf("%+v", got)
			}
		}
	})
}

func TestHide(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"pin starts it": "[hidden] starts it", "a " + secret + " b": "a [hidden] b", secret[:piece] + "\n" + secret[piece:]: "[hidden]\n[hidden]",
		secret[:piece-1]: secret[:piece-1],
	} {
		if got := Hide(text, secret, "pin", ""); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
