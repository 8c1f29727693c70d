package plan

import (
	"slices"
	"strings"
	"testing"
)

// A replacement gets the variables on which all other nodes agree, except its name, site, addresses and paths.
func TestInherit(t *testing.T) {
	t.Parallel()
	const login = "DMONITOR_SMTP_URL=smtp://ann@mail.test"
	const open = "DMONITOR_HTTP_LISTEN=:8080"
	for _, c := range []struct {
		rule    string
		others  string // the variables of b and c
		onlyB   string
		own     string
		gets    string
		missing string // in a note
		why     string // in another one
	}{
		{rule: "a port is no machine's address", others: "DMONITOR_PUBLIC_LISTEN=:8081", gets: "DMONITOR_PUBLIC_LISTEN"},
		{rule: "nor are all addresses", others: "DMONITOR_PUBLIC_LISTEN=[::]:8081 DMONITOR_CLIENT_LISTEN=0.0.0.0:4222", gets: "DMONITOR_CLIENT_LISTEN DMONITOR_PUBLIC_LISTEN"},
		{rule: "nor is loopback", others: "DMONITOR_HTTP_LISTEN=localhost:9000", gets: "DMONITOR_HTTP_LISTEN"},
		{rule: "nor is off", others: "DMONITOR_HTTP_LISTEN=off", gets: "DMONITOR_HTTP_LISTEN"},
		{rule: "an address stays where it is", others: "DMONITOR_PUBLIC_LISTEN=10.0.0.5:8081", missing: "DMONITOR_PUBLIC_LISTEN"},
		{rule: "the port must be the one in nodes.txt", others: "DMONITOR_LISTEN=:3000", missing: "DMONITOR_LISTEN"},
		{rule: "a site isn't copied", others: "DMONITOR_SITE=rack", missing: "DMONITOR_SITE"},
		{rule: "nor are paths", others: "DMONITOR_PLUGINS=opt SSL_CERT_FILE=/etc/ca.pem", missing: "DMONITOR_PLUGINS, SSL_CERT_FILE"},
		{rule: "other programs' variables count", others: "TZ=Europe/Berlin", gets: "TZ"},
		{rule: "so do secrets", others: "DMONITOR_HEARTBEAT_URL=https://beat.test/hunter2", gets: "DMONITOR_HEARTBEAT_URL"},
		{rule: "all must have it", onlyB: "DMONITOR_INTERVAL=5s", missing: "DMONITOR_INTERVAL"},
		{rule: "with one value", others: "DMONITOR_INTERVAL=9s", onlyB: "DMONITOR_INTERVAL=5s", missing: "DMONITOR_INTERVAL"},
		{rule: "its own value stays", others: "DMONITOR_INTERVAL=9s", own: "DMONITOR_INTERVAL=5s"},
		{rule: "a login without its password would stop it", others: login + " DMONITOR_SMTP_PASSWORD_FILE=/p", missing: "DMONITOR_SMTP_PASSWORD_FILE, DMONITOR_SMTP_URL"},
		{
			rule: "a page beyond loopback needs the name of its proxy", others: open + " DMONITOR_HTTP_NAMES=c.test", onlyB: "DMONITOR_HTTP_NAMES=b.test",
			missing: "DMONITOR_HTTP_LISTEN, DMONITOR_HTTP_NAMES", why: "a doesn't get DMONITOR_HTTP_LISTEN, because",
		},
		{rule: "a common one", others: open + " DMONITOR_HTTP_NAMES=monitor.test", gets: "DMONITOR_HTTP_LISTEN DMONITOR_HTTP_NAMES"},
		{rule: "or its own", others: open + " DMONITOR_HTTP_NAMES=b.test", own: "DMONITOR_HTTP_NAMES=a.test", gets: "DMONITOR_HTTP_LISTEN"},
		{rule: "localhost is no such name", others: open + " DMONITOR_HTTP_NAMES=b.test", own: "DMONITOR_HTTP_NAMES=localhost", missing: "DMONITOR_HTTP_LISTEN"},
		{rule: "or a certificate", others: open + " DMONITOR_HTTP_CERT=/b", own: "DMONITOR_HTTP_CERT=/a", gets: "DMONITOR_HTTP_LISTEN"},
		{
			rule: "a port for TLS doesn't open without it", others: open + " DMONITOR_HTTP_NAMES=monitor.test DMONITOR_HTTP_CERT=/c", gets: "DMONITOR_HTTP_NAMES",
			missing: "DMONITOR_HTTP_CERT, DMONITOR_HTTP_LISTEN", why: "needs DMONITOR_HTTP_CERT",
		},
		{rule: "or a trusted network", others: open + " DMONITOR_INSECURE=true", gets: "DMONITOR_HTTP_LISTEN DMONITOR_INSECURE"},
		{rule: "false trusts none", others: open + " DMONITOR_INSECURE=true", own: "DMONITOR_INSECURE=false", missing: "DMONITOR_HTTP_LISTEN"},
		{
			rule: "on a trusted network, the page needs a login without names, too", others: open + " DMONITOR_INSECURE=true DMONITOR_HTTP_NAMES=c.test",
			onlyB: "DMONITOR_HTTP_NAMES=b.test", gets: "DMONITOR_HTTP_LISTEN DMONITOR_INSECURE", missing: "DMONITOR_HTTP_NAMES",
		},
		{
			rule: "the port for jobs isn't that of its page", others: "DMONITOR_PUBLIC_LISTEN=:8080 DMONITOR_HTTP_LISTEN=:8443 DMONITOR_HTTP_CERT=/c",
			missing: "DMONITOR_HTTP_CERT", why: "a doesn't get DMONITOR_PUBLIC_LISTEN, because",
		},
		{rule: "unless the page moves", others: "DMONITOR_PUBLIC_LISTEN=:8080 DMONITOR_HTTP_LISTEN=off", gets: "DMONITOR_HTTP_LISTEN DMONITOR_PUBLIC_LISTEN"},
		{rule: "with the password it works", others: login + " DMONITOR_SMTP_PASSWORD_FILE=/p", own: "DMONITOR_SMTP_PASSWORD_FILE=/q", gets: "DMONITOR_SMTP_URL"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			w := running("a", "b", "c")
			delete(w.machines, "a")
			for name, text := range map[string]string{"a": c.own, "b": c.others + " " + c.onlyB, "c": c.others} {
				w.take(w.at(name), Step{Do: SetVariables, Values: strings.Fields(text)}, Want{})
			}
			p, err := Make(w.look("a b c"), Want{Programs: debs("1")})
			if err != nil {
				t.Fatal(err)
			}
			gets, says := "", strings.Join(p.Notes, "\n")
			for _, s := range p.Steps {
				says += s.String()
				if s.Do == CopyVariables && s.On.Name == "a" {
					gets = strings.Join(s.Values, " ")
				}
			}
			lacks := slices.IndexFunc(p.Notes, func(note string) bool { return strings.HasPrefix(note, "a lacks "+c.missing) })
			if gets != c.gets || (lacks >= 0) != (c.missing != "") || !strings.Contains(says, c.why) || strings.Contains(says, "hunter2") {
				t.Errorf("it gets %q, and the plan says:\n%s", gets, says)
			}
		})
	}
}

// The only node agrees with itself on everything, also on its own name.
func TestInheritFromOneNode(t *testing.T) {
	t.Parallel()
	w := running("a")
	w.at("a").Env["DMONITOR_HTTP_URL"] = "http://10.0.0.5:8080"
	w.at("a").Env["DMONITOR_HTTP_NAMES"] = "monitor.test"
	w.at("a").Env["DMONITOR_HTTP_LISTEN"] = ":8080"
	w.at("a").Env["TZ"] = "UTC"
	if _, err := w.carryOut("a b", Want{Programs: debs("1")}, -1); err != nil {
		t.Fatal(err)
	}
	if got := assignments(w.at("b").Running); !slices.Equal(got, []string{"TZ=UTC"}) {
		t.Errorf("b runs with %q", got)
	}
}

func TestWhoInherits(t *testing.T) {
	t.Parallel()
	zone := func(names ...string) func(*world) { return setEnv("TZ", "UTC", names...) }
	const copies = "copy TZ from a"
	wantPlans(t, []scene{
		{
			rule: "not a node that has worked before", before: "a b c", change: all(zone("a", "b"), stop("c")), line: "a b c",
			steps: "start:c", says: "c lacks TZ",
		},
		{rule: "a new node, from a single one that is stopped", before: "a", change: all(zone("a"), stop("a")), line: "a b", steps: anySteps, says: copies},
		{
			rule: "not from one that has never started", line: "a b", steps: anySteps, not: copies,
			change: all(zone("a"), func(w *world) { w.at("a").write("hosts.d/www/ping") }),
		},
		{
			rule: "a package that has started by itself is still new", before: "a", line: "a b", steps: anySteps, says: copies,
			change: all(zone("a"), func(w *world) { w.at("b").Version, w.at("b").Active = "1", true }),
		},
		{
			rule: "people's line for one site goes to a new node at that site", before: "a", line: "a b", steps: anySteps, says: "copy DMONITOR_AGREE from a",
			change: all(setEnv(siteVar, "a", "b"), func(w *world) { byPeople(w, "a") }),
		},
		{
			rule: "another value goes to every site", before: "a", line: "a b", steps: anySteps, says: "copy DMONITOR_AGREE from a",
			change: all(setEnv(AgreeVar, "2", "a"), func(w *world) { w.at("a").MarkedAgree, w.at("a").OwnAgree = false, "2" }),
		},
	})
}

func TestWhichVariablesANodeLacks(t *testing.T) {
	t.Parallel()
	ownAgree := func(value string) func(*world) {
		return all(setEnv(AgreeVar, value, "b"), func(w *world) { w.at("b").MarkedAgree, w.at("b").OwnAgree = false, value })
	}
	inRack := setEnv(siteVar, "rack", "a", "b", "c")
	wantPlans(t, []scene{
		{rule: "not another node's name", before: "a b c", change: setEnv(NodeVar, "b", "b"), line: "a b c", not: "lacks"},
		{rule: "not what setup sets", before: "a b c", change: setEnv(ClientVar, ":4222", "b"), line: "a b c +p", steps: anySteps, not: "lacks"},
		{rule: "people's agree", before: "a b c", change: ownAgree("2"), line: "a b c", says: "a lacks DMONITOR_AGREE"},
		{rule: "their agree of 1 only at one site", before: "a b c", change: all(ownAgree("1"), inRack), line: "a b c", says: "a lacks DMONITOR_AGREE"},
		{rule: "any other variable, whatever its value is", before: "a b c", change: setEnv("DEBUG", "1", "b"), line: "a b c", says: "a lacks DEBUG"},
	})
}
