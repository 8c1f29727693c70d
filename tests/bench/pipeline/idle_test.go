package pipeline

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/testkit"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// few is how many checks an idle node has, each once a minute.
const few = 30

// idle is what hardly works: a node alone, a cluster of three, and a cluster of three NATS servers with the same streams.
type idle struct {
	alone, cluster []*rig.Node
	bare           []int
	stopBare       []func()
}

// share is processor time per time: 0.01 is a hundredth of a core.
type share struct{ alone, member, bare float64 }

// measureIdle starts them, waits until they are calm, measures for so long, and stops them: dozens of times a second, each of them
// wakes up, which would disturb all that is measured afterwards.
func measureIdle(b *testing.B, web kind, window time.Duration) share {
	b.Helper()
	i := startIdle(b, web)
	time.Sleep(2 * settle)
	s := i.measure(b, window)
	cluster{append(i.alone, i.cluster...)}.stop()
	for _, stop := range i.stopBare {
		stop()
	}
	return s
}

func startIdle(b *testing.B, web kind) idle {
	b.Helper()
	files := map[string]string{}
	for i := range few {
		args := "[" + strings.Join(web.ours[1:], ", ") + "]"
		files[fmt.Sprintf("hosts.d/host-%02d.example.com/%s", i, web.name)] = fmt.Sprintf("interval: 1m\nargs: %s\n", args)
	}
	i := idle{alone: rig.NewNodes(b, 1, files, "DMONITOR_AGREE=1"), cluster: rig.NewNodes(b, nodes, files)}
	for _, n := range append(i.alone, i.cluster...) {
		n.Start()
	}
	rig.WaitClients(b, i.cluster)
	var servers string
	i.bare, i.stopBare, servers = startBare(b)
	copyStreams(b, i.cluster[0], servers)
	return i
}

// measure returns the processor time that each takes, per node.
func (i idle) measure(b *testing.B, window time.Duration) share {
	b.Helper()
	all := func(ns []*rig.Node) (sum time.Duration) {
		for _, n := range ns {
			sum += n.CPU(b)
		}
		return sum / time.Duration(len(ns))
	}
	start, alone, member, bare := time.Now(), all(i.alone), all(i.cluster), rig.CPU(b, i.bare...)
	time.Sleep(window)
	took := time.Since(start)
	return share{
		float64(all(i.alone)-alone) / float64(took), float64(all(i.cluster)-member) / float64(took),
		float64(rig.CPU(b, i.bare...)-bare) / float64(took) / nodes,
	}
}

// bareConfig is a member of a cluster as NATS' documentation has it.
const bareConfig = `
server_name: %s
listen: %q
jetstream: { store_dir: %q }
cluster: { name: bare, listen: %q, routes: [%s] }
`

// startBare starts three NATS servers of the version that dmonitor embeds.
func startBare(b *testing.B) (pids []int, stops []func(), url string) {
	b.Helper()
	server := build(b, "github.com/nats-io/nats-server/v2")
	ports := freeAddresses(b, 2*nodes)
	clients, members := ports[:nodes], ports[nodes:]
	routes := `"nats://` + strings.Join(members, `", "nats://`) + `"`
	for i := range nodes {
		dir := b.TempDir()
		config := filepath.Join(dir, "nats.conf")
		rig.Write(b, config, fmt.Sprintf(bareConfig, fmt.Sprintf("bare-%d", i), clients[i], dir, members[i], routes))
		pid, stop := run(b, server, "-c", config, "-l", filepath.Join(dir, "log"))
		pids, stops = append(pids, pid), append(stops, stop)
	}
	return pids, stops, "nats://" + strings.Join(clients, ",nats://")
}

func freeAddresses(b *testing.B, n int) (all []string) {
	b.Helper()
	for range n {
		all = append(all, testkit.FreeAddr(b))
	}
	return all
}

// copyStreams makes the streams of a node's cluster on other servers, too, with the same settings.
func copyStreams(b *testing.B, from *rig.Node, to string) {
	b.Helper()
	source, target := open(b, "nats://"+from.Addr+":4222", rig.Login(b)...), open(b, to)
	var configs []jetstream.StreamConfig
	rig.Until(b, "the cluster has its streams", func() bool {
		before := len(configs)
		configs = nil
		list := source.ListStreams(b.Context())
		for s := range list.Info() {
			configs = append(configs, s.Config)
		}
		time.Sleep(time.Second)
		return list.Err() == nil && before > 0 && len(configs) == before
	})
	for _, c := range configs {
		rig.Until(b, "stream "+c.Name, func() bool {
			_, err := target.CreateOrUpdateStream(b.Context(), c)
			return err == nil
		})
	}
}

func open(b *testing.B, url string, options ...nats.Option) jetstream.JetStream {
	b.Helper()
	var js jetstream.JetStream
	rig.Until(b, url+" answers", func() bool {
		conn, err := nats.Connect(url, options...)
		if err != nil {
			return false
		}
		b.Cleanup(conn.Close)
		js, err = jetstream.New(conn)
		return err == nil
	})
	return js
}
