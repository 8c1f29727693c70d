// Package door has the subjects on which a member gets the requests of the operators who are connected to it, to check their rights.
// The server puts the caller in front of each subject, so a client can't choose that part.
package door

import "strings"

// Caller is who has sent a request.
type Caller struct {
	Name     string
	Personal bool // her credentials were made for her file in people.d
}

const (
	personal = "personal"
	plain    = "plain"
)

func prefix(node string) string { return "_dmonitor.door." + node + "." }

// All returns the pattern of all requests that a node checks.
func All(node string) string { return prefix(node) + ">" }

// Subject returns the subject on which a node gets a caller's request.
func (c Caller) Subject(node, request string) string {
	form := plain
	if c.Personal {
		form = personal
	}
	return prefix(node) + form + "." + c.Name + "." + request
}

// Split is the reverse of Caller.Subject.
func Split(node, subject string) (c Caller, request string) {
	form, rest, _ := strings.Cut(strings.TrimPrefix(subject, prefix(node)), ".")
	name, request, _ := strings.Cut(rest, ".")
	return Caller{Name: name, Personal: form == personal}, request
}

// serverReplies begins the subjects that the server makes for the answers to another account. No client may ask for an answer there.
const serverReplies = "_R_."

func back(node string) string { return "_dmonitor.back." + node + "." }

// AllAnswers returns the pattern of the answers to the requests that a node has passed on.
func AllAnswers(node string) string { return back(node) + serverReplies + ">" }

// Via returns the subject on which a node gets the answers that belong on a request's reply subject; empty if it has none.
func Via(node, reply string) string {
	if reply == "" {
		return ""
	}
	return back(node) + reply
}

// ReplyOf is the reverse of Via.
func ReplyOf(node, subject string) string { return strings.TrimPrefix(subject, back(node)) }
