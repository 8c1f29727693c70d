//go:build system

package plugins

import (
	"testing"

	"github.com/dmonitor/dmonitor/plugins/frames"
)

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
