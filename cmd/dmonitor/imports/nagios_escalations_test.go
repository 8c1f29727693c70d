package imports

import "testing"

// While an escalation applies, its own interval counts. The service itself reminds people every two hours.
func TestIntervalsOfEscalations(t *testing.T) {
	t.Parallel()
	step := func(lines ...string) string {
		return define("serviceescalation", append([]string{"host_name cam", "service_description SSH"}, lines...)...)
	}
	early := func(lines ...string) string { return step(append(lines, "contacts ann", "first_notification 1")...) }
	boss := step("contacts bob", "first_notification 4")
	service := nagiosSSH("notification_interval 120") + boss
	days := define("timeperiod", "timeperiod_name days", "monday 09:00-17:00")
	after := func(wait string) []string { return []string{"after: " + wait + "\n"} }
	const often = "notification_interval 10"
	mustKeep(t, map[string]kept{
		"its own interval":        {"nagios", service + early(often), append(after("30m"), "remind: 10m")},
		"until its last one":      {"nagios", service + early(often, "last_notification 2"), after("2h20m")},
		"the shortest of two":     {"nagios", service + early("notification_interval 20") + early(often), after("30m")},
		"a longer one":            {"nagios", service + early("notification_interval 180"), after("9h")},
		"none of its own":         {"nagios", service + early("notification_interval -1"), after("6h")},
		"one only for warnings":   {"nagios", service + early(often, "escalation_options w"), append(after("6h"), "!remind: 10m")},
		"a shorter one by day":    {"nagios", service + days + early(often, "escalation_period days"), after("30m")},
		"a longer one by day":     {"nagios", service + days + early("notification_interval 180", "escalation_period days"), after("6h")},
		"it ends all reminders":   {"nagios", service + early("notification_interval 0"), []string{"!bob@"}},
		"only it repeats":         {"nagios", nagiosSSH("notification_interval 0") + boss + early(often), append(after("30m"), "!remind: off")},
		"nothing repeats the one": {"nagios", nagiosSSH("notification_interval 0") + boss, []string{"!bob@", "that one is left out"}},
	})
}
