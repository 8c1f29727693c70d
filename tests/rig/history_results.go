package rig

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// FillResults gives a running cluster as many recent results as it keeps; with 200 checks, that takes a real one a quarter of an hour.
// They are in memory, so GiveHistory can't store them. Call it while the nodes are near.
func FillResults(t testing.TB, n *Node) {
	t.Helper()
	nc, err := nats.Connect(n.Addr+":4222", Login(t)...)
	must(t, err)
	defer nc.Close()
	Until(t, "the stream of results is full", func() bool {
		for i := range 100 {
			r := events.Result{
				ID: "earlier", Node: n.Name, Site: n.Name, Host: fmt.Sprintf("removed-%d.example.com", i%10), Test: "http",
				Status: events.OK, Output: "OK", Detail: strings.Repeat("x", 500), Started: time.Now(),
			}
			data, err := events.Encode(&r)
			must(t, err)
			must(t, nc.Publish(r.Subject(), data))
		}
		info, err := Results(t, n)
		return err == nil && float64(info.State.Bytes) > 0.95*float64(info.Config.MaxBytes)
	})
}

// Results asks a node about the stream of results.
func Results(t testing.TB, n *Node) (*jetstream.StreamInfo, error) {
	t.Helper()
	nc, err := nats.Connect(n.Addr+":4222", Login(t)...)
	if err != nil {
		return nil, err
	}
	defer nc.Close()
	js, err := jetstream.New(nc)
	must(t, err)
	s, err := js.Stream(t.Context(), events.StreamResults)
	if err != nil {
		return nil, err
	}
	return s.CachedInfo(), nil
}
