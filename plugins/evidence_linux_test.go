package plugins

import (
	"io"
	"net"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/plugins/frames"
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
	k := course{last: &leg{ending: ending{phase: phaseAnswer}}, took: times{phaseConnect: time.Hour}}
	conn, began := k.watch(plain, time.Hour), time.Now()
	_, _ = io.WriteString(conn, "ping")
	hosts := (<-answered).Sub(began)
	<-time.After(busy)
	late := time.Now()
	readOnce(conn)
	if took, _ := k.now(); took[phaseAnswer] > hosts+slack+time.Since(late) || took[phaseConnect] >= time.Hour {
		t.Errorf("%v, but the host answered in %v", took, hosts)
	}
}

func TestEvidenceWithoutAnswers(t *testing.T) {
	t.Parallel()
	const root = "0 0"
	for want, in := range map[string]inside{
		"ok 127.0.0.1 icmp":                      {Groups: root, Args: []string{"ping", "127.0.0.1", "-p", "1", "-W", "60"}},
		"fail 127.0.0.1 icmp":                    {Groups: root, Args: []string{"ping", "127.0.0.1", "-p", "1", "-W", "60", "-c", "0,0%"}},
		"fail 198.51.100.1 icmp connect timeout": {Groups: root, Args: []string{"ping", "198.51.100.1", "-p", "1", "-W", "0.2"}},
		"fail 198.51.100.1 connect timeout":      {Args: []string{"tcp", "198.51.100.1", "-p", "22", "-t", "0.5"}},
		"unknown without evidence":               {Args: []string{"tcp", "192.0.2.1", "-p", "22"}},
	} {
		t.Run(want, func(t *testing.T) {
			t.Parallel()
			in.Env = map[string]string{frames.EvidenceVariable: "1"}
			exit, out := runElsewhere(t, in)
			if _, got := readEvidence(t, exit, out); got != want {
				t.Errorf("%s: %q", got, out)
			}
		})
	}
}
