// Command plain is the least that a check can cost in Go: it sends a request to a server, waits for the answer, and does
// nothing else. The benchmarks compare dmonitor with it.
//
// usage: plain KIND ADDRESS RATE
//
// It sends RATE requests per second until it is killed; with rate 0 eight at a time, as fast as it can.
package main

import (
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"sync/atomic"
	"time"

	"golang.org/x/net/dns/dnsmessage"
	"golang.org/x/net/icmp"
	"golang.org/x/net/ipv4"
)

const (
	timeout  = 10 * time.Second
	inFlight = 8
)

var kinds = map[string]func(address string) error{
	"http":  func(address string) error { return get("http://" + address) },
	"https": func(address string) error { return get("https://" + address) },
	"tcp":   connect, "ping": ping, "dns": query,
}

// client makes a new connection for each request, as every check does.
var client = http.Client{Timeout: timeout, Transport: &http.Transport{
	DisableKeepAlives: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true},
}}

func main() {
	rate, err := strconv.Atoi(os.Args[3])
	if err != nil {
		panic(err)
	}
	request := func() {
		if err := kinds[os.Args[1]](os.Args[2]); err != nil {
			fmt.Fprintln(os.Stderr, err)
		}
	}
	if rate > 0 {
		for range time.Tick(time.Second / time.Duration(rate)) {
			go request()
		}
	}
	for range inFlight - 1 {
		go forever(request)
	}
	forever(request)
}

func forever(request func()) {
	for {
		request()
	}
}

func get(url string) error {
	resp, err := client.Get(url)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if _, err := io.Copy(io.Discard, resp.Body); err != nil || resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s answered %s: %w", url, resp.Status, err)
	}
	return nil
}

func connect(address string) error {
	conn, err := net.DialTimeout("tcp", address, timeout)
	if err != nil {
		return err
	}
	return conn.Close()
}

var question = func() []byte {
	m := dnsmessage.Message{
		ID: 7, RecursionDesired: true,
		Questions: []dnsmessage.Question{{Name: dnsmessage.MustNewName("www.example.com."), Type: dnsmessage.TypeA, Class: dnsmessage.ClassINET}},
	}
	packet, err := m.Pack()
	if err != nil {
		panic(err)
	}
	return packet
}()

func query(address string) error {
	conn, err := net.Dial("udp", address)
	if err != nil {
		return err
	}
	defer conn.Close()
	if _, err := conn.Write(question); err != nil {
		return err
	}
	_ = conn.SetReadDeadline(time.Now().Add(timeout))
	buf := make([]byte, 512)
	n, err := conn.Read(buf)
	if err != nil {
		return err
	}
	var m dnsmessage.Message
	if err := m.Unpack(buf[:n]); err != nil || len(m.Answers) == 0 {
		return fmt.Errorf("%s answered %v: %w", address, m.RCode, err)
	}
	return nil
}

var sent atomic.Uint32

func ping(address string) error {
	conn, err := icmp.ListenPacket("ip4:icmp", "0.0.0.0")
	if err != nil {
		return err
	}
	defer conn.Close()
	id := int(sent.Add(1) & 0xffff)
	m := icmp.Message{Type: ipv4.ICMPTypeEcho, Body: &icmp.Echo{ID: id, Data: make([]byte, 56)}}
	packet, err := m.Marshal(nil)
	if err != nil {
		return err
	}
	if _, err := conn.WriteTo(packet, &net.IPAddr{IP: net.ParseIP(address)}); err != nil {
		return err
	}
	_ = conn.SetReadDeadline(time.Now().Add(timeout))
	for buf := make([]byte, 512); ; {
		n, _, err := conn.ReadFrom(buf)
		if err != nil {
			return err
		}
		reply, err := icmp.ParseMessage(1, buf[:n])
		if err != nil {
			return err
		}
		if e, ok := reply.Body.(*icmp.Echo); ok && reply.Type == ipv4.ICMPTypeEchoReply && e.ID == id {
			return nil
		}
	}
}
