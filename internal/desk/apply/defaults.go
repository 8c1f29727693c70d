package apply

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Defaults are the values that a running node uses where files have none. A shell lacks the variables of the service, so the command asks
// the node for them.
type Defaults struct {
	Node     string        `json:"node"`
	Interval events.Millis `json:"interval_ms"`
	Timeout  events.Millis `json:"timeout_ms"`
	Agree    int           `json:"agree"`
	Remind   events.Millis `json:"remind_ms"` // 0: never
	Zone     string        `json:"zone"`

	AutoAgree bool `json:"auto_agree,omitempty"`
}

// String returns the values as people write them.
func (d Defaults) String() string {
	remind := confdir.Off
	if d.Remind > 0 {
		remind = confdir.Duration(d.Remind.Duration())
	}
	agree := strconv.Itoa(d.Agree)
	if d.AutoAgree {
		agree = setting.Auto
	}
	return fmt.Sprintf("interval %s, timeout %s, agree %s, remind %s, time zone %s",
		confdir.Duration(d.Interval.Duration()), confdir.Duration(d.Timeout.Duration()), agree, remind, d.Zone)
}

// Node is what the settings of a node add to a folder.
type Node struct {
	Name     string        `json:"name"`
	Interval time.Duration `json:"interval"`
	Timeout  time.Duration `json:"timeout"`
	Agree    int           `json:"agree"`
	Remind   time.Duration `json:"remind"` // negative: never
	Zone     string        `json:"zone"`
	Config   string        `json:"config"`  // with Plugins, where its programs are
	Plugins  []string      `json:"plugins"` // see Config

	AutoAgree bool `json:"auto_agree,omitempty"`
}

// NodeOf returns the settings of this process.
func NodeOf(e *proc.Env) Node {
	d := e.Defaults()
	n := Node{Name: e.Node, Interval: d.Interval, Timeout: d.Timeout, Agree: d.Agree, AutoAgree: d.AutoAgree, Remind: d.Remind, Zone: d.Zone}
	absolute := func(dir string) string {
		abs, _ := filepath.Abs(dir) // It fails only without a working directory.
		return cmp.Or(abs, dir)
	}
	n.Config = absolute(e.Config)
	for _, dir := range e.Plugins {
		n.Plugins = append(n.Plugins, absolute(dir))
	}
	return n
}

// ForFiles returns the values for what the files leave out.
func (n Node) ForFiles() confdir.Defaults {
	return confdir.Defaults{Interval: n.Interval, Timeout: n.Timeout, Agree: n.Agree, AutoAgree: n.AutoAgree, Remind: n.Remind, Zone: n.Zone}
}

func (n Node) shown() *Defaults {
	return &Defaults{n.Name, events.Millis(n.Interval), events.Millis(n.Timeout), n.Agree, events.Millis(max(n.Remind, 0)), cmp.Or(n.Zone, "UTC"), n.AutoAgree}
}

const (
	// subjectNode is where a command asks, and each node answers with its Node. Only whoever has the cluster key may use it.
	subjectNode = "_dmonitor.defaults"
	askFor      = time.Second
	askTimes    = 5
)

// Answer answers AskNode until the bus is closed.
func (n Node) Answer(b *bus.Bus) error {
	answer, err := json.Marshal(n)
	if err == nil {
		_, err = b.Handle(subjectNode, func(_ []byte, reply func([]byte) error) error {
			if reply == nil {
				return nil
			}
			return reply(answer)
		})
	}
	if err != nil {
		return fmt.Errorf("answer questions about this node's defaults: %w", err)
	}
	return nil
}

// AskNode returns the settings of the node that b is connected to. If that one only runs the bus, it returns those of the first other node by name.
func AskNode(ctx context.Context, b *bus.Bus) (first Node, err error) {
	for i := 0; i < askTimes && first.Name == "" && ctx.Err() == nil; i++ { // The node may be starting.
		asking, stop := context.WithTimeout(ctx, askFor)
		for data := range b.Ask(asking, subjectNode, nil) {
			var n Node
			if json.Unmarshal(data, &n) != nil || events.ValidateNode(n.Name) != nil {
				continue
			}
			if n.Name == b.Conn().ConnectedServerName() {
				stop()
				return n, nil
			}
			if first.Name == "" || n.Name < first.Name {
				first = n
			}
		}
		<-asking.Done()
		stop()
	}
	if first.Name == "" {
		return first, errors.New("no node says which defaults it has for checks")
	}
	return first, nil
}
