package confdir

import (
	"errors"
	"io/fs"
	"net/netip"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// EditorsFile says what the checks that are made on the page or by the API may do on this node, beyond the usual. It isn't published: each
// node has its own loopback and its own files, and so decides for itself.
const EditorsFile = "editors.yaml"

// Editors is the content of EditorsFile. The zero value allows nothing more.
type Editors struct {
	Networks []netip.Prefix
	Options  []string // long names, without dashes
	Secrets  []string
	Deny     []netip.Prefix

	unsure bool // the file has a mistake that may hide a denial
}

// editorOptions are the options that an admin can allow: those that name a file, or another way to the host.
var editorOptions = []string{
	"auth-file", "bootstrap", "ca-file", "client-cert", "client-id", "client-key", "login-file", "private-key", "proxy",
}

// EditorOptions lists the options that EditorsFile can allow.
func EditorOptions() []string { return slices.Clone(editorOptions) }

// ReadEditors reads EditorsFile. A file that is missing or has a problem allows nothing more. A problem never lifts a denial.
func ReadEditors(fsys fs.FS) (Editors, Problems) {
	r := &reader{fsys: fsys}
	e := r.editors()
	return e, r.problems
}

func (r *reader) editors() Editors {
	if _, err := fs.Stat(r.fsys, EditorsFile); errors.Is(err, fs.ErrNotExist) && !r.dangling(EditorsFile) {
		return Editors{}
	}
	data, _, ok := r.read(EditorsFile)
	e, problems := parseEditors(data)
	e.unsure = e.unsure || !ok
	r.problems = append(r.problems, problems...)
	return e
}

func parseEditors(data []byte) (e Editors, problems Problems) {
	const most, without = 32, "editors can use none"
	l := lines{file: EditorsFile}
	networks := func(f field, without string) (all []netip.Prefix) {
		l.names(f, most, without, func(text string) error {
			network, err := parseNetwork(text)
			all = append(all, network)
			return err
		})
		return all
	}
	fields := l.fields(data, []string{"networks", "deny", "options", "secrets"})
	unsure := len(l.problems) > 0
	for _, f := range fields {
		before := len(l.problems)
		switch f.key {
		case "networks":
			e.Networks = networks(f, without)
		case "deny":
			e.Deny = networks(f, "nothing more is denied")
			unsure = unsure || len(l.problems) > before
		case "options":
			e.Options = l.names(f, most, without, func(name string) error {
				if !slices.Contains(editorOptions, name) {
					return errors.New(quoted(name) + ": want one of " + strings.Join(editorOptions, ", "))
				}
				return nil
			})
		case "secrets":
			e.Secrets = l.names(f, most, without, events.ValidateSecret)
		}
	}
	if len(l.problems) > 0 {
		return Editors{Deny: e.Deny, unsure: unsure}, l.problems
	}
	return e, nil
}

func parseNetwork(text string) (netip.Prefix, error) {
	network, err := netip.ParsePrefix(text)
	if a, wrong := netip.ParseAddr(text); wrong == nil && a.Zone() == "" {
		network, err = a.Prefix(a.BitLen())
	}
	if err != nil || network.Addr().Is4In6() {
		return network, errors.New(quoted(text) + ": want an address or a network, such as 127.0.0.1 or 169.254.10.0/24")
	}
	return network.Masked(), nil
}

// Allow returns a run of events.RestrictedPlugin as the plugin is called: with what the file allows before its other arguments. It returns
// an error if the run needs a secret that the file doesn't list, or if it is not clear what the file denies. Other runs stay as they are.
func (e Editors) Allow(run events.Run) (events.Run, error) {
	inner, secrets := run.Unwrap()
	if inner.Plugin != events.RestrictedPlugin {
		return run, nil
	}
	if e.unsure {
		return run, errors.New(EditorsFile + " has a mistake, so it is not clear which networks it denies; dmonitor validate shows the mistake")
	}
	for _, name := range secrets {
		if !slices.Contains(e.Secrets, name) {
			return run, errors.New("the secret " + name + " is not allowed in a check that was made on the page or by the API, unless " +
				EditorsFile + " lists it under secrets")
		}
	}
	var args []string
	for _, n := range e.Networks {
		args = append(args, "--allow-network="+n.String())
	}
	for _, n := range e.Deny {
		args = append(args, "--deny-network="+n.String())
	}
	for _, o := range e.Options {
		args = append(args, "--allow-option="+o)
	}
	inner.Args = append(args, inner.Args...)
	return inner.WithSecrets(secrets), nil
}
