package embed

import "github.com/nats-io/nats-server/v2/server"

// StepDown makes another member lead a log, or one of its readers unless that name is empty. It does nothing if this member isn't the leader.
//
// Unlike HandOver it touches no other log, so it also works on a disk that hangs. It doesn't return then, because a leader first writes whom
// it has chosen. But meanwhile it sends no heartbeats, and so the others elect a new one.
func (s *Server) StepDown(stream, consumer string) {
	if consumer == "" {
		_ = s.ns.JetStreamStepdownStream(server.DEFAULT_GLOBAL_ACCOUNT, stream) // It fails if this member is alone, or has no copy.
		return
	}
	_ = s.ns.JetStreamStepdownConsumer(server.DEFAULT_GLOBAL_ACCOUNT, stream, consumer)
}
