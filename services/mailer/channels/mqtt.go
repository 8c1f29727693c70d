package channels

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/url"
	"strings"
	"time"

	"github.com/eclipse/paho.mqtt.golang/packets"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// mqtt publishes the notification as JSON, like webhook, and waits until the broker has it (quality of service 1). It tries MQTT 5
// first: in 3.1.1 a broker confirms even a message that it drops.
var mqtt = service{
	whole:   true,
	schemes: []string{"mqtts", "mqtt"},
	example: "mqtts://user:password@mqtt.example.com",
	keys:    []key{{"topic", true, "where to publish, such as dmonitor/outages"}},
	check: func(s Settings) error {
		if strings.ContainsAny(s.Values["topic"], "+#") {
			return wrongSetting("topic", "contains + or #; a message has one topic")
		}
		return nil
	},
	send: func(ctx context.Context, c *call) (string, *Failure) {
		ctx, cancel := context.WithTimeout(ctx, patience)
		defer cancel()
		payload, f := c.document()
		if f != nil {
			return "", f
		}
		refused, err := c.converse(ctx, c.publish5, payload)
		if errors.Is(err, errOlderBroker) && ctx.Err() == nil {
			refused, err = c.converse(ctx, c.publish, payload)
		}
		if err != nil {
			return "", c.unanswered(ctx, err)
		}
		return "", refused
	},
}

// converse publishes on a connection of its own.
func (c *call) converse(ctx context.Context, publish func(net.Conn, []byte) (*Failure, error), payload []byte) (*Failure, error) {
	conn, err := c.dialMQTT(ctx)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })()
	return publish(conn, payload)
}

// mqttClient names this client. Every broker accepts 23 characters.
func (c *call) mqttClient() string { return "dm" + events.Cut(c.ID, 20) }

func (c *call) dialMQTT(ctx context.Context) (net.Conn, error) {
	u, err := url.Parse(c.url)
	if err != nil {
		return nil, err
	}
	if u.Scheme == "mqtt" {
		return new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "1883")))
	}
	return new(tls.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "8883")))
}

// maxPacket limits what is read of a broker: its replies have four bytes.
const maxPacket = 64

// publish has the conversation with the broker in MQTT 3.1.1. It returns a failure if the broker refuses the login.
func (c *call) publish(conn net.Conn, payload []byte) (*Failure, error) {
	connect := packets.NewControlPacket(packets.Connect).(*packets.ConnectPacket)
	connect.ProtocolName, connect.ProtocolVersion, connect.CleanSession, connect.Keepalive = "MQTT", 4, true, 60
	connect.ClientIdentifier = c.mqttClient()
	if u, err := url.Parse(c.url); err == nil && u.User != nil {
		password, has := u.User.Password()
		connect.UsernameFlag, connect.Username, connect.PasswordFlag, connect.Password = true, u.User.Username(), has, []byte(password)
	}
	if err := connect.Write(conn); err != nil {
		return nil, err
	}
	reply, err := packets.ReadPacketWithLimit(conn, maxPacket)
	if err != nil {
		return nil, err
	}
	ack, ok := reply.(*packets.ConnackPacket)
	if !ok {
		return nil, errors.New("this is no MQTT broker")
	}
	if ack.ReturnCode != packets.Accepted {
		f := &Failure{Fault: Misconfigured, verdict: badLogin, Text: strings.ToLower(packets.ConnackReturnCodes[ack.ReturnCode]) + "; correct url in " + file(c.Notification)}
		if ack.ReturnCode == packets.ErrRefusedServerUnavailable {
			f.Fault, f.verdict, f.Text = Temporary, later, "the broker is unavailable"
		}
		return f, nil
	}
	publish := packets.NewControlPacket(packets.Publish).(*packets.PublishPacket)
	publish.TopicName, publish.Qos, publish.MessageID, publish.Payload = c.values["topic"], 1, 1, payload
	if err := publish.Write(conn); err != nil {
		return nil, err
	}
	reply, err = packets.ReadPacketWithLimit(conn, maxPacket)
	if err != nil {
		return nil, err
	}
	if ack, ok := reply.(*packets.PubackPacket); !ok || ack.MessageID != publish.MessageID {
		return nil, errors.New("the broker did not confirm the message")
	}
	_ = packets.NewControlPacket(packets.Disconnect).Write(conn) // The broker has the message.
	return nil, nil
}
