package plugins

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/plugins/frames"
)

// In a line, an underscore is a space. The path is the status.
func TestAFailureSaysWhetherToRetry(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		status, _ := strconv.Atoi(r.URL.Path[1:])
		w.WriteHeader(status)
	}))
	defer server.Close()
	open, closed := " "+server.Listener.Addr().String()+" ", " 127.0.0.1:"+closedPort(t)+" "
	page, web := "http"+open+"-e 200 -u ", "dmonitor-web --url="+server.URL
	const editor = "dmonitor-restricted --allow-network=127.0.0.0/8 "
	env := map[string]string{frames.EvidenceVariable: "1", "DMONITOR_TIMEOUT": "60", "DMONITOR_SECRET_A": "ann:password"}
	for want, lines := range map[frames.Advice][]string{
		frames.RetryHarmless: {
			page + "/503", page + "/403", page + "/503 -j HEAD", page + "/503 --login-secret a", page + "/503 --each-address", page + "/200 -c 1ns",
			editor + page + "/503", "tcp --closed" + open, "ssh" + closed, "grpc" + closed, "postgres" + closed, "dns --tcp" + closed,
			web + "/503?key={{secret.a}} --cleartext=true", web + " --step=GET_/401 --assert=status_==_401 --step=HEAD_/503",
		},
		frames.RetryIfAsked: {
			page + "/503 -P a=1", page + "/503 -j DELETE --each-address", editor + page + "/503 -P a=1", "tcp -s a --each-address" + closed,
			"websocket -s a" + closed, web + "/503 --body=a", web + " --step=GET_/503 --step=POST_/200",
		},
		frames.RetryNever: {
			page + "/401", page + "/403?key=a", page + "/403 -k X-Key:a --each-address", page + "/403 -P key=a",
			"http" + open + "-u /429 -e 429 -s absent", web + " --step=GET_/401 --step=GET_/200 --always=true",
		},
	} {
		for _, line := range lines {
			args := strings.Fields(line)
			for i := range args {
				args[i] = strings.ReplaceAll(args[i], "_", " ")
			}
			var out strings.Builder
			exit := Run(t.Context(), args[0], args[1:], func(name string) string { return env[name] }, &out)
			evidence, _ := frames.CutEvidence([]byte(out.String()))
			if _, got := frames.CutAdvice(evidence); exit != exitFail || got != want || !json.Valid(evidence) {
				t.Errorf("%s: want the advice %q in %q", line, want, out.String())
			}
		}
	}
}
