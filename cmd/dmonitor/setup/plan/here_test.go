package plan

import "testing"

func TestHere(t *testing.T) {
	t.Parallel()
	here := func(all []Machine) {
		all[0].Here = true
		all[0].Address = "localhost:2929"
	}
	justInstalled := func(w *world) {
		m := w.at("a")
		m.Version = "1"
		m.Unit = NodeUnit
		m.Active = true
		m.Enabled = true
	}
	hasNoRisk := func(p *Plan) bool { return len(p.Risks()) == 0 }
	const nameAll = "dmonitor setup root@a.test root@b.test root@c.test"
	wantPlans(t, []scene{
		{rule: "a new node needs no restart", change: justInstalled, seen: here, line: "a", steps: "key:a ping:a", holds: hasNoRisk},
		{rule: "a second run does nothing", before: "a", seen: here, line: "a"},
		{rule: "a node of a cluster is refused", before: "a b c", seen: here, line: "a", refusal: nameAll},
		{rule: "also while it is stopped", before: "a b c", change: stop("a"), seen: here, line: "a", refusal: nameAll},
		{rule: "so is a remote prober", change: setEnv(URLVar, "nats://b.test:4222", "a"), seen: here, line: "a", refusal: "this machine is a remote prober"},
		{rule: "it needs systemd", change: func(w *world) { w.at("a").Systemd = false }, seen: here, line: "a", refusal: "dmonitor run --init"},
	})
}
