package rig

import (
	"net"
	"sync/atomic"
	"testing"
)

// The first connection ends without a word, as when a node only tries whether its port is free.
func TestWaitClientsWantsAGreeting(t *testing.T) {
	t.Parallel()
	nodes := NewNodes(t, 1, nil)
	l, err := net.Listen("tcp", nodes[0].Addr+":4222")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	var greeted atomic.Bool
	go func() {
		for first := true; ; first = false {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			if !first {
				greeted.Store(true)
				_, _ = conn.Write([]byte("INFO {}\r\n"))
			}
			conn.Close()
		}
	}()
	if WaitClients(t, nodes); !greeted.Load() {
		t.Error("it has not waited for the greeting")
	}
}
