package plugins

import (
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

// limiting starts a server that answers 429 so many times, and afterwards 200 if the request has the body.
func limiting(t *testing.T, times int32, body string) (url string, requests *atomic.Int32) {
	t.Helper()
	requests = new(atomic.Int32)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		got, _ := io.ReadAll(r.Body)
		switch {
		case requests.Add(1) <= times:
			w.WriteHeader(http.StatusTooManyRequests)
		case string(got) != body:
			w.WriteHeader(http.StatusBadRequest)
		}
	}))
	t.Cleanup(s.Close)
	return s.URL, requests
}

func TestARateLimitIsAskedAgain(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		rule      string
		times     int32
		body      string
		http, web []string
		timeout   string
		exit      int
		requests  int32
	}{
		{"the second reply counts", 1, "", nil, nil, "10m", exitOK, 2},
		{"the body is sent again", 1, "a=1", []string{"-P", "a=1"}, []string{"--method=POST", "--body=a=1"}, "10m", exitOK, 2},
		{"twice at most", 9, "", []string{"-e", "200"}, nil, "10m", exitFail, 3},
		{"not if the check accepts it", 9, "", []string{"-e", "429"}, []string{"--assert=status == 429"}, "10m", exitOK, 1},
		{"not beyond the timeout", 9, "", []string{"-e", "200"}, nil, "1400ms", exitFail, 1},
	} {
		for _, plugin := range []string{"http", webcheck.Plugin} {
			t.Run(plugin+": "+c.rule, func(t *testing.T) {
				t.Parallel()
				url, requests := limiting(t, c.times, c.body)
				args := append([]string{"127.0.0.1", "-p", portOfURL(t, url)}, c.http...)
				if plugin == webcheck.Plugin {
					args = append(webArgs(url, ""), c.web...)
				}
				began := time.Now()
				exit, out := runHere(t, map[string]string{"DMONITOR_TIMEOUT": c.timeout}, plugin, args)
				withoutWaits := time.Since(began) - time.Duration(c.requests-1)*shortestRetry
				if exit != c.exit || requests.Load() > c.requests || c.requests > 1 && requests.Load() != c.requests {
					t.Fatalf("exit code %d after %d requests: %s", exit, requests.Load(), out)
				}
				if found := regexp.MustCompile(` time=([\d.]+s)`).FindStringSubmatch(out); found != nil {
					if took, _ := time.ParseDuration(found[1]); took > withoutWaits {
						t.Errorf("the response time is %v, but the run took %v without its waits", took, withoutWaits)
					}
				}
			})
		}
	}
}

func TestRetryWaitLeavesTimeForTheRequest(t *testing.T) {
	t.Parallel()
	for range 100 {
		long, _ := retryWait(time.Minute, 0)
		short, fits := retryWait(4*time.Second, time.Second)
		if long < time.Second || long > 3*time.Second || !fits || short < time.Second || short > 1500*time.Millisecond {
			t.Fatalf("it waits %v, and %v before a slow server", long, short)
		}
	}
}
