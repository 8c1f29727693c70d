//go:build mta

package channels

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
)

// unpacked is the folder in which Mosquitto stays between runs.
const unpacked = "../../.cache/mosquitto"

// mosquitto returns a command that runs one of its programs.
func mosquitto(t *testing.T, program string, args ...string) *exec.Cmd {
	t.Helper()
	libraries, _ := filepath.Glob(filepath.Join(unpacked, "*", "*-linux-*"))
	more, _ := filepath.Glob(filepath.Join(unpacked, "usr/lib", "*-linux-*"))
	cmd := exec.CommandContext(t.Context(), filepath.Join(unpacked, "usr", program), args...)
	cmd.Env = []string{"LD_LIBRARY_PATH=" + strings.Join(append(libraries, more...), ":")}
	return cmd
}

// startBroker starts a broker at which the user dm may use one topic. It returns its address and its log.
func startBroker(t *testing.T) (string, *testkit.Log) {
	t.Helper()
	if out, err := exec.Command("../../.ci/unpack", unpacked, "mosquitto", "mosquitto-clients").CombinedOutput(); err != nil {
		t.Fatalf("%s(%v)", out, err)
	}
	me, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	dir, address := t.TempDir(), testkit.FreeAddr(t)
	host, port, _ := net.SplitHostPort(address)
	for name, text := range map[string]string{
		"conf": fmt.Sprintf("listener %s %s\nuser %s\npassword_file %[4]s/passwords\nacl_file %[4]s/acl\nlog_type all\n", port, host, me.Username, dir),
		"acl":  "user dm\ntopic readwrite dmonitor/outages\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if out, err := mosquitto(t, "bin/mosquitto_passwd", "-c", "-b", filepath.Join(dir, "passwords"), "dm", "two#words").CombinedOutput(); err != nil {
		t.Fatalf("%s(%v)", out, err)
	}
	log, broker := &testkit.Log{}, mosquitto(t, "sbin/mosquitto", "-c", filepath.Join(dir, "conf"))
	broker.Stderr = log
	if err := broker.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = broker.Wait() // The end of the test has killed it.
		if t.Failed() {
			t.Log(log)
		}
	})
	testkit.Eventually(t, "the broker runs", func() bool { return log.Count(" running") > 0 })
	return address, log
}

func TestMosquitto(t *testing.T) {
	address, log := startBroker(t)
	host, port, _ := net.SplitHostPort(address)
	send := func(password, topic string, n events.Notification) *channels.Failure {
		s := channels.Settings{URL: "mqtt://dm:" + password + "@" + address, Values: map[string]string{"topic": topic}}
		_, f := channels.Send(t.Context(), "mqtt", s, n)
		return f
	}
	n := down("mqtt/home")
	if f := send("wrong", "dmonitor/outages", n); f == nil || f.Fault != channels.Misconfigured || !strings.Contains(f.Text, "correct url") {
		t.Errorf("a wrong password: got %+v", f)
	}
	if f := send("two%23words", "forbidden", n); f == nil || f.Fault != channels.Misconfigured || !strings.Contains(f.Text, "access list") {
		t.Errorf("a forbidden topic: got %+v", f)
	}
	if f := send("two%23words", "dmonitor/outages", n); f != nil {
		t.Errorf("without a subscriber: got %+v", f)
	}

	var out strings.Builder
	reader := mosquitto(t, "bin/mosquitto_sub", "-h", host, "-p", port, "-u", "dm", "-P", "two#words", "-t", "dmonitor/outages", "-C", "1", "-W", "60")
	reader.Stdout = &out
	if err := reader.Start(); err != nil {
		t.Fatal(err)
	}
	testkit.Eventually(t, "somebody subscribes", func() bool { return log.Count("SUBACK") > 0 })
	n.Text = strings.Repeat(n.Text, 2000) // Its length takes three bytes.
	if f := send("two%23words", "dmonitor/outages", n); f != nil {
		t.Fatal(f)
	}
	var got events.Notification
	if err := reader.Wait(); err != nil || json.Unmarshal([]byte(out.String()), &got) != nil || got.Text != n.Text {
		t.Errorf("got %.200s, %v", out.String(), err)
	}
}
