// Package problem has the one table of the problems that dmonitor's processes report about themselves.
//
// A problem's facts are its code, its subject and its cause. Whatever groups problems or decides by them reads those, so a text or a remedy
// can be reworded freely. A code that the table lacks is from a newer node: such a problem is shown, with a line for each subject.
package problem

import (
	"cmp"
	"errors"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// New returns p with a code, and with the kind that the table has for it. The cause must have each fact in which two reports with this code
// can differ, apart from the subject: people read only one text for each cause. Like the text, it must have no secret.
func New(code Code, p events.Problem) events.Problem {
	p.Code = string(code)
	p.Kind = code.Row().Kind
	p.Cause = Gist(p.Cause, p.Subject)
	return p
}

// Reporter is the list of a process's problems. A problem that is reported again replaces the one with the same key.
type Reporter interface {
	Report(key string, p events.Problem)
	Resolve(key string)
}

// Row returns the row of a code; the zero Row if the table has none.
func (c Code) Row() Row { return table[c] }

// Same reports whether two reports are about one problem of one subject.
func Same(a, b events.Problem) bool {
	return a.Code == b.Code && a.Subject == b.Subject && a.Cause == b.Cause
}

// Group is equal for the problems that people read in one line.
type Group struct {
	code                   Code
	subject, cause, source string
}

// GroupOf returns the group of a problem.
func GroupOf(p events.Problem) Group {
	row := Code(p.Code).Row()
	g := Group{code: cmp.Or(row.GroupedWith, Code(p.Code)), cause: p.Cause}
	if row.GroupedWith == "" { // The other service knows no source.
		g.source = p.Source
	}
	if !row.Grouped {
		g.subject = p.Subject
	}
	return g
}

// ErrNoLeader is how the bus itself finds that it has lost its majority.
var ErrNoLeader = errors.New("the log of outages has no leader")

// ErrSlow marks the error of a question that the bus hasn't answered in time, although it has answered this process lately. That is no lost majority.
var ErrSlow = errors.New("the history is stored slowly, because a disk or a node is busy")

// UnlessSlow returns an error, or nil if it is ErrSlow.
func UnlessSlow(err error) error {
	if errors.Is(err, ErrSlow) {
		return nil
	}
	return err
}

// NoLeader is the first fact in the cause of a problem that comes from ErrNoLeader.
const NoLeader = "no-leader"

// FollowsLostMajority reports whether the bus has refused something in the way that it does without a majority.
func FollowsLostMajority(p events.Problem) bool {
	isLeaderless := strings.HasPrefix(p.Cause, NoLeader) || isUnavailable(p.Cause)
	return isLeaderless && Code(p.Code).Row().NeedsMajority
}

// IsInNoFolder reports whether a problem is in a file that no node has, but an old or an applied source.
func IsInNoFolder(p events.Problem) bool {
	return p.Source != ""
}

// IsSecretConflict reports whether the problem is that the copies of a file in secrets.d differ.
func IsSecretConflict(p events.Problem, file string) bool {
	return Code(p.Code) == SecretDiffers && p.Subject == file
}
