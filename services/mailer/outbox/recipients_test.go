package outbox

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// upgraded returns a world whose last node has the safety net.
func upgraded(t *testing.T, recipients ...events.Recipient) *world {
	w := newWorld(t, 2, recipients...)
	w.format = events.Format
	return w
}

func only(host, address string) events.Recipient {
	return events.Recipient{Address: address, Hosts: []string{host}}
}

func operatorOf(host, address string) events.Recipient {
	return events.Recipient{Address: address, Hosts: []string{host}, Operator: true}
}

func (w *world) add(r events.Recipient) {
	w.edit(func(c *events.Contribution) { c.Recipients = append(c.Recipients, r) })
}

func TestOrphanGoesToTheOperators(t *testing.T) {
	w := upgraded(t, only("db", ann), operatorOf("gw", boss))
	w.remind(hour)
	w.flap(www, 1, 90*minute)
	w.flap(db, 1, minute)
	w.want(boss, "0s DOWN www/ssh", "1h0m0s STILL DOWN www/ssh", "UP www/ssh")
	w.want(ann, "DOWN db/ssh", "UP db/ssh")
	for _, m := range w.mails(boss)[:2] {
		if because := m.Items[0].Because; !strings.Contains(because, "no recipients") || !strings.Contains(because, "hosts.d/www/ssh") {
			t.Errorf("%s doesn't say which file to edit: %q", m.says(), because)
		}
	}
}

func TestOrphanWithoutAMajority(t *testing.T) {
	w := upgraded(t, operatorOf("gw", boss))
	w.fail(needsMajority)
	w.announce(w.decide(www, events.Opened))
	w.wait(minute)
	w.want(boss, "DOWN www/ssh")
}

func TestOrphanFallsBack(t *testing.T) {
	w := upgraded(t, events.Recipient{Address: boss, Hosts: []string{"gw"}, Operator: true, Else: []string{bob}})
	w.refuse(sendTo(boss), Failure{Fault: BadAddress, Text: "550 no such user"})
	w.down(www)
	w.wait(minute)
	w.want(bob, "DOWN www/ssh")
}

func TestOperatorsAreLeftAlone(t *testing.T) {
	t.Run("nobody is wanted", func(t *testing.T) {
		w := upgraded(t, to(boss))
		w.edit(func(c *events.Contribution) { c.Checks[0].NoRecipients = true })
		w.flap(www, 1, hour)
		w.want(boss)
	})
	t.Run("it began before the upgrade", func(t *testing.T) {
		w := newWorld(t, 2, operatorOf("gw", "rota/ops"))
		w.remind(hour)
		w.down(www)
		w.format = events.Format
		w.a.restart()
		w.wait(2 * hour)
		w.up(www)
		w.wait(minute)
		w.want(ann)
	})
}

// A parent suppresses an orphan only if the operators hear of that parent.
func TestOrphanBehindAParent(t *testing.T) {
	for host, want := range map[string][]string{"db": {"DOWN www/ssh"}, "gw": {"DOWN gw/ping"}} {
		t.Run(host, func(t *testing.T) {
			w := upgraded(t, only("gw", ann), operatorOf(host, boss))
			w.behindGateway()
			w.down("gw/ping", www)
			w.wait(10 * minute)
			w.want(boss, want...)
		})
	}
}

func TestAddedRecipient(t *testing.T) {
	for name, c := range map[string]struct {
		first   events.Recipient
		refused bool
		want    []string
	}{
		"there was nobody":           {only("db", ann), false, []string{"48h0m0s DOWN www/ssh", "UP www/ssh"}},
		"the first one is refused":   {only("www", ann), true, []string{"48h0m0s DOWN www/ssh", "UP www/ssh"}},
		"only a webhook has got it":  {only("www", hook), false, []string{"48h0m0s DOWN www/ssh", "UP www/ssh"}},
		"somebody has heard already": {only("www", ann), false, nil},
	} {
		t.Run(name, func(t *testing.T) {
			w := upgraded(t, c.first)
			if c.refused {
				w.refuse(sendTo(ann), Failure{Fault: BadAddress, Text: "550 no such user"})
			}
			w.down(www)
			w.wait(24 * hour)
			w.a.restart()
			w.wait(24 * hour)
			w.add(only("www", bob))
			w.wait(hour)
			w.up(www)
			w.wait(minute)
			w.want(bob, c.want...)
		})
	}
}

func TestAddedRecipientWhileTheMailWaits(t *testing.T) {
	w := upgraded(t, only("www", ann))
	w.putOff(ann)
	w.down(www)
	w.wait(minute)
	w.add(only("www", pager))
	w.wait(minute)
	w.want(pager, "1m0s DOWN www/ssh")
}

func TestAddedRecipientOfAnAcknowledgedOutage(t *testing.T) {
	w := upgraded(t, only("db", ann))
	w.down(www)
	w.acknowledge(www)
	w.add(only("www", bob))
	w.wait(hour)
	w.want(bob)
}

// The checks of a host that has lost its recipients share their messages, as those of any other host do.
func TestOrphansOfOneHostShareMessages(t *testing.T) {
	for _, host := range []string{"www", "gw"} {
		t.Run(host, func(t *testing.T) {
			w := upgraded(t, operatorOf(host, boss))
			w.down(www)
			for _, name := range w.checks("www/http", "www/smtp", "www/imap") {
				w.wait(2 * second)
				w.down(name)
			}
			w.wait(minute)
			w.want(boss, "DOWN www/ssh", "DOWN www/http, DOWN www/smtp, DOWN www/imap")
		})
	}
}

func (w *world) aboutBlind(event events.TroubleEvent, step int, names ...string) Event {
	e := w.trouble(event, step)
	e.Trouble.TroubleKey = events.TroubleKey{Kind: events.TroubleBlind}
	for _, name := range names {
		e.Trouble.Checks = append(e.Trouble.Checks, events.BlindCheck{Check: check(name), Agree: 2})
	}
	e.Trouble.Total = len(names)
	return e
}

func TestWithoutOperatorsBlindGoesToTheChecksRecipients(t *testing.T) {
	w := upgraded(t, only("www", ann), only("db", bob), only("gw", boss))
	w.commit(w.aboutBlind(events.Began, 1, db, www))
	w.wait(hour)
	w.commit(w.aboutBlind(events.Ended, 2))
	w.wait(hour)
	w.want(boss)
	for to, host := range map[string]string{ann: "www", bob: "db"} {
		mails := w.mails(to)
		if len(mails) != 2 {
			t.Fatalf("%s has %d mails; want BLIND and its end", to, len(mails))
		}
		if got := mails[0].Items[0].Trouble; got.Total != 1 || got.Checks[0].Host != host {
			t.Errorf("%s reads of %v; want only %s", to, got.Checks, host)
		}
	}
}

func TestWithAnOperatorBlindGoesToNobodyElse(t *testing.T) {
	w := upgraded(t, only("www", ann), operatorOf("gw", boss))
	w.commit(w.aboutBlind(events.Began, 1, www))
	w.wait(hour)
	w.want(ann)
	w.want(boss, "BEGAN ")
}
