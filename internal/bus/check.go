package bus

import "github.com/dmonitor/dmonitor/internal/bus/embed"

// Check returns what is wrong with the addresses of a member, without opening anything: Open would refuse them.
func (o Options) Check() error {
	if !o.embeds() {
		return nil
	}
	return embed.Options{
		Nodes: o.Nodes, Listen: o.Listen, ClientListen: o.ClientListen, Insecure: o.Insecure, Key: o.Key, KeyPath: o.KeyPath,
	}.Check()
}
