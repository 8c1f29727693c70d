package plugins

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
)

// The kinds of packets, as the upper half of their first byte (MQTT 3.1.1, section 2.2).
const (
	mqttConnect    = 0x10
	mqttConnack    = 0x20
	mqttPublish    = 0x30
	mqttSubscribe  = 0x80
	mqttSuback     = 0x90
	mqttPingreq    = 0xc0
	mqttPingresp   = 0xd0
	mqttDisconnect = 0xe0
)

// maxMQTTPacket is the longest length that the four bytes of a header can have.
const maxMQTTPacket = 1<<28 - 1

var (
	errBadPacket      = errors.New("it sent an invalid packet")
	errNoSubscription = errors.New("the broker refuses the subscription")
)

// mayBeMQTT reports whether the data may begin a CONNACK, whose flags have only one bit.
func mayBeMQTT(first []byte) bool {
	return (len(first) < 1 || first[0] == mqttConnack) && (len(first) < 3 || first[1] >= 2 && first[2] <= 1)
}

// mqttTalk is a connection to a broker. It parses the few necessary packets itself, because the existing clients allocate whatever
// length a server announces.
type mqttTalk struct {
	w io.Writer
	r *bufio.Reader

	subscribed bool // the broker has accepted the subscription
}

// mqttMessage is a PUBLISH packet. Its payload must be read to its end before the next packet.
type mqttMessage struct {
	topic    string
	retained bool
	payload  io.Reader
}

// connect begins a clean session, and returns the broker's code: 0 if it accepts.
func (t *mqttTalk) connect(id string, l *login) (byte, error) {
	const level, clean, withPassword, withUser, keepAliveSeconds = 4, 0x02, 0x40, 0x80, 60
	flags, payload := byte(clean), appendMQTTText(nil, id)
	if l.given() {
		flags, payload = flags|withUser, appendMQTTText(payload, l.user)
	}
	if l.password != "" {
		flags, payload = flags|withPassword, appendMQTTText(payload, l.password)
	}
	head := binary.BigEndian.AppendUint16(append(appendMQTTText(nil, "MQTT"), level, flags), keepAliveSeconds)
	if err := t.write(mqttConnect, append(head, payload...)); err != nil {
		return 0, err
	}
	first, body, err := t.nextPacket()
	var ack [2]byte
	if err == nil {
		err = readPart(body, ack[:])
	}
	switch {
	case err != nil:
		return 0, err
	case first != mqttConnack, ack[1] == 0 && body.n > 0:
		return 0, errBadPacket
	}
	return ack[1], nil
}

// subscribe asks for the messages of a topic, at most once each. nextMessage reads the reply, because messages may come before it.
func (t *mqttTalk) subscribe(topic string) error {
	const required, id, atMostOnce = 0x02, 1, 0
	return t.write(mqttSubscribe|required, append(appendMQTTText([]byte{0, id}, topic), atMostOnce))
}

// ping shows that the client is alive. If the connection is broken, reading says so.
func (t *mqttTalk) ping() { _ = t.write(mqttPingreq, nil) }

// disconnect says goodbye, and reads until the broker hangs up or the connection's time is up. Closing with unread messages would
// reset the connection before the broker has read the goodbye.
func (t *mqttTalk) disconnect() {
	if t.write(mqttDisconnect, nil) == nil {
		_, _ = io.Copy(io.Discard, t.r)
	}
}

func (t *mqttTalk) nextMessage() (mqttMessage, error) {
	for {
		first, body, err := t.nextPacket()
		switch {
		case err != nil:
			return mqttMessage{}, err
		case first&0xf0 == mqttPublish:
			return readPublish(first, body)
		case first == mqttSuback && body.n == 3:
			var ack [3]byte
			if err := readPart(body, ack[:]); err != nil {
				return mqttMessage{}, err
			}
			t.subscribed = ack[2] < 0x80
			if !t.subscribed {
				return mqttMessage{}, errNoSubscription
			}
		case first != mqttPingresp || body.n > 0:
			return mqttMessage{}, fmt.Errorf("%w, of type %d", errBadPacket, first>>4)
		}
	}
}

func readPublish(first byte, body *part) (mqttMessage, error) {
	const retain, quality = 0x01, 0x06
	var length [2]byte
	if err := readPart(body, length[:]); err != nil {
		return mqttMessage{}, err
	}
	topic := make([]byte, binary.BigEndian.Uint16(length[:]))
	err := readPart(body, topic)
	if err == nil && first&quality != 0 { // More than was asked for: an id follows.
		err = readPart(body, length[:])
	}
	return mqttMessage{topic: string(topic), retained: first&retain != 0, payload: body}, err
}

// readPart fills a buffer from a packet, which must be long enough.
func readPart(body *part, buf []byte) error {
	if body.n < int64(len(buf)) {
		return errBadPacket
	}
	_, err := io.ReadFull(body, buf)
	return err
}

// nextPacket reads the header of a packet.
func (t *mqttTalk) nextPacket() (first byte, body *part, err error) {
	if first, err = t.r.ReadByte(); err != nil {
		return 0, nil, err
	}
	n, err := binary.ReadUvarint(t.r)
	switch {
	case err != nil:
		return 0, nil, err
	case n > maxMQTTPacket:
		return 0, nil, errBadPacket
	}
	return first, &part{r: t.r, n: int64(n)}, nil
}

func (t *mqttTalk) write(first byte, body []byte) error {
	_, err := t.w.Write(append(binary.AppendUvarint([]byte{first}, uint64(len(body))), body...))
	return err
}

func appendMQTTText(b []byte, s string) []byte {
	return append(binary.BigEndian.AppendUint16(b, uint16(len(s))), s...)
}
