package rig

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/statuspage/subscription"
)

// Sender returns the node that sends the page's mails now, and the other nodes.
func (s *Shop) Sender() (sender *Node, others []*Node) {
	s.t.Helper()
	keyText, err := os.ReadFile(filepath.Join(s.Nodes[0].Etc(), KeyFile))
	if err != nil {
		s.t.Fatal(err)
	}
	file, _ := Mint(s.t, string(keyText), events.CredentialOperator, "ann")
	b, err := bus.Open(s.t.Context(), bus.Options{
		URL: "nats://" + s.Nodes[0].Addr + ":4222", Creds: file, Kind: events.CredentialOperator, Node: "ann", Log: zerolog.Nop(),
	})
	if err != nil {
		s.t.Fatal(err)
	}
	defer b.Close(context.Background())
	var holder string
	Until(s.t, "a node holds the page's lease", func() bool {
		holder, _ = b.LeaseHolder(s.t.Context(), subscription.Lease("shop"))
		return holder != ""
	})
	for i, n := range s.Nodes {
		if holder == fmt.Sprint("node-", i+1) {
			sender = n
		} else {
			others = append(others, n)
		}
	}
	return sender, others
}
