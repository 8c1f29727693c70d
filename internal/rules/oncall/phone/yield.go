package phone

import "slices"

// The call of a test or a drill yields the line to an outage. The outage's need ends that call itself, so it doesn't matter whether the
// node that has placed the call still watches it, or is alive.

// withoutWaitingTests returns the log without the tests that aren't dialed yet. Their needs then find the line busy.
func (l Log) withoutWaitingTests() Log {
	return Log{slices.DeleteFunc(slices.Clone(l.Calls), func(c Call) bool { return c.Test && c.Dialed.IsZero() })}
}

// yieldsTo reports whether a need hangs up this call, which is under way. That takes Twilio's name for the call.
func (c *Call) yieldsTo(n Need) bool { return c.Test && !n.Test && c.SID != "" }

// HungUp returns the status of the call once Twilio has agreed to hang it up. Twilio's reply may still have the status from before.
func (c *Call) HungUp() Status {
	if c.Status.Answered() {
		return "completed"
	}
	return Canceled
}
