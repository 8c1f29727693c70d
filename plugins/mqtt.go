package plugins

import (
	"bufio"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"math"
	"strings"
	"unicode/utf8"
)

const (
	mqttPort  = 1883
	mqttsPort = 8883
)

// mqtt has the options of check_mqtt.
type mqtt struct {
	*endpoint
	login      login
	clientID   string
	topic      string
	expect     awaited
	noRetained bool
}

func openMQTT(c *call) func(context.Context) outcome {
	m := &mqtt{endpoint: newEndpoint(c, mqttPort, mqttsPort)}
	m.login.asks(c)
	m.login.asksCleartext(c)
	m.login.asksNagios(c, "username", "u", "password", "P")
	c.flags.StringVar(&m.topic, "topic", "", "fail unless a message on this topic arrives before the timeout; + and # are wildcards")
	c.flags.StringVarP(&m.expect.text, "expect", "e", "", "the message must contain this")
	c.flags.BoolVar(&m.noRetained, "no-retained", false, "don't count the message that the broker has stored, only new ones")
	c.flags.StringVar(&m.clientID, "client-id", "", "connect with this id; {node} is this node's name (default: a random id)")
	c.require(m.login.check)
	c.require(m.checkOptions)
	return m.run
}

func (m *mqtt) checkOptions() error {
	switch {
	case !isMQTTText(m.clientID):
		return fmt.Errorf("--client-id %s: want printable UTF-8", quote(m.clientID))
	case m.call.flags.Changed("topic"):
		return checkTopic(m.topic)
	case m.expect.text != "" || m.noRetained:
		return errors.New("--expect and --no-retained need --topic")
	}
	return nil
}

// checkTopic refuses a filter for which a broker would hang up, and one that would take messages away from their consumers.
func checkTopic(topic string) error {
	if topic == "" || !isMQTTText(topic) {
		return fmt.Errorf("--topic %s: want one such as shop/orders, in printable UTF-8", quote(topic))
	}
	levels := strings.Split(topic, "/")
	if levels[0] == "$share" || levels[0] == "$queue" || levels[0] == "$exclusive" {
		return fmt.Errorf("--topic %s: the check would take messages away from other subscribers; use the topic without its prefix", quote(topic))
	}
	for i, level := range levels {
		if strings.ContainsAny(level, "+#") && level != "+" && (level != "#" || i < len(levels)-1) {
			return fmt.Errorf("--topic %s: + must be a whole level, and # the whole last one, as in shop/+/orders/#", quote(topic))
		}
	}
	return nil
}

func isMQTTText(s string) bool {
	return len(s) <= math.MaxUint16 && utf8.ValidString(s) && !hasControl(s) && !strings.Contains(s, "\t")
}

func (m *mqtt) run(ctx context.Context) outcome {
	if err := m.login.load(); err != nil {
		return broken(err)
	}
	if !isMQTTText(m.login.user) || len(m.login.password) > math.MaxUint16 {
		return broken(own("%s: want a user in printable UTF-8, and a password of at most 64 KiB", m.login.origin()))
	}
	return m.converse(ctx, &m.login, func(conn *talk) outcome {
		conn.mayBe = mayBeMQTT
		t := &mqttTalk{w: heardOut{conn}, r: bufio.NewReader(conn)}
		id := strings.ReplaceAll(m.clientID, "{node}", cmp.Or(m.call.env("DMONITOR_NODE"), "dmonitor"))
		code, err := t.connect(cmp.Or(id, "dmonitor"+rand.Text()[:15]), &m.login) // Every broker accepts 23 letters and digits.
		if err != nil {
			o := m.call.lost(ctx, conn, "MQTT", "before it answered CONNECT", err)
			if isClosed(err) && (m.login.given() || m.tls.client.given()) { // It is a fail, since a proxy without its broker does the same.
				o.text += "; some brokers refuse a login or a client id in this way"
			}
			return o
		}
		conn.understand()
		if code == 0 || isUnavailable(code) {
			m.tls.client.ruleOut()
		}
		if code != 0 {
			return m.refused(code)
		}
		o := good("mqtt accepts connections")
		switch {
		case m.topic != "":
			o = m.listen(ctx, conn, t)
		case m.login.given():
			o = good("mqtt accepts the login")
		}
		m.call.beginGoodbye(ctx, conn)
		t.disconnect()
		return o
	})
}

// refused judges the code of a CONNACK. Those above 0x80 are from brokers that speak only MQTT 5.
func (m *mqtt) refused(code byte) outcome {
	if isUnavailable(code) {
		return fail("mqtt refuses connections: the server is unavailable (code %d)", code)
	}
	var why, remedy string
	switch code {
	case 1, 0x84:
		why = "speaks no MQTT 3.1.1"
	case 2, 0x85:
		why = "refuses the client id"
	case 4, 5, 0x86, 0x87:
		why, remedy = "refuses clients without a login", "; add --login-secret"
		if m.login.given() {
			why, remedy = "refuses the login of this node", ""
		}
	case 0x8a, 0x9f:
		return unknown("mqtt answers, but has banned this node or limits its connections (code %d)", code)
	default:
		return fail("mqtt refuses connections with code %d", code)
	}
	if m.login.given() || m.topic != "" || m.clientID != "" {
		return unknown("mqtt is up, but %s (code %d)%s", why, code, remedy)
	}
	return good("mqtt answers, and %s (code %d)", why, code)
}

func isUnavailable(code byte) bool { return code == 3 || code == 0x88 }

// listen subscribes, and waits for the message.
func (m *mqtt) listen(ctx context.Context, conn *talk, t *mqttTalk) outcome {
	topic := quote(m.topic)
	stored := ""
	pings := keepOpen(ctx, conn, maxPingPause, t.ping)
	defer pings.stop()
	for err := t.subscribe(m.topic); ; {
		var next mqttMessage
		if err == nil {
			next, err = t.nextMessage()
		}
		found := false
		switch {
		case err != nil:
		case next.retained && m.noRetained:
			stored = "; the retained one doesn't count"
			_, err = io.Copy(io.Discard, next.payload)
		default:
			found, err = m.expect.isIn(next.payload)
		}
		switch hungUp := isClosed(err); {
		case found && next.retained:
			return good("mqtt has a retained %s on %s", m.expect.what(), quote(next.topic))
		case found:
			return good("mqtt delivered a %s on %s", m.expect.what(), quote(next.topic))
		case hungUp && m.clientID != "": // A broker that has died fails at the next CONNECT.
			return unknown("mqtt is up, but hung up; perhaps for a client with the same --client-id: give each check its own, with {node} in it")
		case errors.Is(err, errNoSubscription), hungUp && !t.subscribed: // Many brokers refuse by hanging up.
			return unknown("mqtt is up, but doesn't let this node subscribe to %s", topic)
		case err != nil && !t.subscribed && !errors.Is(err, errTooMuch):
			return m.call.lost(ctx, conn, "MQTT", "before it answered SUBSCRIBE", err)
		case err != nil:
			o := m.expect.missed(ctx, m.call, conn, pings, "MQTT", "mqtt accepted the subscription to "+topic, err)
			o.text += stored
			return o
		}
	}
}

func isClosed(err error) bool {
	how, _ := faultOf(err)
	return how == faultClosed
}
