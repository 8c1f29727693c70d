package imports

import (
	"os"
	"testing"
)

func TestMain(m *testing.M) {
	// On a machine without any certificate authority, the plugins judge no certificate.
	if err := os.Setenv("SSL_CERT_DIR", "../../../plugins/testdata/authorities"); err != nil {
		panic(err)
	}
	os.Exit(m.Run())
}
