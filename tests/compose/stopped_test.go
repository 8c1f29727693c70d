//go:build compose

package compose

import (
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// A container is checked by its name, and then stopped. Docker passes the name on to the machine's resolver, which here rejects single words,
// as systemd-resolved does.
func TestStoppedContainerIsDown(t *testing.T) {
	image, name := rig.Image(t), fmt.Sprint("dmonitor-test-stopped-", os.Getpid())
	rig.Docker(t, "network", "create", name)
	t.Cleanup(func() { rig.Docker(t, "network", "rm", name) })
	gateway := rig.Docker(t, "network", "inspect", "-f", "{{(index .IPAM.Config 0).Gateway}}", name)
	rejectWords(t, gateway)
	post := rig.NewPost(t, 1)
	run := func(container string, options ...string) {
		t.Cleanup(func() { rig.Docker(t, "rm", "-f", "-v", container) })
		rig.Docker(t, slices.Concat([]string{"run", "-d", "--name", container, "--network", name}, options, []string{image, "run", "--init"})...)
	}
	run(name+"-shop", "--network-alias", "shop")
	run(name, "--dns", gateway, "--dns-search", ".", "-e", "DMONITOR_INTERVAL=10s", "-e", "DMONITOR_MAIL_FROM=dmonitor@example.com",
		"-e", "DMONITOR_SMTP_URL=smtp://"+forward(t, gateway, strings.TrimPrefix(post.URL(0), "smtp://")))
	says := func(want string, args ...string) func() bool {
		return func() bool {
			out, _ := exec.Command("docker", append([]string{"exec", name, "dmonitor"}, args...)...).CombinedOutput() // It fails until the node is up.
			return strings.Contains(string(out), want)
		}
	}
	rig.Until(t, "the node is up", says("1 of 1 node up", "status"))
	const files = `cd /etc/dmonitor && mkdir -p hosts.d/shop alert.d && touch alert.d/ann@example.com &&
		echo "url: http://shop:8080/healthz" >hosts.d/shop/web`
	rig.Until(t, "the shop serves", func() bool { return exec.Command("docker", "exec", name+"-shop", "dmonitor", "nodes").Run() == nil })
	rig.Docker(t, "exec", name, "sh", "-c", files)
	rig.Until(t, "the check is up", says("counts as up", "plugin", "web", "shop"))

	rig.Docker(t, "stop", name+"-shop")
	isDown := func(l rig.Letter) bool {
		return strings.HasPrefix(l.Subject, "DOWN web on shop") && strings.Contains(strings.Join(strings.Fields(l.Text), " "), "rejects this one")
	}
	rig.Until(t, "Ann has the mail", func() bool { return slices.ContainsFunc(post.Letters(), isDown) })
}

// rejectWords runs a resolver that replies SERVFAIL to a single word, and denies all other names.
func rejectWords(t *testing.T, address string) {
	t.Helper()
	conn, err := net.ListenPacket("udp", address+":53")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	go func() {
		for buf := make([]byte, 1500); ; {
			n, from, err := conn.ReadFrom(buf)
			if err != nil {
				return
			}
			var m dnsmessage.Message
			if m.Unpack(buf[:n]) != nil || len(m.Questions) == 0 {
				continue
			}
			m.Header = dnsmessage.Header{ID: m.ID, Response: true, RecursionAvailable: true, RCode: dnsmessage.RCodeNameError}
			if strings.Count(m.Questions[0].Name.String(), ".") == 1 {
				m.RCode = dnsmessage.RCodeServerFailure
			}
			if reply, err := m.Pack(); err == nil {
				_, _ = conn.WriteTo(reply, from)
			}
		}
	}()
}

// forward makes a server on loopback reachable for containers, and returns its address for them.
func forward(t *testing.T, gateway, server string) string {
	t.Helper()
	l, err := net.Listen("tcp", gateway+":0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			near, err := l.Accept()
			if err != nil {
				return
			}
			far, err := net.Dial("tcp", server)
			if err != nil {
				_ = near.Close()
				continue
			}
			go func() { _, _ = io.Copy(far, near); _ = far.Close() }()
			go func() { _, _ = io.Copy(near, far); _ = near.Close() }()
		}
	}()
	return l.Addr().String()
}
