package outbox

import "github.com/dmonitor/dmonitor/internal/rules/problem"

// busError is why a call to the bus has failed. It is zero if the call is done.
type busError struct {
	text     string
	noLeader bool
}

func (r Result) busError() busError { return busError{r.Error, r.NoLeader} }

// cause returns the error as the cause of a problem.
func (e busError) cause() string {
	if e.noLeader {
		return problem.Facts(problem.NoLeader, e.text)
	}
	return e.text
}
