package plugins

import (
	"errors"
	"strings"
)

// loginSource is where a login comes from: a file on each node, or a secret that the prober passes.
type loginSource struct {
	file, secret string
	env          func(string) string
}

// asksSecret declares the option for a secret. The caller declares that for the file.
func (s *loginSource) asksSecret(c *call) {
	s.env = c.env
	c.flags.StringVar(&s.secret, "login-secret", "", "name of the file in secrets.d that has the login; one node with the file is enough")
	c.require(func() error {
		if s.file != "" && s.secret != "" {
			return errors.New("use either --login-secret or a file with the login")
		}
		return nil
	})
}

// given reports whether there is a login.
func (s *loginSource) given() bool { return s.file != "" || s.secret != "" }

// read returns the first line of the file or secret. Its errors are this node's own.
func (s *loginSource) read() (string, error) {
	if s.secret == "" {
		return secretFile(s.file)
	}
	line, _, _ := strings.Cut(s.env(secretVariable(s.secret)), "\n")
	if line == "" {
		return "", own("%s is not set; dmonitor sets it from the secret if it runs the plugin", secretVariable(s.secret))
	}
	return line, nil
}

// origin names the source in an error.
func (s *loginSource) origin() string {
	if s.secret != "" {
		return "secret " + s.secret
	}
	return "login file " + s.file
}

// secretVariable returns the variable in which the prober passes a secret.
func secretVariable(name string) string {
	return "DMONITOR_SECRET_" + strings.ToUpper(strings.ReplaceAll(strings.ReplaceAll(name, "-", "_"), ".", "_"))
}
