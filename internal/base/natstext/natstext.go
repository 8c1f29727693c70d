// Package natstext has the one table of the NATS server's phrases by which we decide. The server reports these things only in words, and a
// patch release may reword them. So a test looks for each phrase in the source of the version in go.mod.
//
// Other packages can't make a Phrase, and tests/arch refuses code that searches for words of its own.
package natstext

import (
	"regexp"
	"strings"
)

// A Phrase is a part of a string in the server's source, as it is written there. It may have the verbs %s, %q and %d.
type Phrase struct {
	files string // in the server's folder "server", separated by spaces; each has the text
	text  string
}

// The table.
var (
	// The start, and the members of a cluster.
	StillRecovering = Phrase{"monitor.go", "still recovering"}
	DuplicateName   = Phrase{"route.go", "duplicate name"}
	Removed         = Phrase{"jetstream_cluster.go", "our server was removed from the cluster"}

	// Connections. A line about one begins with the other end's address.
	FromMember      = Phrase{"client.go", "%s - rid:%d"}
	FromClient      = Phrase{"client.go", "%s - cid:%d"}
	MemberHandshake = Phrase{"client.go", "TLS %s handshake error: "}
	ClientHandshake = Phrase{"client.go", "TLS handshake error: "}
	NotAuthorized   = Phrase{"errors.go", "authentication error"}
	RoutePort       = Phrase{"errors.go", "route port"}

	// A store has failed for good.
	StoreWriteError  = Phrase{"filestore.go raft.go", "Critical write error: "}
	StreamWriteError = Phrase{"stream.go jetstream_cluster.go", "critical write error: "}
	NoResources      = Phrase{"jetstream.go", "out of resources, will be DISABLED"}
	NoResourcesOf    = Phrase{"jetstream.go", "out of %s resources, will be DISABLED"}
	WriteDenied      = Phrase{"jetstream.go stream.go", "permission denied while writing"}
	NotStored        = Phrase{"stream.go", "failed to store a msg on stream"}

	// A store can't be opened.
	NotRecreated     = Phrase{"jetstream.go", "Error recreating stream "}
	NotCreated       = Phrase{"jetstream_cluster.go", "Stream create failed "}
	CorruptSnapshot  = Phrase{"raft.go", "snapshot corrupt"}
	OfConsumer       = Phrase{"jetstream.go jetstream_cluster.go", "'%s > %s > %s': "}
	NoConsumerStore  = Phrase{"jetstream_errors_generated.go", "error creating store for consumer: "}
	NoConsumerFolder = Phrase{"filestore.go", "could not create consumer directory"}
	CorruptState     = Phrase{"filestore.go", "corrupt state file"}
	UnknownVersion   = Phrase{"filestore.go", "unsupported version"}

	// Refusals whose code also stands for other failures.
	NoMessage        = Phrase{"store.go", "no message found"}
	TooManyBytes     = Phrase{"store.go", "maximum bytes exceeded"}
	TooManyMessages  = Phrase{"store.go", "maximum messages exceeded"}
	TooManyOfSubject = Phrase{"store.go", "maximum messages per subject exceeded"}
)

var verbs = strings.NewReplacer("%s", `(\S+)`, "%q", `"(.*?)"`, "%d", `\d+`)

// Pattern returns a regular expression for the phrase, with a group for each %s and %q.
func (p Phrase) Pattern() string { return verbs.Replace(regexp.QuoteMeta(p.text)) }

// In reports whether a text has the phrase.
func (p Phrase) In(text string) bool { return regexp.MustCompile(p.Pattern()).MatchString(text) }

// Any returns a regular expression for any of the phrases.
func Any(phrases ...Phrase) string {
	var patterns []string
	for _, p := range phrases {
		patterns = append(patterns, p.Pattern())
	}
	return "(?:" + strings.Join(patterns, "|") + ")"
}
