package bus_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun"
)

// The system account may remove members, so nobody from outside may use it.
func systemAccount(t *testing.T, c *bustest.Cluster) {
	trust := []nats.Option{nats.Timeout(testrun.Patience())}
	if c.Options(0).Key != nil {
		trust = append(trust, nats.Secure(c.Options(0).Key().DialTLS()))
	}
	for _, login := range [][]nats.Option{
		{nats.UserInfo("system", "")}, {nats.UserInfo("sys", "pass")}, {nats.UserInfo("anybody", "")}, {nats.UserInfo("$SYS", "$SYS")}, nil,
	} {
		nc, err := nats.Connect(c.Bus(0).ClientURL(), append(trust, login...)...)
		if err != nil {
			if !strings.Contains(strings.ToLower(err.Error()), "authorization") {
				t.Errorf("refused with %v", err)
			}
			continue
		}
		if msg, err := nc.RequestWithContext(shortly(t), "$JS.API.SERVER.REMOVE", []byte(`{"peer":"n2"}`)); err == nil {
			t.Errorf("a client was answered: %s", msg.Data)
		}
		if msg, err := nc.RequestWithContext(shortly(t), "$SYS.REQ.SERVER.PING", nil); err == nil {
			t.Errorf("a client was answered: %s", msg.Data)
		}
		nc.Close()
	}
}

// The configuration of a node is deleted when the node is gone for good.
func dropped(t *testing.T, c *bustest.Cluster) {
	must(t, c.Bus(0).PutContribution(within(t), contribution("gone", "gone.example.com")))
	got, err := c.Bus(1).DropContribution(within(t), "gone")
	if err != nil || got.Node != "gone" || len(got.Checks) != 1 {
		t.Errorf("dropped %+v, %v", got, err)
	}
	catalog, err := c.Bus(2).Catalog(within(t))
	must(t, err)
	if _, ok := catalog.Checks[check("gone.example.com")]; ok {
		t.Error("its checks still count")
	}
	for _, node := range []string{"gone", "never-seen"} {
		if _, err := c.Bus(0).DropContribution(within(t), node); !isNotFound(err) {
			t.Errorf("%s: %v, want ErrNotFound", node, err)
		}
	}
}

func isNotFound(err error) bool { return errors.Is(err, bus.ErrNotFound) }

// shortly returns a context for requests that get no answer.
func shortly(t *testing.T) context.Context {
	t.Helper()
	ctx, stop := context.WithTimeout(t.Context(), 500*time.Millisecond)
	t.Cleanup(stop)
	return ctx
}
