package idle

import (
	"crypto/ed25519"
	"crypto/x509"
	"fmt"
	"math/big"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/testrun/testcert"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/tests/bench/floor"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// bareConfig is a member of a cluster with TLS, as NATS' documentation has it.
const bareConfig = `
server_name: bare-%d
listen: %q
jetstream: { store_dir: %q }
cluster: {
  name: bare, listen: %q, routes: [%s]
  tls: { cert_file: %[6]q, key_file: %[6]q, ca_file: %[6]q }
  %s
}
`

// startBare starts NATS servers of the version that dmonitor embeds. Each uses one processor, as a calm node does.
func (s setup) startBare(b *testing.B) running {
	b.Helper()
	server, cert := floor.Build(b, "github.com/nats-io/nats-server/v2"), certificate(b)
	var clients, members []string
	for range s.nodes {
		clients, members = append(clients, testkit.FreeAddr(b)), append(members, testkit.FreeAddr(b))
	}
	routes, pings := `"nats://`+strings.Join(members, `", "nats://`)+`"`, ""
	if s.streams {
		pings = `ping_interval: "1s"`
	}
	r := running{name: s.name}
	var stops []func()
	for i := range s.nodes {
		dir := b.TempDir()
		config := filepath.Join(dir, "nats.conf")
		rig.Write(b, config, fmt.Sprintf(bareConfig, i, clients[i], dir, members[i], routes, cert, pings))
		pid, stop := floor.Start(b, "env", "GOMAXPROCS=1", server, "-c", config, "-l", filepath.Join(dir, "log"))
		r.pids, stops = append(r.pids, pid), append(stops, stop)
		routePorts[port(members[i])] = true
	}
	r.stop = func() {
		for _, stop := range stops {
			stop()
		}
	}
	r.ready = func() {
		js := open(b, "nats://"+clients[0])
		defer js.Conn().Close()
		rig.Until(b, s.name+" has a leader", func() bool { _, err := js.AccountInfo(b.Context()); return err == nil })
		if s.streams {
			copyStreams(b, js)
		}
	}
	return r
}

// certificate writes a file with a key, and a certificate that is its own authority.
func certificate(b *testing.B) string {
	b.Helper()
	_, private, _ := ed25519.GenerateKey(nil) // It never fails. Our nodes have this kind of key.
	own := &x509.Certificate{
		SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(24 * time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		IsCA: true, BasicConstraintsValid: true,
	}
	cert := testcert.WithKey(own, private, nil)
	path := filepath.Join(b.TempDir(), "bare.pem")
	rig.Write(b, path, string(cert.PEM())+string(cert.KeyPEM()))
	return path
}

// copyStreams starts a cluster of nodes, and makes its streams and durable consumers on other servers, with the same settings.
func copyStreams(b *testing.B, target jetstream.JetStream) {
	b.Helper()
	model, nodes := setup{name: "the model", nodes: 3, checks: 100}.startNodes(b, program(b))
	model.ready()
	var all []stream
	rig.Until(b, "the cluster has its streams and consumers", func() bool {
		before := len(groupNames(all))
		time.Sleep(3 * time.Second)
		all = streams(b, nodes[0])
		return before > 0 && len(groupNames(all)) == before
	})
	model.stop()
	for _, s := range all {
		rig.Until(b, "stream "+s.Config.Name, func() bool {
			_, err := target.CreateOrUpdateStream(b.Context(), s.Config)
			for _, c := range s.consumers {
				if err == nil && c.Config.Durable != "" {
					_, err = target.CreateOrUpdateConsumer(b.Context(), c.Stream, c.Config)
				}
			}
			return err == nil
		})
	}
}

type stream struct {
	*jetstream.StreamInfo
	consumers []*jetstream.ConsumerInfo
}

// streams returns the streams of a node's cluster that answer.
func streams(b *testing.B, n *rig.Node) (all []stream) {
	b.Helper()
	js := open(b, "nats://"+n.Addr+":4222", rig.Login(b)...)
	defer js.Conn().Close()
	for info := range js.ListStreams(b.Context()).Info() {
		s := stream{StreamInfo: info}
		if found, err := js.Stream(b.Context(), info.Config.Name); err == nil {
			for c := range found.ListConsumers(b.Context()).Info() {
				s.consumers = append(s.consumers, c)
			}
		}
		all = append(all, s)
	}
	return all
}

// groupNames returns the stream or consumer of each Raft group.
func groupNames(all []stream) map[string]string {
	names := map[string]string{}
	add := func(c *jetstream.ClusterInfo, name string) {
		if c != nil && c.RaftGroup != "" {
			names[c.RaftGroup] = name
		}
	}
	for _, s := range all {
		add(s.Cluster, s.Config.Name)
		for _, c := range s.consumers {
			add(c.Cluster, c.Stream+"/"+c.Name)
		}
	}
	return names
}

func open(b *testing.B, url string, options ...nats.Option) jetstream.JetStream {
	b.Helper()
	var js jetstream.JetStream
	rig.Until(b, url+" answers", func() bool {
		conn, err := nats.Connect(url, options...)
		if err != nil {
			return false
		}
		js, err = jetstream.New(conn)
		return err == nil
	})
	return js
}
