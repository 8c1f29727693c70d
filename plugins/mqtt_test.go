package plugins

import (
	"bufio"
	"encoding/binary"
	"io"
	"net"
	"strings"
	"testing"
)

// Packets of a broker.
const (
	accepted = "\x20\x02\x00\x00"
	granted  = "\x90\x03\x00\x01\x00"
)

// published returns a PUBLISH packet. Flag 1 makes it retained.
func published(flags byte, topic, payload string) string {
	body := append(appendMQTTText(nil, topic), payload...)
	return string(append(binary.AppendUvarint([]byte{mqttPublish | flags}, uint64(len(body))), body...))
}

// clientPacket returns the first byte and the body of the next packet; empty if the client has left.
func clientPacket(t *mqttTalk) string {
	first, body, err := t.nextPacket()
	if err != nil {
		return ""
	}
	data, _ := io.ReadAll(body)
	return string([]byte{first}) + string(data)
}

// brokerQuits answers packets in turn, and hangs up.
func brokerQuits(replies ...string) func(net.Conn) {
	return func(c net.Conn) {
		t := &mqttTalk{r: bufio.NewReader(c)}
		for _, reply := range replies {
			clientPacket(t)
			_, _ = io.WriteString(c, reply)
		}
	}
}

// brokerSays answers packets in turn, and hangs up at the next one that is no ping.
func brokerSays(replies ...string) func(net.Conn) {
	return func(c net.Conn) {
		brokerQuits(replies...)(c)
		for t := (&mqttTalk{r: bufio.NewReader(c)}); clientPacket(t) == "\xc0"; {
			_, _ = io.WriteString(c, "\xd0\x00")
		}
	}
}

func TestMQTT(t *testing.T) {
	t.Parallel()
	strangers(t, "check_mqtt", "MQTT", false)
	login, topic := []string{"--login-file", loginFile(t, "ann:secret", 0o600)}, []string{"--topic", "pump/#"}
	with := func(more ...string) []string { return append([]string{"--topic", "pump/#"}, more...) }
	on, stored := published(0, "pump/1", "is on"), published(1, "pump/1", "is on")
	runVerdictCases(t, "check_mqtt", []verdictCase{
		{"it accepts", brokerSays(accepted), nil, exitOK, "mqtt accepts connections, in "},
		{"the login", brokerSays(accepted), login, exitOK, "mqtt accepts the login"},
		{"who wants a login is up", brokerSays("\x20\x02\x00\x05"), nil, exitOK, "refuses clients without a login"},
		{"but can't be asked more", brokerSays("\x20\x02\x00\x05"), topic, exitUnknown, "refuses clients without a login"},
		{"a wrong password", brokerSays("\x20\x02\x00\x04"), login, exitUnknown, "refuses the login of this node"},
		{"a refused id", brokerSays("\x20\x02\x00\x02"), []string{"--client-id", "a"}, exitUnknown, "refuses the client id"},
		{"only MQTT 5", brokerSays("\x20\x03\x00\x84\x00"), nil, exitOK, "speaks no MQTT 3.1.1"},
		{"a rate limit", brokerSays("\x20\x03\x00\x9f\x00"), nil, exitUnknown, "limits its connections"},
		{"unavailable", brokerSays("\x20\x02\x00\x03"), nil, exitFail, "the server is unavailable"},
		{"a text that begins like CONNACK", says(" hello\r\n"), nil, exitFail, "is not MQTT"},
		{"a message", brokerSays(accepted, granted+on), topic, exitOK, `mqtt delivered a message on "pump/1"`},
		{"an empty one", brokerSays(accepted, granted+published(0, "pump/1", "")), topic, exitOK, "delivered"},
		{"before the SUBACK", brokerSays(accepted, stored+granted), with("-e", "on"), exitOK, `has a retained message with "on"`},
		{"with an id", brokerSays(accepted, granted+published(2, "pump/1", "onff")), with("-e", "on", "-t", "0.3"), exitFail, `the only one was "ff"`},
		{"a huge one", brokerSays(accepted, granted+"\x30\xff\xff\xff\x7f\x00\x01ax"), topic, exitOK, "delivered"},
		{"the text after others", brokerSays(accepted, granted+published(1, "pump/1", "off")+on), with("-e", "is on"), exitOK, "delivered"},
		{"not in the topic", brokerSays(accepted, granted+on), with("-e", "pump", "-t", "0.3"), exitFail, `the only one was "is on"`},
		{"a new one", brokerSays(accepted, granted+stored+on), with("--no-retained"), exitOK, "delivered"},
		{"only an old one", brokerSays(accepted, granted+stored), with("--no-retained", "-t", "0.3"), exitFail, "the retained one doesn't count"},
		{"a long wait has pings", brokerSays(accepted, granted, "\xd0\x00"+on), with("-t", "0.3"), exitOK, "delivered"},
		{"a silent topic", brokerSays(accepted, granted), with("-t", "0.3"), exitFail, `subscription to "pump/#", but no message came within`},
		{"a busy topic is our limit", brokerSays(accepted, granted+published(0, "a", strings.Repeat("x", maxHeard))), with("-e", "on"), exitUnknown, "1024 KiB"},
		{"no SUBACK", brokerSays(accepted, ""), with("-t", "0.3"), exitFail, "before it answered SUBSCRIBE: no data for"},
		{"a refused subscription", brokerSays(accepted, "\x90\x03\x00\x01\x80"), topic, exitUnknown, "doesn't let this node subscribe"},
		{"refused by hanging up", brokerSays(accepted), topic, exitUnknown, "doesn't let this node subscribe"},
		{"it hangs up later", brokerQuits(accepted, granted), topic, exitFail, "before a message came: it closed the connection"},
		{"perhaps for another node", brokerQuits(accepted, granted), with("--client-id", "a"), exitUnknown, "the same --client-id"},
		{"or for another check", brokerQuits(accepted, granted), with("--client-id", "a-{node}"), exitUnknown, "the same --client-id"},
		{"it hangs up at the login", brokerQuits(""), login, exitFail, "some brokers refuse a login"},
		{"a topic longer than its packet", brokerSays(accepted, granted+"\x30\x03\x00\x09a"), topic, exitFail, "broke the rules of MQTT"},
	})
}

// Two runs have different ids, because a broker disconnects the older of two clients with one id.
func TestWhatMQTTSends(t *testing.T) {
	t.Parallel()
	sent := make(chan string, 1)
	port := serve(t, func(c net.Conn) {
		talk := &mqttTalk{r: bufio.NewReader(c)}
		var got string
		for _, reply := range []string{accepted, granted + published(0, "a", ""), ""} {
			got += clientPacket(talk)
			_, _ = io.WriteString(c, reply)
		}
		sent <- got
	})
	run := func(args ...string) string {
		expectRun(t, map[string]string{"DMONITOR_NODE": "fra"}, "check_mqtt", append([]string{"127.0.0.1:" + port, "--topic", "a"}, args...), exitOK, "delivered")
		return receive(t, sent)
	}
	want := "\x10\x00\x04MQTT\x04\xc2\x00\x3c\x00\x05a-fra\x00\x03ann\x00\x03p:w" + "\x82\x00\x01\x00\x01a\x00" + "\xe0"
	if got := run("--client-id", "a-{node}", "--login-file", loginFile(t, "ann:p:w", 0o600)); got != want {
		t.Errorf("the client sent %q, want %q", got, want)
	}
	if first, second := run(), run(); first == second || !strings.Contains(first, "\x04\x02\x00\x3c\x00\x17dmonitor") {
		t.Errorf("the client sent %q, and then %q", first, second)
	}
}

// Topics and payloads are parts of what the broker sent, and reading ends.
func FuzzMQTTPackets(f *testing.F) {
	for _, s := range []string{granted + published(1, "a", "b"), published(2, "a", "idb"), "\xd0\x00", "\x30\xff\xff\xff\xff\x01", "\x90\x03\x00"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, packets string) {
		talk := &mqttTalk{r: bufio.NewReader(strings.NewReader(packets))}
		for used := 0; ; {
			m, err := talk.nextMessage()
			if err != nil {
				return
			}
			payload, _ := io.ReadAll(m.payload)
			used += 4 + len(m.topic) + len(payload)
			if used > len(packets) || !strings.Contains(packets, m.topic) || !strings.Contains(packets, string(payload)) {
				t.Fatalf("%q: %q on %q", packets, payload, m.topic)
			}
		}
	})
}
