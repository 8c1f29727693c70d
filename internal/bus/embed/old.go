package embed

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

// Old is the store of a cluster member from the time when it was alone, opened by a separate server that listens nowhere. It is
// only read, so that its content can be carried over into the cluster.
type Old struct {
	dir     string
	ns      *server.Server
	started time.Time
}

// openOld opens the store in dir. The caller has locked the data folder.
func (o Options) openOld(ctx context.Context, dir string) (*Old, error) {
	ns, err := server.NewServer(&server.Options{
		ServerName: o.Name, DontListen: true, NoSigs: true, DisableJetStreamBanner: true, MaxPayload: int32(o.MaxPayload),
		JetStream: true, StoreDir: dir, SyncAlways: true, JetStreamMaxStore: maxStore,
		JetStreamMaxMemory: maxStore, // A trial restore uses little memory, but the server wants room for the whole stream.
	})
	if err != nil {
		return nil, fmt.Errorf("open the history in %s: %w", dir, err)
	}
	old := &Old{dir: dir, ns: ns}
	failed := make(chan error, 1)
	ns.SetLoggerV2(newServerLog(o.Log, func(err error) {
		select {
		case failed <- err:
		default:
		}
	}, nil), false, false, false)
	ns.Start()
	old.started = time.Now()
	ctx, stop := context.WithTimeout(ctx, startWait)
	defer stop()
	for !ns.ReadyForConnections(startTry) {
		if ctx.Err() != nil {
			old.Close()
			return nil, fmt.Errorf("open the history in %s: not ready after %v", dir, startWait)
		}
	}
	select {
	case err := <-failed:
		old.Close()
		return nil, fmt.Errorf("open the history in %s: %w", dir, err)
	default:
		return old, nil
	}
}

// InProcessConn connects to the store's server. The NATS client calls it.
func (s *Old) InProcessConn() (net.Conn, error) { return s.ns.InProcessConn() }

// Dir returns the folder of the history.
func (s *Old) Dir() string { return s.dir }

// Close closes the store and leaves it where it is.
func (s *Old) Close() {
	awaitAnswers(s.ns, s.started)
	s.ns.Shutdown()
	s.ns.WaitForShutdown()
}

// Carried closes the store and sets it aside, because the cluster has its content. It returns the new name of the folder.
func (s *Old) Carried() (string, error) {
	s.Close()
	return setAside(s.dir, wordCarried)
}

// Old returns the history that this node stored while it was alone. It returns nil if there is none, and from the second call
// on. The caller closes it.
func (s *Server) Old() *Old { return s.old.Swap(nil) }

func (s *Server) closeOld() {
	if old := s.Old(); old != nil {
		old.Close()
	}
}

// errNotClustered is for what only members of a cluster can do.
var errNotClustered = errors.New("this node is alone")
