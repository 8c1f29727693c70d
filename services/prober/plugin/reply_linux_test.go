package plugin

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestNoReplyWithASecret(t *testing.T) {
	const reply = "no database"
	own, shipped, _ := folders(t, "http")
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { http.Error(w, reply, http.StatusBadGateway) }))
	defer server.Close()
	r, err := NewRunner(Options{Dirs: []string{own, shipped}, Node: "here"})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	inFile := func(option, value string) events.Run {
		return order("http", long, server.Listener.Addr().String(), option, value)
	}
	byEditor := func(option, value string) events.Run {
		run := inFile(option, value).Restricted()
		run.Args = append([]string{"--allow-network=127.0.0.1/32"}, run.Args...)
		return run
	}
	for name, c := range map[string]struct {
		run  events.Run
		want string
	}{
		"an ordinary query":          {inFile("-u", "/?full=true"), reply},
		"a token in the query":       {inFile("-u", "/?token=abcdef"), ""},
		"a password in the body":     {inFile("-P", "user=ann&password=abcdef"), ""},
		"an editor's usual header":   {byEditor("-k", "Accept: text/plain"), reply},
		"an editor's body":           {byEditor("-P", "abcdef"), ""},
		"an editor's short password": {byEditor("-u", "/?password=abc"), ""},
	} {
		if a := r.Run(t.Context(), c.run); a.Status != events.Fail || a.Reply != c.want {
			t.Errorf("%s: %+v, want the reply %q", name, a.Verdict, c.want)
		}
	}
}
