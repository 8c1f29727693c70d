package embed

import (
	"fmt"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nkeys"
)

// userAnybody is the user of clients that connect without a name and without a password.
const userAnybody = "anybody"

// users sets up the accounts, with the gate as the only way into them. The key of the system account is made anew at each
// start, and never leaves the process.
//
// Nodes are in the server's global account (accounts.go has the others), with or without a cluster key, so that the streams stay
// where they are when a key is added.
//
// The server passes a client's JWT to the gate only if it trusts somebody to sign accounts. So it is made to trust a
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
