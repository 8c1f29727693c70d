package rig

import (
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// KeyFile is the configuration file with the cluster key. All nodes of a process have the same key, unless a test passes
// another text for this file to NewNodes; with an empty text they have none, and a single node makes its own.
const KeyFile = proc.KeyFile

// envKeyless, if it is set, makes all nodes run without a key. For that, a single node needs DMONITOR_INSECURE.
const envKeyless = "RIG_KEYLESS"

// Key is the cluster key of the nodes of this process; empty: they have none.
var Key = sync.OnceValue(func() string {
	if os.Getenv(envKeyless) != "" {
		return ""
	}
	return key.New()
})

// WriteKey writes the node's cluster key, or removes it.
func (n *Node) WriteKey(text string) {
	n.t.Helper()
	path := filepath.Join(n.Etc(), KeyFile)
	if text == "" {
		if err := os.Remove(path); err != nil && !os.IsNotExist(err) {
			n.t.Fatal(err)
		}
		return
	}
	// The new file replaces the old one, as with an editor, so that no node reads half of it.
	if err := os.WriteFile(path+".new", []byte(text), 0o600); err != nil {
		n.t.Fatal(err)
	}
	if err := os.Rename(path+".new", path); err != nil {
		n.t.Fatal(err)
	}
}

// Token returns a token of the operator "rig", as "dmonitor creds token" would make it now on this node: with the cluster key, or else with
// the node's own. It is empty if the node has neither.
func (n *Node) Token() string {
	n.t.Helper()
	ring, err := (&proc.Env{Config: n.Etc(), Data: n.Data()}).LoadKey()
	must(n.t, err)
	if ring == nil {
		return ""
	}
	now := time.Now()
	token, err := ring.Token("rig", now, now.Add(key.TokenLife)) // One that expires soon would be a problem in status.
	must(n.t, err)
	return token
}

// Mint makes credentials that don't expire with a cluster key. It returns their file and what was read from it.
func Mint(t testing.TB, keyText string, kind events.CredentialKind, name string) (file string, c *key.Creds) {
	t.Helper()
	ring, err := key.Parse("key", []byte(keyText))
	if err != nil {
		t.Fatal(err)
	}
	data, _, err := ring.Mint(kind, name, time.Now(), time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	file = filepath.Join(t.TempDir(), name+".creds")
	if err := os.WriteFile(file, data, 0o600); err != nil {
		t.Fatal(err)
	}
	if c, err = key.OpenCreds(file); err != nil {
		t.Fatal(err)
	}
	return file, c
}

// everything returns a credential that allows everything.
var everything = sync.OnceValues(func() (*key.Creds, error) {
	ring, err := key.Parse("key", []byte(Key()))
	if err != nil {
		return nil, err
	}
	data, _, err := ring.Mint(events.CredentialNode, "rig", time.Now(), time.Time{})
	if err != nil {
		return nil, err
	}
	return key.ParseCreds("rig", data)
})

// Login returns the options with which a test's NATS client may do everything. See As for their timeout.
func Login(t testing.TB) []nats.Option {
	t.Helper()
	if Key() == "" {
		return []nats.Option{nats.Timeout(Patience)}
	}
	c, err := everything()
	if err != nil {
		t.Fatal(err)
	}
	return As(c)
}

// As returns the options with which a NATS client uses these credentials. It waits for the connection as long as for everything
// else: the library's two seconds are too short for a busy machine.
func As(c *key.Creds) []nats.Option {
	return []nats.Option{nats.UserJWT(c.JWT, c.Sign), nats.Secure(c.TLS()), nats.Timeout(Patience)}
}

// greet answers a node's greeting, which has been read already. If the node requires it, greet uses TLS and a credential; nil
// stands for one that allows everything. It returns the connection to continue with, and the first line to send.
func greet(conn net.Conn, info string, c *key.Creds) (net.Conn, string, error) {
	connect := map[string]any{"verbose": false, "pedantic": false, "headers": true}
	var greeting struct {
		TLSRequired bool `json:"tls_required"`
		Nonce       string
	}
	if err := json.Unmarshal([]byte(strings.TrimPrefix(info, "INFO ")), &greeting); err != nil {
		return nil, "", err
	}
	if greeting.TLSRequired {
		var err error
		if c == nil {
			if c, err = everything(); err != nil {
				return nil, "", err
			}
		}
		secured := tls.Client(conn, c.TLS())
		if err := secured.Handshake(); err != nil {
			return nil, "", err
		}
		sig, err := c.Sign([]byte(greeting.Nonce))
		if err != nil {
			return nil, "", err
		}
		conn, connect["sig"] = secured, base64.RawURLEncoding.EncodeToString(sig)
		connect["jwt"], _ = c.JWT()
	}
	line, err := json.Marshal(connect)
	return conn, fmt.Sprintf("CONNECT %s\r\n", line), err
}
