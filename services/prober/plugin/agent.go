package plugin

import (
	"regexp"
	"strings"
)

// agentPlugin matches the names of the plugins that ask an agent on the host, also as the import changes them.
var agentPlugin = regexp.MustCompile(`^(?:nagios-)?(?:nrpe|by[_-]ssh|snmp)\d*(?:-\d+)?$`)

// noAgent matches the start of their output if the agent refuses the connection, is unreachable, or is silent. What the agent itself reports
// begins otherwise, even if it is about a refused connection.
var noAgent = regexp.MustCompile(`(?s)^\s*(?:` + strings.Join([]string{
	`connect to (?:address|host) `,
	`CHECK_NRPE[A-Z ]*: Socket timeout`,
	`(?:Remote command execution|SSH connection) failed: (?:ssh: connect to host |Connection timed out|(?:kex|ssh)_exchange_identification)`,
	`External command error: .*(?:Timeout|unreachable|No route to host)`,
	`[A-Z]+ - Plugin timed out`,
}, "|") + `)`)

// withAgentsReason moves the reason of check_nrpe to standard output. It writes that to standard error if it can't connect.
func (s Seen) withAgentsReason() Seen {
	if len(s.Stdout) == 0 && s.lacksAgent(s.Stderr) {
		s.Stdout, s.Stderr = s.Stderr, nil
	}
	return s
}

// lacksAgent reports whether the output is that of an agent's plugin whose agent is dead. Most of them exit with "unknown" then, and nobody
// would be woken.
func (s Seen) lacksAgent(output []byte) bool {
	return s.Exit != 0 && agentPlugin.MatchString(s.Plugin) && noAgent.Match(output)
}
