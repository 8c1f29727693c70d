package plugins

import (
	"io"
	"net"
	"strings"
	"testing"
)

func TestLoginFromASecret(t *testing.T) {
	t.Parallel()
	const want = "*3\r\n$4\r\nAUTH\r\n$5\r\nwatch\r\n$7\r\nge:heim\r\n"
	got := make(chan string, 1)
	port := serve(t, func(c net.Conn) {
		buf := make([]byte, len(want))
		_, _ = io.ReadFull(c, buf)
		got <- string(buf)
	})
	args := []string{"127.0.0.1", "-p", port, "--login-secret", "db-1.main"}
	expectRun(t, nil, "check_redis", args, exitUnknown, "DMONITOR_SECRET_DB_1_MAIN is not set")
	try(t, map[string]string{"DMONITOR_SECRET_DB_1_MAIN": "watch:ge:heim"}, "check_redis", args...)
	if received := receive(t, got); received != want {
		t.Errorf("the server received %q, want %q", received, want)
	}
}

// showsPassword reports whether an output has the password of the tests. The usage has the same word.
func showsPassword(out string) bool {
	return strings.Contains(strings.NewReplacer("--login-secret", "", "secrets.d", "").Replace(out), "secret")
}
