package channels

import (
	"context"
	"encoding/json"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/eclipse/paho.mqtt.golang/packets"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// broker is one that only knows MQTT 3.1.1. It refuses the first connection for its version, and passes the second to a function.
func broker(t *testing.T, serve func(conn net.Conn)) Settings {
	t.Helper()
	return listen(t, func(conn net.Conn) {
		conn.Read(make([]byte, 1000))
		conn.Write([]byte{0x20, 2, 0, packets.ErrRefusedBadProtocolVersion})
	}, serve)
}

// listen passes a connection to each function in turn. It returns the settings for them.
func listen(t *testing.T, serve ...func(conn net.Conn)) Settings {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		for _, serve := range serve {
			if conn, err := l.Accept(); err == nil {
				serve(conn)
				conn.Close()
			}
		}
	}()
	t.Cleanup(func() { l.Close(); <-done })
	return Settings{URL: "mqtt://dm:" + secret + "@" + l.Addr().String(), Values: map[string]string{"topic": "dmonitor/outages"}}
}

// answerConnect reads the login, and sends a return code.
func answerConnect(t *testing.T, conn net.Conn, code byte) {
	t.Helper()
	p, err := packets.ReadPacket(conn)
	if c, ok := p.(*packets.ConnectPacket); err != nil || !ok || c.Username != "dm" || string(c.Password) != secret || c.Validate() != packets.Accepted {
		t.Errorf("got %v, %v", p, err)
	}
	ack := packets.NewControlPacket(packets.Connack).(*packets.ConnackPacket)
	ack.ReturnCode = code
	ack.Write(conn)
}

func TestMQTT(t *testing.T) {
	got := make(chan *packets.PublishPacket, 1)
	s := broker(t, func(conn net.Conn) {
		answerConnect(t, conn, packets.Accepted)
		p, err := packets.ReadPacket(conn)
		publish, ok := p.(*packets.PublishPacket)
		if err != nil || !ok {
			t.Errorf("got %v, %v", p, err)
			return
		}
		ack := packets.NewControlPacket(packets.Puback).(*packets.PubackPacket)
		ack.MessageID = publish.MessageID
		ack.Write(conn)
		got <- publish
		packets.ReadPacket(conn) // the end
	})
	if _, f := Send(t.Context(), "mqtt", s, opened("mqtt")); f != nil {
		t.Fatal(f)
	}
	p := <-got
	var n events.Notification
	if err := json.Unmarshal(p.Payload, &n); err != nil || p.TopicName != "dmonitor/outages" || p.Qos != 1 || n.Title != "DOWN ssh on www.example.com" {
		t.Errorf("got %v with %s, %v", p, p.Payload, err)
	}
}

func TestMQTTFailures(t *testing.T) {
	for _, c := range []struct {
		name  string
		serve func(conn net.Conn)
		want  Fault
		text  string
	}{
		{"wrong password", func(conn net.Conn) { answerConnect(t, conn, packets.ErrRefusedBadUsernameOrPassword) }, Misconfigured, "correct url in alert.d/mqtt/ops"},
		{"busy", func(conn net.Conn) { answerConnect(t, conn, packets.ErrRefusedServerUnavailable) }, Temporary, "unavailable"},
		{"no broker", func(conn net.Conn) { conn.Write([]byte("HTTP/1.1 400 Bad Request\r\n\r\n")) }, Temporary, "no reply"},
		{"lost before the confirmation", func(conn net.Conn) { answerConnect(t, conn, packets.Accepted); packets.ReadPacket(conn) }, Temporary, "no reply"},
		{"hangs", func(conn net.Conn) {
			packets.ReadPacket(conn) // On a busy machine the time is over before the login is sent.
			packets.NewControlPacket(packets.Connack).Write(conn)
			packets.ReadPacket(conn)
			packets.ReadPacket(conn)
		}, Temporary, "no reply in time"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := broker(t, c.serve)
			ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
			if c.name != "hangs" {
				ctx, cancel = context.WithCancel(t.Context())
			}
			defer cancel()
			_, f := Send(ctx, "mqtt", s, opened("mqtt"))
			if f == nil || f.Fault != c.want || !strings.Contains(f.Text, c.text) || strings.Contains(f.Text, secret) || strings.Contains(f.Text, "127.0.0.1") {
				t.Errorf("got %+v", f)
			}
		})
	}
}

// TestMQTT5: only this version can say that the broker has dropped a message.
func TestMQTT5(t *testing.T) {
	const welcome = "\x20\x03\x00\x00\x00"
	for name, c := range map[string]struct {
		replies []string
		want    string
	}{
		"accepted":          {[]string{welcome, "\x40\x02\x00\x01"}, ""},
		"nobody subscribes": {[]string{welcome, "\x40\x03\x00\x01\x10"}, ""},
		"topic not allowed": {[]string{welcome, "\x40\x03\x00\x01\x87"}, "access list"},
		"thrown out":        {[]string{welcome, "\xe0\x01\x87"}, "access list"},
		"over the quota":    {[]string{welcome, "\x40\x03\x00\x01\x97"}, "0x97"},
		"another message":   {[]string{welcome, "\x40\x02\x00\x02"}, "did not confirm"},
		"wrong password":    {[]string{"\x20\x03\x00\x86\x00"}, "correct url"},
	} {
		s := listen(t, func(conn net.Conn) {
			for i, reply := range c.replies {
				got := make([]byte, 10000)
				if conn.Read(got); i == 0 && !strings.Contains(string(got), "MQTT\x05") {
					return
				}
				conn.Write([]byte(reply))
			}
			conn.Read(make([]byte, 10))
		})
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		_, f := Send(ctx, "mqtt", s, opened("mqtt"))
		cancel()
		if (f == nil) != (c.want == "") || f != nil && !strings.Contains(f.Text, c.want) {
			t.Errorf("%s: got %+v", name, f)
		}
	}
}
