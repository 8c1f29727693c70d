package confdir

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// loginPlugins are the included plugins that have events.LoginOption.
var loginPlugins = []string{"grpc", "http", "https", "ldap", "ldaps", "mqtt", "mysql", "postgres", "redis", "websocket"}

// TakesLogin reports whether the included plugin of this name can take its login from a secret.
func TakesLogin(plugin string) bool { return slices.Contains(loginPlugins, plugin) }

// secretsKey reads the names of the secrets that a plugin asks for.
func (p *checkParser) secretsKey(f field) {
	p.secrets = append(p.secrets, p.names(f, events.MaxRunSecrets, "the plugin gets no secret", events.ValidateSecret)...)
}

// withSecrets makes the definition ask for the secrets that the file names.
func (p *checkParser) withSecrets() {
	if line, ok := p.at["plugin"]; p.def.Plugin == events.SecretsPlugin || ok && events.IsReserved(p.def.Plugin) {
		p.report(line, fmt.Sprintf("the plugin name %s is reserved", p.def.Plugin), "use another name")
		return
	}
	names := slices.Compact(slices.Sorted(slices.Values(append(Logins(p.def.Run), p.secrets...))))
	if len(names) == 0 {
		return
	}
	line := cmp.Or(p.at["secrets"], p.at["args"], p.at["url"])
	variables := map[string]string{}
	for _, name := range names {
		variable := events.SecretVariable(name)
		switch {
		case events.ValidateSecret(name) != nil: // It may be the secret itself, so it isn't quoted.
			p.report(line, "want the name of a secret: lower-case letters, digits and . - _", "write the name of its file in "+SecretsDir)
		case name == events.BeatSecret:
			p.report(line, "no check may use the secret "+name+": the addresses of heartbeat checks are derived from it", "give your secret another name")
		case name == events.ProviderSecret:
			p.report(line, "no check may use the client secret in "+LoginFile, "give your secret another name")
		case name == events.ClusterSecret:
			p.report(line, "no check may use the password in "+ClusterFile, "give your secret another name")
		case name == events.HeartbeatSecret:
			p.report(line, "no check may use heartbeat_url in "+ClusterFile, "give your secret another name")
		case variables[variable] != "":
			p.report(line, fmt.Sprintf("the secrets %s and %s would both be %s", variables[variable], name, variable), "rename one of them")
		}
		variables[variable] = name
	}
	switch {
	case len(names) > events.MaxRunSecrets:
		p.report(line, fmt.Sprintf("the check uses %d secrets", len(names)), fmt.Sprintf("at most %d are allowed", events.MaxRunSecrets))
	case len(p.def.Args) >= events.MaxArgs:
		p.report(line, fmt.Sprintf("the check has %d arguments", len(p.def.Args)), fmt.Sprintf("with secrets at most %d are allowed", events.MaxArgs-1))
	}
	p.def.Run = p.def.WithSecrets(names)
}

// Logins returns the secrets that the arguments of an included plugin name, so that nobody has to name them twice.
func Logins(run events.Run) (names []string) {
	if !TakesLogin(run.Plugin) {
		return nil
	}
	for i, arg := range run.Args {
		if name, ok := strings.CutPrefix(arg, events.LoginOption+"="); ok {
			names = append(names, name)
		} else if arg == events.LoginOption && i+1 < len(run.Args) {
			names = append(names, run.Args[i+1])
		}
	}
	return names
}
