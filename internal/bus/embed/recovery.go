package embed

import (
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/dmonitor/dmonitor/internal/base/natstext"
)

// recoveryWait limits how long a stop waits for the end of the start. That takes under a second, unless the disk is slow.
const recoveryWait = 10 * time.Second

// awaitRecovery is called before the stores are closed. As soon as a member that starts has reached another one, it sets up its
// streams and consumers, and then saves the list of them. If it is stopped in between, it skips the rest and saves the list anyway. From
// then on it has no part in those, and nothing shows that until another member fails.
//
// The server does the same for streams that were created while the member was away. It doesn't report that step, so nothing waits for it.
func (s *Server) awaitRecovery() {
	for end := time.Now().Add(recoveryWait); len(s.Here()) > 0 && s.recovering() && time.Now().Before(end); {
		<-time.After(startTry)
	}
}

// awaitAnswers is called before a server ends. A worker for JetStream's API that first runs during the end panics if a request still
// waits. On a busy machine, that happens to a server that has only just started. So such a server first answers what it was asked.
//
// Reopen starts workers, too, but nothing can wait for them: from then on, the server's count of waiting requests is wrong.
func awaitAnswers(ns *server.Server, started time.Time) {
	for time.Since(started) < recoveryWait && hasRequests(ns) {
		<-time.After(startTry)
	}
}

func hasRequests(ns *server.Server) bool {
	z, err := ns.Jsz(nil)
	return err == nil && z.API.Inflight > 0
}

// recovering reports whether the server has not yet set up what it had before its start. Only this text says so.
func (s *Server) recovering() bool {
	return natstext.StillRecovering.In(s.ns.Healthz(&server.HealthzOptions{JSMetaOnly: true}).Error)
}
