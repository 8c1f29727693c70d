package access

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// claims is what an ID token or the provider's user info says. A nested claim is there by its path, such as realm_access.roles.
type claims map[string]json.RawMessage

// mostNested is how deep flat looks into a claim.
const mostNested = 4

// flat adds the nested claims. A claim whose own name has dots wins over a path.
func (c claims) flat(depth int) claims {
	all := claims{}
	for _, name := range slices.Sorted(maps.Keys(c)) {
		var inner claims
		if depth > 0 && json.Unmarshal(c[name], &inner) == nil {
			for path, value := range inner.flat(depth - 1) {
				all[name+"."+path] = value
			}
		}
	}
	maps.Copy(all, c)
	return all
}

func (c claims) text(name string) (s string) {
	_ = json.Unmarshal(c[name], &s) // It stays empty.
	return s
}

// isTrue also accepts the texts with which some providers write true.
func (c claims) isTrue(name string) bool {
	return string(c[name]) == "true" || strings.EqualFold(c.text(name), "true")
}

// list returns nil if the claim is missing. Some providers write one entry without a list.
func (c claims) list(name string) (all []string) {
	if one := c.text(name); one != "" {
		return []string{one}
	}
	if json.Unmarshal(c[name], &all) != nil {
		return nil
	}
	return all
}

// identity is what the provider says about a person.
type identity struct {
	address  string
	verified bool // by the provider, or trusted by login.yaml
	groups   []string
	claims   claims
}

func groupsClaim(p events.Provider) string { return cmp.Or(p.GroupsClaim, "groups") }

func identityIn(c claims, p events.Provider) identity {
	c = c.flat(mostNested)
	// Entra ID has no email_verified. It says in xms_edov that the owner of the address's domain is verified.
	verified := c.isTrue("email_verified") || c["email_verified"] == nil && c.isTrue("xms_edov")
	return identity{address: c.text(cmp.Or(p.TrustClaim, "email")), verified: verified || p.TrustClaim != "", groups: c.list(groupsClaim(p)), claims: c}
}

// with adds what the user info says. That can't verify another address than the one in the ID token.
func (id identity) with(more identity) identity {
	if id.address == "" || id.address == more.address && more.verified {
		id.address, id.verified = more.address, more.verified
	}
	id.groups = append(id.groups, more.groups...)
	maps.Copy(more.claims, id.claims)
	id.claims = more.claims
	return id
}

func isAddress(s string) bool {
	return strings.Contains(s, "@") && events.CleanText(s, 254) == s && nameFor(s) != ""
}

// isEnough reports whether the user info can add nothing that matters for the person's rights.
func (id identity) isEnough(l events.Logins) bool {
	_, own := ownFile(l.People, id.address)
	return id.verified && isAddress(id.address) && (own || id.groups != nil || len(groupsIn(l.People)) == 0)
}

// groupsIn returns the groups that have a file, sorted.
func groupsIn(people []events.Person) (all []string) {
	for _, p := range people {
		if p.Group != "" {
			all = append(all, p.Group)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// known returns those of some groups that have a file. Some people are in more groups than fit into a cookie.
func known(groups []string, people []events.Person) []string {
	return slices.DeleteFunc(groupsIn(people), func(g string) bool { return !slices.Contains(groups, g) })
}

// refusal says why a person can't log in, and which line would change that. It is empty if the person can. Offered are the scopes that the
// provider lists.
func (id identity) refusal(l events.Logins, offered []string) string {
	_, own := ownFile(l.People, id.address)
	switch {
	case !isAddress(id.address):
		return id.withoutAddress(*l.Provider)
	case !id.verified:
		return fmt.Sprintf("The identity provider hasn't verified the address %s. If people can't choose their own address there, %s.",
			id.address, adding("trust_claim: email"))
	case own || len(known(id.groups, l.People)) > 0:
		return ""
	case len(groupsIn(l.People)) == 0:
		return noFileFor(id.address)
	}
	return noFileFor(id.address) + " " + id.aboutGroups(l, offered)
}

func noFileFor(address string) string {
	return fmt.Sprintf("No file in people.d has `login: %s`, or one of your groups. Ask an administrator for one.", address)
}

func adding(line string) string {
	return fmt.Sprintf("an administrator can write `%s` into %s", line, confdir.LoginFile)
}

func (id identity) withoutAddress(p events.Provider) string {
	text := fmt.Sprintf("The identity provider didn't send your mail address in the claim %s. It must allow dmonitor the scope email.", cmp.Or(p.TrustClaim, "email"))
	others := []string{"email", "upn", "mail", "preferred_username"}
	other := others[len(others)-1] // It comes with the scope profile, for which dmonitor may not have asked yet.
	if i := slices.IndexFunc(others, func(name string) bool { return isAddress(id.claims.text(name)) }); i >= 0 {
		other = others[i]
	} else if p.TrustClaim != "" || id.claims[other] != nil {
		return text
	}
	return fmt.Sprintf("%s If the claim %s has the address, and people can't choose it themselves, %s.", text, other, adding("trust_claim: "+other))
}

// mostShown is how many groups a refusal lists.
const mostShown = 30

// aboutGroups says which groups have come, or where they may be.
func (id identity) aboutGroups(l events.Logins, offered []string) string {
	name := groupsClaim(*l.Provider)
	text := fmt.Sprintf("The identity provider has sent no groups in the claim %s.", name)
	if groups := slices.Compact(slices.Sorted(slices.Values(id.groups))); len(groups) > 0 {
		text = fmt.Sprintf("The identity provider has sent %s, and `group` must spell one exactly: %s.",
			events.Count(len(groups), "group"), events.CleanText(fmt.Sprintf("%q", groups[:min(len(groups), mostShown)]), 2000))
	}
	for _, other := range slices.Sorted(maps.Keys(id.claims)) {
		// People may choose single texts themselves, such as their name. Google's hd is the domain of a Workspace.
		if (other == "hd" || id.claims.text(other) == "") && len(known(id.claims.list(other), l.People)) > 0 {
			return fmt.Sprintf("%s Another claim has a group with a file: %s.", text, adding("groups_claim: "+events.CleanText(other, 250)))
		}
	}
	if id.claims["_claim_names."+name] != nil || id.claims.isTrue("hasgroups") {
		return text + " You are in too many groups for its token. It should send only the groups that are assigned to dmonitor."
	}
	for _, scope := range []string{"groups", "microprofile-jwt", "profile"} { // Dex and Authelia; Keycloak; Authentik
		if id.groups != nil || name != "groups" || slices.Contains(scopesOf(*l.Provider), scope) {
			break
		}
		if len(offered) == 0 || slices.Contains(offered, scope) {
			return fmt.Sprintf("%s To ask for them, %s.", text, adding("scopes: "+strings.Join(append(slices.Clone(l.Provider.Scopes), scope), " ")))
		}
	}
	if id.groups == nil {
		text += " It must put that claim into the ID token or the user info, or groups_claim must name another one."
	}
	return text
}

// scopesOf returns the scopes to ask for. The providers that need trust_claim send login names or groups with profile.
func scopesOf(p events.Provider) []string {
	all := []string{"openid", "email"}
	if p.TrustClaim != "" && len(p.Scopes) == 0 {
		return append(all, "profile")
	}
	for _, scope := range p.Scopes {
		if !slices.Contains(all, scope) {
			all = append(all, scope)
		}
	}
	return all
}
