package embed

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/natstext"
	"github.com/dmonitor/dmonitor/internal/key"
)

// quiet is for how long a line of the server is not repeated. While a member is away, the server logs that every second.
const quiet = 30 * time.Second

// serverLog writes the server's lines to our log. It also reads from them what the server reports nowhere else: that it can't
// continue, that another member has its name, that it was removed from the cluster, and that a store has failed.
type serverLog struct {
	log    zerolog.Logger
	failed func(error)
	taken  func(line string) // another member has this name

	removed    func()            // the others have removed this member; may be nil
	writeError func(line string) // a store has failed for good; may be nil

	strangers *throttle
	attempts  *attempts

	mu   sync.Mutex
	last map[string]time.Time // when a line was last written; lines that differ only in numbers are the same
}

// mostLines is how many different lines are distinguished: a stranger can make the server log anything.
const mostLines = 1000

func newServerLog(log zerolog.Logger, failed func(error), taken func(string)) *serverLog {
	return &serverLog{log: log, failed: failed, taken: taken, strangers: newThrottle(sayAgain), attempts: newAttempts(), last: map[string]time.Time{}}
}

// stranger logs that a host connected to the members' port without our cluster key, or with a key while we have none.
func (l *serverLog) stranger(addr, why string) {
	if l.strangers.due(hostOf(addr), time.Now()) {
		l.log.Error().Msgf("no connection to the node at %s, which doesn't have our cluster key (or has none): %s. "+
			"All nodes need the same cluster.key (DMONITOR_KEY_FILE): copy it from a node that works, mode 0600", addr, why)
	}
}

// client logs why a client was refused before it presented a name.
func (l *serverLog) client(addr, why string) {
	if l.strangers.due("client "+hostOf(addr), time.Now()) {
		l.log.Warn().Msgf("no connection with the client at %s: %s", addr, why)
	}
}

// The server's lines about a failed handshake, about a member that starts a handshake while we have no key, and about its own removal.
var (
	memberHandshake = regexp.MustCompile("^" + natstext.FromMember.Pattern() + " - " + natstext.MemberHandshake.Pattern() + "(.*)$")
	clientHandshake = regexp.MustCompile("^" + natstext.FromClient.Pattern() + " - " + natstext.ClientHandshake.Pattern() + "(.*)$")
	uninvited       = regexp.MustCompile("^" + natstext.FromMember.Pattern() + " - " + natstext.NotAuthorized.Pattern() + "$")
	removal         = regexp.MustCompile(natstext.Removed.Pattern() + "$")
)

// explainHandshake replaces the server's line about a failed handshake with one of ours, and reports whether the line was about that. A
// host that only checks whether the port is open is not worth a line.
func (l *serverLog) explainHandshake(line string) bool {
	if m := uninvited.FindStringSubmatch(line); m != nil {
		if l.attempts.keepsRetrying(hostOf(m[1]), time.Now()) {
			l.stranger(m[1], errNoKeyHere.Error())
		}
		return true
	}
	m := memberHandshake.FindStringSubmatch(line)
	member := m != nil
	if !member {
		m = clientHandshake.FindStringSubmatch(line)
	}
	if m == nil {
		return false
	}
	addr, what := m[1], m[len(m)-1] // The reason is in the words of crypto/tls.
	switch {
	case !member && strings.Contains(what, "remote error: tls:"):
		l.client(addr, "it doesn't trust this node's certificate; credentials that were made with this cluster key do")
	case !member && strings.Contains(what, "first record does not look like a TLS handshake"):
		l.client(addr, "it speaks without TLS, and this node has a cluster key")
	case !member:
		l.log.Debug().Msg("bus: " + line)
	case strings.Contains(what, key.ErrOtherKey.Error()):
		l.stranger(addr, errOtherKey.Error())
	case strings.Contains(what, "first record does not look like a TLS handshake"), strings.Contains(what, "didn't provide a certificate"):
		l.stranger(addr, errNoKeyThere.Error())
	case strings.Contains(what, "remote error: tls:"):
		l.stranger(addr, errNotTaken.Error())
	default:
		l.log.Debug().Msg("bus: " + line)
	}
	return true
}

// Noticef writes at debug level, because the server's notices don't interest admins.
func (l *serverLog) Noticef(format string, v ...any) { l.log.Debug().Msgf("bus: "+format, v...) }

// Debugf and Tracef write at trace level.
func (l *serverLog) Debugf(format string, v ...any) { l.log.Trace().Msgf("bus: "+format, v...) }
func (l *serverLog) Tracef(format string, v ...any) { l.log.Trace().Msgf("bus: "+format, v...) }

// Warnf writes the server's warnings.
func (l *serverLog) Warnf(format string, v ...any) { l.write(zerolog.WarnLevel, format, v) }

// Errorf writes the server's errors.
func (l *serverLog) Errorf(format string, v ...any) {
	if line := fmt.Sprintf(format, v...); natstext.DuplicateName.In(line) {
		l.taken(line)
		return
	} else if l.explainHandshake(line) {
		return
	} else if removal.MatchString(line) {
		l.log.Error().Msg("this node was taken out of the bus: the other nodes don't list it any more")
		if l.removed != nil {
			l.removed()
		}
		return
	}
	l.write(zerolog.ErrorLevel, format, v)
}

// Fatalf does not exit. The code that started the server decides whether the process ends.
func (l *serverLog) Fatalf(format string, v ...any) {
	line := fmt.Sprintf(format, v...)
	l.log.Error().Msg("bus: " + line)
	l.failed(errors.New(line))
}

// expected matches lines that the server logs as warnings or errors in the ordinary life of a cluster: while members start,
// leave and come back. Bus.Ready logs more clearly for whom it waits, and bus.watchMembers who is away. Streams that were
// carried back from a cluster are opened a moment later, with one copy.
var expected = regexp.MustCompile("^(" + strings.Join([]string{
	"Error trying to connect to route",
	"Waiting for routing to be established",
	"JetStream has not established contact",
	"JetStream meta layer is not running$",                          // the server checks its own health, also while it stops
	`Metalayer blocking snapshot (starting|took [01]\.)`,            // of the list of streams
	"Catchup for stream .* resetting first sequence",                // this member drops what the others have dropped meanwhile
	"Catchup for stream .* stalled$",                                // and is tried again
	"JetStream cluster (stream|consumer) .* has NO quorum, stalled", // the arbiter reports a missing majority
	// After a kill, the index of a log is older than the log. The server rebuilds it.
	`Filestore \[\S+\] (Stream state outdated, last block has additional entries, will rebuild|` +
		`Recovering stream state from index errored: prior state file)$`,
	"Failed to install snapshot for .*: store is closed",
	".* subscrib.*: system account not setup$", // A log elects this member while it stops.
	// On a busy machine. If a copy of a log stays behind, dmonitor reports that after a minute.
	"(Falling behind in health check, |Health check OK, no longer falling behind$|JetStream .*is not current)",
	`(Internal subscription on "\S+" took too long|.* Readloop processing time): \d(\.\d+)?s$`, // below 10 s
	"Plaintext passwords detected", // userAnybody has none
	"TLS certificate chain and hostname of solicited routes will not be verified",       // package key verifies the chain
	`\S+ - cid:\d+ - .*authentication error`,                                            // gate has logged who, and why
	`\s*Error recreating stream ".*": replicas > 1 not supported in non-clustered mode`, // carried back; see carryBack
	`\S+ - rid:\d+ - (Error flushing|Route Error 'Stale Connection')`,
}, "|") + ")")

// prefix matches what parts of the server put before their lines.
var prefix = regexp.MustCompile(`^RAFT \[.*?\] `)

// digits differ between repetitions of a line: attempts, ports, numbers of connections.
var digits = regexp.MustCompile(`\d+`)

// write checks the finished line, because most formats of the server are "%s".
func (l *serverLog) write(level zerolog.Level, format string, v []any) {
	line := fmt.Sprintf(format, v...)
	if l.writeError != nil && writeError.MatchString(line) {
		l.writeError(line)
	}
	if expected.MatchString(prefix.ReplaceAllString(line, "")) || l.isRepeat(digits.ReplaceAllString(line, "#")) {
		level = zerolog.DebugLevel
	}
	l.log.WithLevel(level).Msg("bus: " + line)
}

// isRepeat reports whether the same line was written a short while ago. If not, it records the line.
func (l *serverLog) isRepeat(what string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	maps.DeleteFunc(l.last, func(_ string, at time.Time) bool { return now.Sub(at) >= quiet })
	if _, ok := l.last[what]; ok || len(l.last) >= mostLines {
		return true
	}
	l.last[what] = now
	return false
}
