package pipeline

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/bench/floor"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// debian has Debian's Nagios and plugins, and stays between runs.
const debian = "../../../.cache/nagios"

// unpackNagios downloads Nagios 4 and the C plugins, without installing them. It returns their folder, or why there is none.
func unpackNagios() (dir, why string) {
	out, err := exec.Command("../../../.ci/unpack", debian, "nagios4-core", "monitoring-plugins-basic", "monitoring-plugins-standard").CombinedOutput()
	if err != nil {
		return "", strings.TrimSpace(string(out))
	}
	if dir, err = filepath.Abs(debian); err != nil {
		return "", err.Error()
	}
	return dir, ""
}

// nagiosPlugin returns the path of a C plugin.
func nagiosPlugin(dir, name string) string { return filepath.Join(dir, "usr/lib/nagios/plugins", name) }

// Nagios' settings are Debian's, except those that would cost time without being needed here: performance data, environment
// macros, notifications.
const nagiosConfig = `
cfg_file=DIR/objects.cfg
log_file=DIR/nagios.log
object_cache_file=DIR/objects.cache
precached_object_file=DIR/objects.precache
status_file=DIR/status.dat
state_retention_file=DIR/retention.dat
retain_state_information=0
command_file=DIR/command
query_socket=DIR/query
lock_file=DIR/pid
temp_file=DIR/temp
temp_path=DIR
check_result_path=DIR/results
nagios_user=USER
nagios_group=GROUP
interval_length=1
check_external_commands=1
enable_notifications=0
process_performance_data=0
enable_environment_macros=0
use_large_installation_tweaks=1
event_broker_options=0
check_for_updates=0
use_syslog=0
log_external_commands=0
execute_host_checks=0
service_check_timeout=60
`

// nagios starts Nagios with all checks of all kinds, and starts and stops those of one kind by commands.
func nagios(b *testing.B, tree string, all []kind) contender {
	b.Helper()
	dir := b.TempDir()
	config := strings.NewReplacer("DIR", dir, "USER", fmt.Sprint(os.Getuid()), "GROUP", fmt.Sprint(os.Getgid())).Replace(nagiosConfig)
	rig.Write(b, filepath.Join(dir, "nagios.cfg"), config)
	rig.Write(b, filepath.Join(dir, "objects.cfg"), nagiosObjects(tree, all))
	rig.Write(b, filepath.Join(dir, "results/README"), "")
	pid, _ := floor.Start(b, filepath.Join(tree, "usr/sbin/nagios4"), filepath.Join(dir, "nagios.cfg"))
	pipe := filepath.Join(dir, "command")
	rig.Until(b, "Nagios takes commands", func() bool { _, err := os.Stat(pipe); return err == nil })
	toggle := func(command string, k kind) {
		f, err := os.OpenFile(pipe, os.O_WRONLY, 0)
		if err != nil {
			b.Fatal(err)
		}
		defer f.Close()
		fmt.Fprintf(f, "[%d] %s_SERVICEGROUP_SVC_CHECKS;%s\n", time.Now().Unix(), command, k.name)
	}
	return contender{
		name: nagios4, can: isRequest, pid: func() []int { return []int{pid} },
		start: func(_ *testing.B, k kind) func() {
			toggle("ENABLE", k)
			return func() { toggle("DISABLE", k) }
		},
	}
}

// nagiosBase is what all checks have in common. Nagios doesn't start without a contact.
const nagiosBase = `
define timeperiod {
  timeperiod_name always
  alias always
  monday 00:00-24:00
  tuesday 00:00-24:00
  wednesday 00:00-24:00
  thursday 00:00-24:00
  friday 00:00-24:00
  saturday 00:00-24:00
  sunday 00:00-24:00
}
define command {
  command_name nothing
  command_line /bin/true
}
define contact {
  contact_name nobody
  host_notification_commands nothing
  service_notification_commands nothing
  host_notification_period always
  service_notification_period always
}
define host {
  host_name target
  address 127.0.0.1
  max_check_attempts 1
  contacts nobody
  notification_period always
}
define service {
  name base
  register 0
  host_name target
  active_checks_enabled 0
  check_interval %d
  retry_interval %[1]d
  max_check_attempts 3
  check_period always
  contacts nobody
  notification_period always
}
`

func nagiosObjects(tree string, all []kind) string {
	var s strings.Builder
	fmt.Fprintf(&s, nagiosBase, int(interval.Seconds()))
	for _, k := range all {
		if k.nagios == nil {
			continue
		}
		command := nagiosPlugin(tree, k.nagios[0]) + " " + strings.Join(k.nagios[1:], " ")
		fmt.Fprintf(&s, "define servicegroup {\n  servicegroup_name %s\n  alias %[1]s\n}\n", k.name)
		fmt.Fprintf(&s, "define command {\n  command_name %s\n  command_line %s\n}\n", k.name, command)
		for i := range int(rate * interval.Seconds()) {
			fmt.Fprintf(&s, "define service {\n  use base\n  service_description %s-%d\n  servicegroups %[1]s\n  check_command %[1]s\n}\n", k.name, i)
		}
	}
	return s.String()
}
