package embed

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/dmonitor/dmonitor/internal/bus/internal/door"
	"github.com/dmonitor/dmonitor/internal/bus/internal/replica"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Each operator and each reader has an account of its own. It imports from the global account what events.Rights allows, and no more.
//
// The reason is that the server checks the subject of a request, but not the subject on which the reply is requested. It refuses only
// JetStream's own subjects there. In the global account, Ann could request an old event with a log's subject as the reply subject, and the
// log would store it. In an account that she shares with Bob, she could send him that event as a new one. In her own, nobody else listens.

// globalAccount is that account's name in the configuration language, which doesn't allow the real one.
const globalAccount = "global"

// directGet, with the name of a stream, is the subject on which any copy answers.
const directGet = events.JetStreamAPI + "DIRECT.GET."

// For so long the server remembers the way back for replies. Its default is 2 to 4 minutes.
const (
	orderReplies = events.MaxTimeout + 2*time.Minute // An operator's order may run the slowest check.
	toolReplies  = 10 * time.Second                  // A tool that catches up makes thousands of requests.
)

// personalSubjects end with the name of the operator who asks.
var personalSubjects = []string{
	events.SubjectDo, events.SubjectTrial, events.SubjectAccept, events.SubjectIncident, events.SubjectOnCall, events.SubjectAlertDesk, events.SubjectDrill,
	events.SubjectAudience,
}

// accounts describes the global account, with all that it exports. It also imports from itself. That gives each copy on this node an
// address of its own, which the server doesn't offer. And tools in a cluster without a key can use the same subjects as readers.
func accounts(node string) string {
	const somebody = "somebody"
	copies := replica.Address(node, "*")
	tools := replica.Tools(node) + ">"
	exports := []string{
		fmt.Sprintf("{stream: %q}", copies),
		fmt.Sprintf("{service: %q, response: stream, threshold: %q}", tools, toolReplies),
		fmt.Sprintf("{service: %q, response: stream, threshold: %q}", door.All(node), orderReplies),
	}
	requests, heard := imported(events.CredentialOperator, somebody)
	for _, s := range requests {
		if prefix := strings.TrimSuffix(s, somebody); slices.Contains(personalSubjects, prefix) {
			exports = append(exports, fmt.Sprintf("{service: %q, response: stream, threshold: %q}", prefix+"*", orderReplies))
		} else {
			exports = append(exports, fmt.Sprintf("{service: %q, response: stream}", destination(node, s)))
		}
	}
	for _, s := range heard {
		exports = append(exports, fmt.Sprintf("{stream: %q}", s))
	}
	imports := []string{
		fmt.Sprintf("{service: {account: %s, subject: %q}, to: %q}", globalAccount, tools, events.SubjectRead+">"),
	}
	// The server would prepare an import with a wildcard at its first use, without a lock, and streams start side by side.
	for _, stream := range replica.Streams() {
		imports = append(imports, fmt.Sprintf("{stream: {account: %s, subject: %q}, to: %q}", globalAccount, replica.Address(node, stream), directGet+stream))
	}
	return fmt.Sprintf("accounts {\n%s { jetstream: enabled, exports: [%s], imports: [%s] }\n}",
		globalAccount, strings.Join(exports, ", "), strings.Join(imports, ", "))
}

// imported returns the rights of a credential without its inbox, which is in its own account.
func imported(kind events.CredentialKind, name string) (requests, heard []string) {
	requests, heard = events.Rights(kind, name)
	isInbox := func(s string) bool { return strings.HasPrefix(s, events.InboxPrefix(kind, name)) }
	return requests, slices.DeleteFunc(heard, isInbox)
}

// destination returns the subject in the global account to which a request goes.
func destination(node, subject string) string {
	if rest, ok := strings.CutPrefix(subject, events.SubjectRead); ok {
		return replica.Tools(node) + rest
	}
	if call, ok := strings.CutPrefix(subject, events.OperatorAPI); ok {
		subject = events.JetStreamAPI + call // Her own account has no JetStream, and the server would say so.
	}
	if stream, ok := strings.CutPrefix(subject, directGet); ok {
		return replica.Best(node, stream)
	}
	return subject
}

// destinationFor is destination for one credential. Requests for changes pass the node's door, unless their sender has the cluster key.
func destinationFor(c key.Credential, node, subject string) string {
	isPersonal := slices.Contains(personalSubjects, strings.TrimSuffix(subject, c.Name))
	mayChange := isPersonal || strings.HasPrefix(subject, events.SubjectForget) || subject == events.SubjectMembers // It carries repairs, too.
	if mayChange && c.Basis != key.BasisKey {
		return door.Caller{Name: c.Name, Personal: c.Basis == key.BasisPerson}.Subject(node, subject)
	}
	return destination(node, subject)
}

// accountOf returns the account for a credential; nil is the global one. An account is made when its name first connects to this
// member, and stays until the member stops. A name has one for each basis.
func (g *gate) accountOf(c key.Credential) (*server.Account, error) {
	if c.Kind != events.CredentialOperator && c.Kind != events.CredentialReader { // Nobody replies to probers.
		return nil, nil
	}
	g.making.Lock()
	defer g.making.Unlock()
	account, isNew := g.ns.LookupOrRegisterAccount(string(c.Kind) + "-" + c.Name + "_" + string(c.Basis))
	if !isNew {
		return account, nil
	}
	keepLocal(account)
	var err error
	global := g.ns.GlobalAccount()
	requests, heard := imported(c.Kind, c.Name)
	for _, s := range requests {
		err = errors.Join(err, account.AddServiceImport(global, s, destinationFor(c, g.ns.Name(), s)))
	}
	for _, s := range heard {
		err = errors.Join(err, account.AddStreamImport(global, s, ""))
	}
	return account, err
}
