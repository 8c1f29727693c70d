package guard

import (
	"fmt"
	"maps"
	"slices"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/internal/rules/pingsecret"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostSecrets is how many missing secrets are reported one by one.
const mostSecrets = 10

// use is a secret, and something that needs it.
type use struct{ secret, user string }

// missingSecrets returns the secrets that something would lack, and doesn't lack now. If the cluster never had the secret ping, that is
// no damage: people don't write it, dmonitor creates it.
func missingSecrets(before, after events.Catalog) (all []Damage) {
	_, hadPing := before.Secrets[events.BeatSecret]
	lacked, users := unmet(before), map[string][]string{}
	for u := range unmet(after) {
		yetToCreate := u.secret == events.BeatSecret && !hadPing
		if !lacked[u] && !yetToCreate {
			users[u.secret] = append(users[u.secret], u.user)
		}
	}
	names := slices.Sorted(maps.Keys(users))
	for _, name := range names[:min(len(names), mostSecrets)] {
		fate := "is in no source"
		if _, had := before.Secrets[name]; had {
			fate = "would be gone"
		}
		slices.Sort(users[name])
		all = append(all, Damage{Secret, fmt.Sprintf("secrets.d/%s %s, and %s can't work without it", name, fate, phrase.Few(users[name], mostNames))})
	}
	if len(names) > mostSecrets {
		all = append(all, Damage{Secret, "further secrets would be missing: " + phrase.Few(names[mostSecrets:], mostNames)})
	}
	return all
}

// replacedPing returns the damage of another value of the secret ping: jobs and senders keep what was derived from the old one. Values
// can be compared only if one cluster key has encrypted both.
func replacedPing(before, after events.Catalog) []Damage {
	old, next := before.Secrets[events.BeatSecret], after.Secrets[events.BeatSecret]
	if !sealedDiffer(old.Sealed, next.Sealed) {
		return nil
	}
	used := usersOf(before, events.BeatSecret)
	users := slices.Sorted(maps.Keys(usersOf(after, events.BeatSecret)))
	users = slices.DeleteFunc(users, func(user string) bool { return !used[user] })
	if len(users) == 0 {
		return nil
	}
	const text = "secrets.d/%s would get another value, from %s, which changes the address or key of %s"
	return []Damage{{Secret, fmt.Sprintf(text, events.BeatSecret, next.From, phrase.Few(users, mostNames))}}
}

// sealedDiffer reports whether two encrypted secrets surely have different values.
func sealedDiffer(a, b string) bool {
	if a == "" || b == "" {
		return false
	}
	action, _ := change.Compare([]change.Setting{{Value: a, Shown: change.Encrypted}}, []change.Setting{{Value: b, Shown: change.Encrypted}})
	return action == change.Changed
}

// usersOf returns what needs a secret.
func usersOf(c events.Catalog, secret string) map[string]bool {
	all := map[string]bool{}
	eachUse(c, func(user string, secrets ...string) {
		if slices.Contains(secrets, secret) {
			all[user] = true
		}
	})
	return all
}

// unmet returns the uses of secrets that no source has.
func unmet(c events.Catalog) map[use]bool {
	all := map[use]bool{}
	eachUse(c, func(user string, secrets ...string) {
		for _, name := range secrets {
			if _, has := c.Secrets[name]; !has {
				all[use{name, user}] = true
			}
		}
	})
	return all
}

// MissingSecrets returns the names of the secrets that something uses and no source has, sorted.
func MissingSecrets(c events.Catalog) (names []string) {
	for u := range unmet(c) {
		names = append(names, u.secret)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// eachUse calls a function for everything that may need secrets. Rotas and people need them through files in alert.d.
func eachUse(c events.Catalog, uses func(user string, secrets ...string)) {
	specs := beat.Specs{}
	for _, d := range c.Checks {
		if _, secrets := d.Unwrap(); len(secrets) > 0 {
			uses(checkName(&d), secrets...)
		}
		if may, _ := pingsecret.CheckMayNeed(d, specs); may {
			uses(checkName(&d), events.BeatSecret)
		}
	}
	for _, r := range c.Recipients {
		uses("alert.d/"+r.Address, r.Secrets...)
	}
	for name, sender := range c.Inbound {
		switch {
		case pingsecret.SenderNeeds(sender):
			uses("inbound.d/"+name, events.BeatSecret)
		case sender.KeyHash == "":
			uses("inbound.d/"+name, sender.Secret)
		}
	}
	for _, p := range c.Pages {
		if p.Mail != nil {
			uses("the mail to the subscribers of "+p.Name, p.Mail.Secrets...)
		}
	}
	if p := c.Logins.Provider; p != nil {
		uses("login.yaml", p.Secrets...)
	}
	if f := c.Cluster; f != nil {
		uses("the mail server in cluster.yaml", f.Secrets...)
		uses("heartbeat_url in cluster.yaml", f.HeartbeatNames...)
	}
}

// checkName names a check, or the file of a group: a further host in the group is no new problem of that file.
func checkName(d *events.Definition) string {
	if d.Group != "" {
		return "groups.d/" + d.Group + "/" + d.Test
	}
	return d.Check.String()
}

// lostMailServer returns the damage of removing smtp_url while somebody gets mail.
func lostMailServer(before, after events.Catalog) []Damage {
	if !hasMailServer(before) || hasMailServer(after) {
		return nil
	}
	recipients := after.Everybody()
	for _, p := range after.Pages {
		recipients = append(recipients, p.Recipients...)
	}
	addresses := slices.DeleteFunc(recipients, func(r string) bool { return !isMail(r) })
	if len(addresses) == 0 {
		return nil
	}
	slices.Sort(addresses)
	return []Damage{{MailServer, "the mail server in cluster.yaml would be gone, and the mails to " + phrase.Few(slices.Compact(addresses), mostNames) + " need one"}}
}

func hasMailServer(c events.Catalog) bool { return c.Cluster != nil && c.Cluster.SMTPURL != "" }

func isMail(recipient string) bool {
	channel, _ := events.ChannelOf(recipient)
	return channel == ""
}
