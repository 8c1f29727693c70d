//go:build plugins

package plugins

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc/health"
)

// broker is Mosquitto with one port.
type broker struct {
	*daemon
	port string
}

func newBroker(t *testing.T) broker {
	t.Helper()
	d := server(t, "mosquitto", "mosquitto-clients")
	return broker{d, d.port()}
}

// run starts the broker after the shell script prepare. The script then runs once the broker is up, and publishes with the command "pub".
func (b broker) run(settings, prepare, then string) {
	b.t.Helper()
	b.write("mosquitto.conf", fmt.Sprintf("log_type all\nlistener %s 127.0.0.1\n%s\n", b.port, settings))
	if then != "" {
		prepare += fmt.Sprintf(`
pub() { mosquitto_pub -h 127.0.0.1 -p %s -u sensor -P secret -q 1 "$@"; }
{ until pub -t hello -n; do sleep 0.1; done; %s; echo all is published; } &`, b.port, then)
	}
	b.startControlled(prepare, "mosquitto", "-c", b.path("mosquitto.conf"))
	b.listens(b.port)
	if then != "" {
		b.until("the messages are published", func() bool { return b.output.Count("all is published") > 0 })
	}
}

func TestMosquitto(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.run("allow_anonymous true", "", "")
	ask := at(b.port)
	checks(t, "check_mqtt", []row{
		{"it takes the client", ask(), 0, "accepts connections"},
		{"a client id", ask("--client-id", "watch-1"), 0, ""},
		{"the broker's own topic", ask("--topic", "$SYS/broker/version", "-e", "mosquitto version"), 0, "mosquitto version"},
		{"TLS to a port without", ask("--tls", brief), 2, "TLS"},
	})
	b.until("each of the three has said goodbye", func() bool { return b.output.Count("Received DISCONNECT") == 3 })
	if b.output.Count(" as watch-1 (p2, c1,") != 1 || b.output.Count("Received PUBLISH") > 0 {
		t.Error("want MQTT 3.1.1 with the client id and a clean session, and nothing published")
	}
	b.freeze("check_mqtt", ask()...)
	silent(t, "check_mqtt", b.port)
	b.signal("CONT")
	b.takes("check_mqtt", ask()...)
	b.signal("KILL")
	<-b.ended
	fails(t, "check_mqtt", []failure{{"a server that is gone", ask(), "connect refused", "connection refused"}})
}

func TestMosquittoMessages(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.write("large", strings.Repeat("x", 20_000)+"the end") // Its length takes three bytes.
	b.run("allow_anonymous true", "", `pub -r -t home/door -m closed; pub -r -t home/window -m open; pub -r -t large -f large
pub -r -t live -m old; while sleep 0.2; do pub -t live -m fresh; done & true`)
	topic := at(b.port, "--topic")
	checks(t, "check_mqtt", []row{
		{"a retained message", topic("home/door"), 0, "home/door"},
		{"its text", topic("home/door", "-e", "closed"), 0, "closed"},
		{"one of several topics", topic("home/+", "-e", "open"), 0, "open"},
		{"all topics", topic("#", "-e", "open"), 0, "open"},
		{"a large message", topic("large", "-e", "the end"), 0, ""},
		{"a new message after the retained one", topic("live", "-e", "fresh"), 0, "fresh"},
		{"only new messages", topic("live", "--no-retained"), 0, "live"},
		{"a filter that the broker would hang up on", topic("home/#/door"), 3, "--topic"},
	})
	fails(t, "check_mqtt", []failure{
		{"no message", topic("garden/#", brief), "answer no_message", "garden/#"},
		{"a wrong answer", topic("home/door", "-e", "open", brief), "answer wrong", "closed"},
		{"the text only in the topic", topic("home/door", "-e", "door", brief), "answer wrong", ""},
		{"only a retained message", topic("home/door", "--no-retained", brief), "answer no_message", "retained"},
		{"the text only in the retained message", topic("live", "--no-retained", "-e", "old", brief), "answer wrong", "fresh"},
	})
}

// All nodes run a check at about the same time, and a broker drops a client when another one comes with its id.
func TestMosquittoFromSeveralNodes(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.run("allow_anonymous true", "", `{ until [ -e go ]; do sleep 0.1; done; pub -t live -m fresh; } & true`)
	const nodes = 3
	results := make(chan string, nodes)
	for range nodes {
		go func() {
			exit, out := check(t, "check_mqtt", at(b.port)("--topic", "live")...)
			results <- fmt.Sprint(exit, " ", out)
		}()
	}
	b.until("all have subscribed", func() bool { return b.output.Count("Sending SUBACK") == nodes })
	b.write("go", "")
	for range nodes {
		if got := <-results; !strings.HasPrefix(got, "0 ") {
			t.Error(got)
		}
	}
}

func TestMosquittoLogin(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.write("acl", "user sensor\ntopic readwrite #\nuser watch\ntopic read home/#\n")
	b.run("password_file passwords\nacl_file acl",
		"mosquitto_passwd -c -b passwords sensor secret; mosquitto_passwd -b passwords watch 'two:words'",
		"pub -r -t home/door -m closed; pub -r -t safe/door -m closed")
	ask, right := at(b.port), at(b.port, "--login-file", loginFile(t, "watch:two:words\n"))
	checks(t, "check_mqtt", []row{
		{"without a login it is up", ask(), 0, "login"},
		{"but has no messages", ask("--topic", "home/door"), 3, "without a login"},
		{"a login", right(), 0, "accepts the login"},
		{"a topic that it may read", right("--topic", "home/door", "-e", "closed"), 0, "closed"},
		{"a wrong password", ask("--login-file", loginFile(t, "watch:guess\n")), 3, "refuses the login of this node"},
		{"an unknown user", ask("--login-file", loginFile(t, "nobody:guess\n")), 3, "refuses the login of this node"},
		// With an acl_file, Mosquitto grants every subscription and then sends nothing.
		{"a topic that it may not read", right("--topic", "safe/door", brief), 2, "safe/door"},
	})
}

// Mosquitto's plugin for dynamic security refuses a subscription openly.
func TestMosquittoRefusesSubscription(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.write("security.json", `{"defaultACLAccess": {"subscribe": false}, "groups": [{"groupname": "guests"}], "anonymousGroup": "guests"}`)
	b.run("allow_anonymous true\nplugin ./security.so\nplugin_opt_config_file security.json",
		"ln -s /usr/lib/*/mosquitto_dynamic_security.so security.so", "")
	checks(t, "check_mqtt", []row{
		{"it takes the client", at(b.port)(), 0, ""},
		{"but no subscription", at(b.port)("--topic", "home/door"), 3, "home/door"},
	})
}

func TestMosquittoTLS(t *testing.T) {
	t.Parallel()
	certificates(t, "check_mqtt", func(authority *ca, valid time.Duration, name string) string {
		b := newBroker(t)
		cert, key := authority.issue(b.daemon, valid, name)
		b.run(fmt.Sprintf("allow_anonymous true\ncertfile %s\nkeyfile %s", cert, key), "", "")
		return b.port
	})
	b, authority := newBroker(t), newCA(t)
	cert, key := authority.issue(b.daemon, 48*time.Hour, "127.0.0.1")
	authority.write(b.path("ca.pem"), "CERTIFICATE", authority.cert.Raw)
	b.own(b.path("ca.pem"))
	b.run(fmt.Sprintf("allow_anonymous true\ncertfile %s\nkeyfile %s\ncafile ca.pem\nrequire_certificate true", cert, key), "", "")
	clientCertificates(t, "check_mqtt", authority, b.port)
}

func TestMosquittoBehindWebSocket(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	web := b.port
	b.port = b.daemon.port()
	b.run("allow_anonymous true\nlistener "+web+" 127.0.0.1\nprotocol websockets\nsocket_domain ipv4", "", "")
	b.listens(web)
	checks(t, "check_websocket", []row{{"as the manual advises", at(web)("--subprotocol", "mqtt"), 0, "websocket is open"}})
	checks(t, "check_mqtt", []row{{"not over TCP", at(web)(brief), 2, ""}})
}

func TestMQTTToOtherServers(t *testing.T) {
	t.Parallel()
	_, web := newWeb(t, http.NotFoundHandler(), nil)
	_, rpc := newGRPC(t, health.NewServer())
	checks(t, "check_mqtt", []row{{"a web server", at(web)(brief), 2, ""}})
	fails(t, "check_mqtt", []failure{{"a gRPC server", at(rpc)(), "answer wrong", "MQTT"}})
}
