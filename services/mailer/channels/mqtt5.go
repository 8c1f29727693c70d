package channels

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"slices"
)

// As much of MQTT 5 as it takes to publish one message: the library for 3.1.1 doesn't know this version.

// The first bytes of packets.
const (
	mqttConnect    = 0x10
	mqttConnack    = 0x20
	mqttPublish    = 0x32 // with quality of service 1
	mqttPuback     = 0x40
	mqttDisconnect = 0xe0
)

// Reason codes. Those from reasonFailed on are failures.
const (
	reasonFailed     = 0x80
	reasonVersion    = 0x84
	reasonPassword   = 0x86
	reasonNotAllowed = 0x87
	reasonBanned     = 0x8a
	reasonTopic      = 0x90
)

// errOlderBroker means that the broker may know only MQTT 3.1.1.
var errOlderBroker = errors.New("the broker doesn't speak MQTT 5")

// publish5 is publish in MQTT 5. It also returns a failure if the broker drops the message.
func (c *call) publish5(conn net.Conn, payload []byte) (*Failure, error) {
	from := bufio.NewReader(conn)
	if _, err := conn.Write(c.connect5()); err != nil {
		return nil, err
	}
	kind, reply, err := readPacket(from)
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return nil, err
	case err != nil, kind != mqttConnack, len(reply) < 3, reply[1] == reasonVersion: // Older ones reply two bytes, or hang up.
		return nil, errOlderBroker
	case slices.Contains([]byte{reasonPassword, reasonNotAllowed, reasonBanned}, reply[1]):
		return &Failure{Fault: Misconfigured, verdict: badLogin, Text: "the broker refuses the login; correct url in " + file(c.Notification)}, nil
	case reply[1] != 0:
		return &Failure{verdict: later, Text: fmt.Sprintf("the broker refuses the connection, with the reason code %#x", reply[1])}, nil
	}
	id := []byte{0, 1}
	if _, err := conn.Write(packet(mqttPublish, counted(c.values["topic"]), id, []byte{0}, payload)); err != nil {
		return nil, err
	}
	kind, reply, err = readPacket(from)
	reply = append(reply, 0) // A reason code that is left out is 0.
	switch {
	case err != nil:
		return nil, err
	case kind == mqttDisconnect:
		return c.dropped(reply[0]), nil
	case kind != mqttPuback || len(reply) < 3 || !slices.Equal(reply[:2], id):
		return nil, errors.New("the broker did not confirm the message")
	}
	_, _ = conn.Write(packet(mqttDisconnect)) // The broker has decided.
	if reply[2] >= reasonFailed {
		return c.dropped(reply[2]), nil
	}
	return nil, nil
}

// connect5 returns the first packet: a clean start, a minute to keep alive, and no properties.
func (c *call) connect5() []byte {
	const cleanStart, hasUser, hasPassword = 0x02, 0x80, 0x40
	flags, login := byte(cleanStart), counted(c.mqttClient())
	if u, err := url.Parse(c.url); err == nil && u.User != nil {
		flags, login = flags|hasUser, append(login, counted(u.User.Username())...)
		if password, has := u.User.Password(); has {
			flags, login = flags|hasPassword, append(login, counted(password)...)
		}
	}
	return packet(mqttConnect, counted("MQTT"), []byte{5, flags, 0, 60, 0}, login)
}

// dropped describes why the broker didn't take the message.
func (c *call) dropped(reason byte) *Failure {
	if reason == reasonNotAllowed || reason == reasonTopic {
		return &Failure{
			Fault: Misconfigured, verdict: badSetting,
			Text: "the broker doesn't let this user publish to the topic; correct its access list, or topic in " + file(c.Notification),
		}
	}
	return &Failure{verdict: later, Text: fmt.Sprintf("the broker dropped the message, with the reason code %#x", reason)}
}

// counted returns a text with its length in front. Settings are shorter than the 64 KiB that fit.
func counted(s string) []byte {
	return append(binary.BigEndian.AppendUint16(nil, uint16(len(s))), s...)
}

// packet joins the parts of a packet.
func packet(kind byte, parts ...[]byte) []byte {
	body := slices.Concat(parts...)
	return append(binary.AppendUvarint([]byte{kind}, uint64(len(body))), body...)
}

// readPacket reads a packet of at most maxReply bytes.
func readPacket(from *bufio.Reader) (kind byte, body []byte, err error) {
	if kind, err = from.ReadByte(); err != nil {
		return 0, nil, err
	}
	size, err := binary.ReadUvarint(from)
	if err != nil {
		return 0, nil, err
	}
	if size > maxReply || !slices.Contains([]byte{mqttConnack, mqttPuback, mqttDisconnect}, kind) {
		return 0, nil, errors.New("this is no MQTT broker")
	}
	body = make([]byte, size)
	_, err = io.ReadFull(from, body)
	return kind, body, err
}
