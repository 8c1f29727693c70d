package confdir

import "github.com/dmonitor/dmonitor/pkg/events"

// secretsKey reads the names of the secrets that a plugin asks for.
func (p *checkParser) secretsKey(f field) {
	p.secrets = append(p.secrets, p.names(f, events.MaxArgs, "the plugin gets no secret", events.ValidateGroup)...)
}

// withSecrets makes the definition ask for the secrets that the file names.
func (p *checkParser) withSecrets() {}
