package proc

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Secret returns the value of a secret: the one in force in the merged configuration or, if this process can't know that, the one in its
// own folder. Whether copies differ is in c.Secrets[name].Differ.
func (p *Process) Secret(c events.Catalog, name string) (events.SecretValue, error) {
	return OpenSecret(c, name, p.Ring(), p.Env.Config)
}

// OpenSecret is Process.Secret with a cluster key, which may be nil, and a configuration folder.
func OpenSecret(c events.Catalog, name string, ring *key.Ring, config string) (events.SecretValue, error) {
	s, published := c.Secrets[name]
	if s.Sealed != "" {
		if plain, err := ring.Open(s.Sealed, events.SecretContext(name)); err == nil {
			return events.NewSecretValue(string(plain)), nil
		}
	}
	value, err := confdir.Secret(os.DirFS(config), name)
	switch {
	case !errors.Is(err, fs.ErrNotExist):
		return value, err
	case !published:
		return value, fmt.Errorf("the secret %s is missing: there is no file %s/%s", name, confdir.SecretsDir, name)
	case s.Sealed == "":
		return value, fmt.Errorf("the secret %s stays on %s, because there is no cluster key; copy %s/%s to this node", name, s.From, confdir.SecretsDir, name)
	default:
		return value, fmt.Errorf("the secret %s is encrypted with a cluster key that this node lacks; start %s with the present key, or copy its %s/%s to another node",
			name, s.From, confdir.SecretsDir, name)
	}
}
