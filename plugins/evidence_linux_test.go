package plugins

import (
	"io"
	"net"
	"testing"
	"time"
)

// A node that is too busy to read an answer doesn't make the host slow.
func TestBusyNodeIsNotTheHost(t *testing.T) {
	t.Parallel()
	const busy, slack = 300 * time.Millisecond, 150 * time.Millisecond
	answered := make(chan time.Time, 1)
	port := serve(t, func(c net.Conn) {
		readOnce(c)
		_, _ = io.WriteString(c, "pong")
		answered <- time.Now()
		silent(c)
	})
	plain, err := net.Dial("tcp", "127.0.0.1:"+port)
	if err != nil {
		t.Fatal(err)
	}
	defer plain.Close()
	k := course{last: &leg{phase: phaseAnswer}, took: times{phaseConnect: time.Hour}}
	conn, began := k.watch(plain, time.Hour), time.Now()
	_, _ = io.WriteString(conn, "ping")
	hosts := receive(t, answered).Sub(began)
	<-time.After(busy)
	late := time.Now()
	readOnce(conn)
	if took, _ := k.now(); took[phaseAnswer] > hosts+slack+time.Since(late) || took[phaseConnect] >= time.Hour {
		t.Errorf("%v, but the host answered in %v", took, hosts)
	}
}
