package guard

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// victims are the checks and the senders with one kind of damage.
type victims struct{ checks, senders []string }

// String returns a text such as "2 checks and 1 sender (db/ssh, www/ssh, inbound.d/prometheus)".
func (v victims) String() string {
	var counts []string
	if len(v.checks) > 0 {
		counts = append(counts, events.Count(len(v.checks), "check"))
	}
	if len(v.senders) > 0 {
		counts = append(counts, events.Count(len(v.senders), "sender"))
	}
	names := slices.Concat(slices.Sorted(slices.Values(v.checks)), slices.Sorted(slices.Values(v.senders)))
	return fmt.Sprintf("%s (%s)", strings.Join(counts, " and "), phrase.Few(names, mostNames))
}

// audienceKinds are the kinds of damage to an audience, the worst first.
var audienceKinds = []struct {
	kind Kind
	text string
}{
	{Nobody, "would reach nobody"},
	{LastResort, "would reach only the operators, as the last resort"},
	{Rota, "would lose the rota"},
}

// lostAudiences returns the checks and senders of which fewer people would hear. Each has only its worst damage.
func lostAudiences(before, after events.Catalog) (all []Damage) {
	c := compare(before, after)
	checks, senders := map[Kind][]string{}, map[Kind][]string{}
	for check := range after.Checks {
		if kind := c.damageToCheck(check); kind != "" {
			checks[kind] = append(checks[kind], check.String())
		}
	}
	for name := range after.Inbound {
		if kind := c.damageToSender(name); kind != "" {
			senders[kind] = append(senders[kind], "inbound.d/"+name)
		}
	}
	for _, k := range audienceKinds {
		if v := (victims{checks[k.kind], senders[k.kind]}); len(v.checks)+len(v.senders) > 0 {
			all = append(all, Damage{k.kind, v.String() + " " + k.text})
		}
	}
	return all
}

// damageTo returns the worst damage of a change of audience; empty if there is none.
func damageTo(was, is audience) Kind {
	worse := is.hearing > was.hearing
	switch {
	case worse && is.hearing == noOne:
		return Nobody
	case worse:
		return LastResort
	case was.losesRota(is):
		return Rota
	}
	return ""
}
