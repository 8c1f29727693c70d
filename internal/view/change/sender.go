package change

import (
	"slices"

	"github.com/dmonitor/dmonitor/internal/setting"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func senders(c *events.Catalog) map[string]File {
	all := map[string]File{}
	for name, in := range c.Inbound {
		expire := ""
		if in.Forever {
			expire = "never"
		} else if in.Expire > 0 {
			expire = setting.Duration(in.Expire.Duration())
		}
		all["inbound.d/"+name] = File{"inbound.d/" + name, []Setting{
			{"recipients", set(setting.RecipientWords(in.Recipients, in.NoRecipients)), OrAlertDir},
			{"key", in.Secret + " " + in.KeyHash, ByName},
			{"expire", expire, ByValue},
		}, in.From, in.Edited, name}
	}
	return all
}

func (p pair) sender(name string, action Action) []string {
	switch old, next := p.before.Inbound[name], p.after.Inbound[name]; {
	case action == Added:
		return []string{name + " can send alerts"}
	case action == Removed:
		return []string{"the alerts of " + name + " are refused, and its open ones end"}
	case old.Secret != next.Secret || old.KeyHash != next.KeyHash:
		return []string{"alerts with another key than the new one are refused"}
	}
	return nil
}

// sendersWith returns the files whose key is a secret, sorted. Without a name, it returns those whose key is derived.
func sendersWith(c *events.Catalog, secret string) (files []string) {
	for name, in := range c.Inbound {
		if in.Secret == secret && in.KeyHash == "" {
			files = append(files, "inbound.d/"+name)
		}
	}
	slices.Sort(files)
	return files
}
