package embed

import (
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nkeys"

	"github.com/dmonitor/dmonitor/pkg/bus/internal/replica"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// userAnybody is the user of clients that connect without a name and without a password.
const userAnybody = "anybody"

// users sets up the accounts, with the gate as the only way into them. The key of the system account is made anew at each
// start, and never leaves the process.
//
// Clients are in the server's global account, with or without a cluster key, so that the streams stay where they are when a key
// is added. The server passes a client's JWT to the gate only if it trusts somebody to sign accounts. So it is made to trust a
// key whose seed is thrown away. But then it no longer gives JetStream to the global account by itself. So that account is
// described in the server's configuration language, the only place where this can be set before the start.
func (s *Server) users(conf *server.Options) error {
	key, err := nkeys.CreateUser()
	if err != nil {
		return fmt.Errorf("make a key for the system account: %w", err)
	}
	s.systemUser, err = key.PublicKey()
	if err != nil {
		return fmt.Errorf("make a key for the system account: %w", err)
	}
	s.systemKey = key
	nobody, err := nobodysKey()
	if err != nil {
		return err
	}
	var described server.Options
	if err := described.ProcessConfigString(accounts(s.o.Name)); err != nil {
		return fmt.Errorf("describe the accounts: %w", err)
	}
	system := server.NewAccount(server.DEFAULT_SYSTEM_ACCOUNT)
	for _, a := range described.Accounts {
		if a.Name == globalAccount {
			a.Name = server.DEFAULT_GLOBAL_ACCOUNT
		}
		a.Issuer = nobody
	}
	system.Issuer = nobody
	conf.Accounts, conf.SystemAccount = append(described.Accounts, system), system.Name
	conf.TrustedKeys = []string{nobody}
	s.gate = newGate(s.o, s.systemUser)
	conf.CustomClientAuthentication, conf.AlwaysEnableNonce = s.gate, true
	if !s.o.keyed() { // The gate accepts everybody; with this, the server's greeting says so.
		conf.Users, conf.NoAuthUser = []*server.User{{Username: userAnybody}}, userAnybody
	}
	return nil
}

// The accounts' names in the configuration language. The global one gets its real name afterwards, because the language doesn't
// allow it.
const (
	globalAccount   = "global"
	operatorAccount = "operators"
)

// orderReplies is for how long a member can reply to an operator's order. Without a threshold, the server forgets the way back
// after 2 to 4 minutes, and a check may take longer. JetStream's API replies within seconds.
const orderReplies = events.MaxTimeout + 2*time.Minute

// accounts describes the global account, and one for operators. It has only those subjects of the global account that operators
// may use.
//
// Operators need an account of their own, because the server checks the subject of a request, but not the subject on which the
// reply is requested. The server itself sends the reply, so no permission stops it. An operator could request a message with
// "$JS.API.STREAM.DELETE.OUTAGES" as the reply subject, and a reply without a body would delete the log. Replies to another
// account stay there, where nobody else listens.
//
// The global account also imports from itself. That gives each copy on this node an address of its own, which the server doesn't offer.
func accounts(node string) string {
	publish, subscribe := events.Rights(events.CredentialOperator, operatorAccount)
	inbox := events.InboxPrefix(events.CredentialOperator, operatorAccount)
	var exports, imports []string
	for _, s := range publish {
		replies := ""
		for _, own := range personalSubjects {
			if strings.HasPrefix(s, own) {
				s = own + "*" // each operator has their own name here, which the gate enforces
				replies = fmt.Sprintf(", threshold: %q", orderReplies)
			}
		}
		there := s
		if call, ok := strings.CutPrefix(s, events.OperatorAPI); ok {
			there = events.JetStreamAPI + call // its own account has no JetStream, and the server would say so
		}
		if stream, ok := strings.CutPrefix(there, directGet); ok {
			there = replica.Best(node, stream)
		}
		exports = append(exports, fmt.Sprintf("{service: %q, response: stream%s}", there, replies))
		imports = append(imports, fmt.Sprintf("{service: {account: %s, subject: %q}, to: %q}", globalAccount, there, s))
	}
	for _, s := range subscribe {
		if strings.HasPrefix(s, inbox) {
			continue // their own inbox, which their account has
		}
		exports = append(exports, fmt.Sprintf("{stream: %q}", s))
		imports = append(imports, fmt.Sprintf("{stream: {account: %s, subject: %q}}", globalAccount, s))
	}
	copies := replica.Address(node, "*")
	exports = append(exports, fmt.Sprintf("{stream: %q}", copies))
	fromItself := fmt.Sprintf("{stream: {account: %s, subject: %q}, to: %q}", globalAccount, copies, directGet+"*")
	return fmt.Sprintf("accounts {\n%s { jetstream: enabled, exports: [%s], imports: [%s] }\n%s { imports: [%s] }\n}",
		globalAccount, strings.Join(exports, ", "), fromItself, operatorAccount, strings.Join(imports, ", "))
}

// directGet, with the name of a stream, is the subject on which any copy answers.
const directGet = events.JetStreamAPI + "DIRECT.GET."

// nobodysKey returns a public key whose seed nobody has.
func nobodysKey() (string, error) {
	operator, err := nkeys.CreateOperator()
	if err != nil {
		return "", fmt.Errorf("make a key for the accounts: %w", err)
	}
	defer operator.Wipe()
	return operator.PublicKey()
}

// System returns the user name of this process in the system account, and the function that proves it.
func (s *Server) System() (user string, sign func(nonce []byte) ([]byte, error)) {
	return s.systemUser, s.systemKey.Sign
}

// personalSubjects end with the name of the operator who asks.
var personalSubjects = []string{
	events.SubjectDo, events.SubjectTrial, events.SubjectAccept, events.SubjectIncident, events.SubjectOnCall, events.SubjectAlertDesk, events.SubjectDrill,
	events.SubjectAudience,
}
