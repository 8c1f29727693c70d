package events

import (
	"cmp"
	"slices"
	"strings"
)

// Reserved plugins are what keys in a check's file compile to. No plugin folder overrides them. A node that doesn't know one abstains. It
// would drop a new field of a job instead, run the check without it, and vote.
const (
	WebPlugin     = "dmonitor-web"     // checks with url
	BeatPlugin    = "dmonitor-beat"    // checks with expect
	SecretsPlugin = "dmonitor-secrets" // runs another plugin with secrets; see WithSecrets

	RestrictedPlugin = "dmonitor-restricted" // runs an included plugin for an editor; see Restricted
)

// IsReserved reports whether a plugin's name is reserved.
func IsReserved(plugin string) bool {
	return plugin == WebPlugin || plugin == BeatPlugin || plugin == SecretsPlugin || plugin == RestrictedPlugin
}

// WithSecrets returns a run of SecretsPlugin that stands for r with these secrets. Its first argument is PLUGIN:SECRET,SECRET, and the
// arguments of r follow. If r has none, the first one may end with @ADDRESS: see At.
func (r Run) WithSecrets(names []string) Run {
	if len(names) > 0 {
		r.Plugin, r.Args = SecretsPlugin, append([]string{r.Plugin + ":" + strings.Join(names, ",")}, r.Args...)
	}
	return r
}

// Unwrap undoes WithSecrets. Any other run is returned as it is, without secrets.
func (r Run) Unwrap() (run Run, secrets []string) {
	if r.Plugin != SecretsPlugin || len(r.Args) == 0 {
		return r, nil
	}
	head, address, _ := strings.Cut(r.Args[0], "@")
	plugin, names, _ := strings.Cut(head, ":")
	secrets = strings.SplitN(names, ",", MaxRunSecrets+1)
	if plugin == SecretsPlugin || ValidatePlugin(plugin) != nil || len(secrets) > MaxRunSecrets ||
		slices.ContainsFunc(secrets, func(s string) bool { return ValidateSecret(s) != nil }) {
		return r, nil
	}
	r.Plugin, r.Args = plugin, omitEmpty(r.Args[1:])
	return r.At(cmp.Or(address, r.Address)), secrets
}

// secretsAt is At for a run of SecretsPlugin. It replaces the address that a source of 1.4 or earlier has stored.
func (r Run) secretsAt(address string) Run {
	if len(r.Args) != 1 {
		return r
	}
	head, old, _ := strings.Cut(r.Args[0], "@")
	if old != address {
		r.Args = []string{strings.TrimSuffix(head+"@"+address, "@")}
	}
	return r
}

// Lacks returns the plugin that a node with these plugins, sorted, lacks for the run; empty if it can run it.
func (r Run) Lacks(plugins []string) string {
	if _, has := slices.BinarySearch(plugins, r.Plugin); !has {
		return r.Plugin
	}
	if inner, secrets := r.Unwrap(); secrets != nil {
		return inner.Lacks(plugins)
	}
	return ""
}
