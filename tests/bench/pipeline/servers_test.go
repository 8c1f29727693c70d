package pipeline

import (
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/net/dns/dnsmessage"
)

// target is a server that everybody checks. It runs in this process, whose processor time counts for nobody.
type target struct {
	host, port string
	served     func() int64 // requests so far, whoever sent them
}

func (t target) address() string { return net.JoinHostPort(t.host, t.port) }

// startTargets starts one server of each kind on the loopback interface. The kernel answers pings.
func startTargets(b *testing.B) map[string]target {
	b.Helper()
	var plain, secure, accepted, queries atomic.Int64
	page := func(count *atomic.Int64) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			count.Add(1)
			_, _ = io.WriteString(w, "<p>All is well.</p>\n")
		})
	}
	web, secureWeb := httptest.NewServer(page(&plain)), httptest.NewUnstartedServer(page(&secure))
	secureWeb.Config.ErrorLog = log.New(io.Discard, "", 0) // Contenders that are stopped leave thousands of handshakes unfinished.
	secureWeb.StartTLS()
	b.Cleanup(web.Close)
	b.Cleanup(secureWeb.Close)
	at := func(a net.Addr, count *atomic.Int64) target {
		host, port, err := net.SplitHostPort(a.String())
		if err != nil {
			b.Fatal(err)
		}
		return target{host, port, count.Load}
	}
	return map[string]target{
		"http":  at(web.Listener.Addr(), &plain),
		"https": at(secureWeb.Listener.Addr(), &secure),
		"tcp":   at(accept(b, &accepted), &accepted),
		"dns":   at(answerQueries(b, &queries), &queries),
		"ping":  {host: "127.0.0.1", served: func() int64 { return echoes(b) }},
	}
}

func accept(b *testing.B, count *atomic.Int64) net.Addr {
	b.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { l.Close() })
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			count.Add(1)
			go func() { _, _ = io.Copy(io.Discard, conn); conn.Close() }()
		}
	}()
	return l.Addr()
}

// answerQueries starts a DNS server that knows one address for every name.
func answerQueries(b *testing.B, count *atomic.Int64) net.Addr {
	b.Helper()
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { conn.Close() })
	go func() {
		for buf := make([]byte, 4096); ; {
			n, from, err := conn.ReadFrom(buf)
			if err != nil {
				return
			}
			var m dnsmessage.Message
			if m.Unpack(buf[:n]) != nil || len(m.Questions) == 0 {
				continue
			}
			m.Response, m.RecursionAvailable, m.Additionals = true, true, nil
			m.Answers = []dnsmessage.Resource{{
				Header: dnsmessage.ResourceHeader{Name: m.Questions[0].Name, Class: dnsmessage.ClassINET, TTL: 60},
				Body:   &dnsmessage.AResource{A: [4]byte{192, 0, 2, 7}},
			}}
			if packet, err := m.Pack(); err == nil {
				count.Add(1)
				_, _ = conn.WriteTo(packet, from)
			}
		}
	}()
	return conn.LocalAddr()
}

// echoes returns how many pings the kernel has received, from everybody on this machine.
func echoes(b *testing.B) (n int64) {
	b.Helper()
	text, err := os.ReadFile("/proc/net/snmp")
	if err != nil {
		b.Fatal(err)
	}
	lines := strings.Split(string(text), "\n")
	for i, line := range lines {
		if !strings.HasPrefix(line, "Icmp: InMsgs") {
			continue
		}
		for j, name := range strings.Fields(line) {
			if name == "InEchos" {
				_, _ = fmt.Sscan(strings.Fields(lines[i+1])[j], &n)
			}
		}
	}
	return n
}
