package key

import (
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Basis is what the rights of an operator's credential rest on. Without one, the credential needs no file in people.d.
type Basis string

// The bases.
const (
	BasisPerson Basis = "person" // the file in people.d with its name; it ends with that file
	BasisKey    Basis = "key"    // its holder has the cluster key, so no file limits it
)

const tagBasis = "basis:"

// MintOn is Mint for a credential with a basis.
func (r *Ring) MintOn(basis Basis, kind events.CredentialKind, name string, now, expires time.Time) (file []byte, c Credential, err error) {
	file, c, err = r.mint(kind, name, "", now, expires, tagBasis+string(basis))
	if err != nil {
		return nil, Credential{}, fmt.Errorf("make a credential: %w", err)
	}
	return file, c, nil
}

func basisIn(tags []string) Basis {
	for _, tag := range tags {
		if basis, ok := strings.CutPrefix(tag, tagBasis); ok {
			return Basis(basis)
		}
	}
	return ""
}
