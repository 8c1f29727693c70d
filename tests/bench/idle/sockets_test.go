package idle

import (
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// headers is the bytes of IPv4 and TCP in each packet, with TCP's timestamps.
const headers = 52

// routePorts are the ports on which members listen for each other.
var routePorts = map[string]bool{"2929": true}

// traffic is a number of bytes in a number of packets or messages.
type traffic struct{ bytes, count int64 }

func (t traffic) plus(o traffic) traffic { return traffic{t.bytes + o.bytes, t.count + o.count} }

func port(address string) string { return address[strings.LastIndexByte(address, ':')+1:] }

var socketCounter = regexp.MustCompile(`\b(pid=|bytes_sent:|segs_out:)(\d+)`)

// sentByProcess returns what each process has sent on its open connections to other members, with the headers. A connection that
// begins and ends within the window is missing; split counts those.
func sentByProcess(b *testing.B) map[int]traffic {
	b.Helper()
	out, err := exec.Command("ss", "--tcp", "--info", "--numeric", "--processes", "--no-header", "--oneline", "state", "established").Output()
	if err != nil {
		b.Fatalf("ss: %v", err)
	}
	sent := map[int]traffic{}
	for line := range strings.Lines(string(out)) {
		if f := strings.Fields(line); len(f) < 4 || !routePorts[port(f[2])] && !routePorts[port(f[3])] {
			continue
		}
		n := map[string]int64{}
		for _, m := range socketCounter.FindAllStringSubmatch(line, -1) {
			n[m[1]], _ = strconv.ParseInt(m[2], 10, 64)
		}
		pid, packets := int(n["pid="]), n["segs_out:"]
		sent[pid] = sent[pid].plus(traffic{n["bytes_sent:"] + headers*packets, packets})
	}
	return sent
}
