package change

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/rotatext"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostShifts is how many hand-overs are compared.
const mostShifts = 500

func (p pair) rota(key string, action Action) (effects []string) {
	old, next := p.before.Rotas[key], p.after.Rotas[key]
	switch action {
	case Added:
		return []string{"on call today: " + names(next.On(p.now).People)}
	case Removed:
		return []string{fmt.Sprintf("%s/%s notifies nobody any more; on call today was %s", events.RotaChannel, old.Name, names(old.On(p.now).People))}
	default:
	}
	if text := firstDifference(&old, &next, p.now); text != "" {
		effects = append(effects, text)
	}
	if gone := without(old.Everybody(), next.Everybody()); len(gone) > 0 {
		effects = append(effects, "not in the rota any more: "+few(gone))
	}
	return effects
}

// firstDifference says when other people are on call for the first time; it is empty if that never happens.
func firstDifference(old, next *events.Rota, now time.Time) string {
	at := now
	for range mostShifts {
		was, is := old.On(at), next.On(at)
		if len(without(was.People, is.People))+len(without(is.People, was.People)) > 0 {
			when := "today"
			if at.After(now) {
				when = "from " + at.In(next.Location()).Format(moment)
			}
			return fmt.Sprintf("on call %s: %s instead of %s", when, names(is.People), names(was.People))
		}
		if at = was.Until; at.IsZero() || !is.Until.IsZero() && is.Until.Before(at) {
			at = is.Until
		}
		if at.IsZero() {
			break
		}
	}
	return ""
}

func names(people []string) string {
	if len(people) == 0 {
		return "nobody"
	}
	return rotatext.Names(people)
}
