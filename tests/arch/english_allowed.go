package arch

// mayRead lists who may read words outside legacy.go, by reason. A place is a file with one of its functions or variables, a whole file,
// or a package. A place that reads no words any more must leave the list.
var mayRead = map[string][]string{
	"the replies of hosts, and the errors of libraries; a plugin's own words never come back to it": {"plugins", "plugins/webcheck"},
	"the files and requests of other tools": {
		"cmd/dmonitor/imports", "cmd/dmonitor/imports/sqlite", "internal/rules/inbound", "internal/mail/letter/alert.go linksOf", "internal/rules/beat/copied.go",
	},
	"what people type, or write in their files": {
		"cmd/dmonitor/heartbeat_add.go beatContent", "cmd/dmonitor/validate/hosts.go moreTime",
		"internal/desk/backtestdesk/since.go ParseSince", "internal/desk/editor/form.go String", "internal/desk/notifydesk/link.go urlLine",
		"internal/desk/filedesk/examples.go Beside", "internal/confdir/cluster_check_from.go checkFromLines",
		"internal/store/files/read.go keyInText", "internal/view/board/search.go hasWord", "internal/view/times.go readSpan",
		"internal/confdir/duration.go spelled", "internal/confdir/oncall_line.go", "internal/confdir/people_oncall.go absences",
		"internal/confdir/window_days.go dayListPart", "internal/confdir/yaml.go bareCron", "pkg/events/secret_args.go secretPatterns",
		"services/dashboard/edit_form.go CanTry", "services/prober/plugin/mask.go newMasker",
	},
	"the errors of other libraries; those of NATS belong in internal/base/natstext": {
		"internal/bus/embed/log.go explainHandshake",
		"internal/access/provider.go verify", "internal/mail/smtp/login.go isNetwork", "internal/bus/embed/probe.go handshakeError",
		"internal/rules/problem/cause.go", "internal/confdir/yaml.go parse", "services/mailer/channels/failure.go unanswered",
	},
	"what ssh, Linux and other people's servers say": {
		"cmd/dmonitor/setup/look.go", "cmd/dmonitor/setup/ssh.go realHost", "internal/base/child/stray_killer_linux.go markFromProc",
		"internal/mail/smtp/microsoft.go says", "internal/mail/smtp/token/failure.go refusal", "services/mailer/channels/twilio_login.go onlyMayNotList",
		"services/prober/plugin/oom.go countOOMKills", "internal/base/machine/machine.go memTotal", "internal/bus/disk_state.go isFull", "internal/bus/disk_state.go isReadOnly",
	},
	"the output of a plugin, which has no fields": {
		"internal/rules/alike/warnings.go OwnWarning", "internal/view/board/web_steps.go", "internal/view/graph/limits.go limitsOfConditions",
		"pkg/events/result_address.go Address", "services/mailer/digest/digest.go expiry", "services/mailer/digest/digest.go whatExpires",
		"services/prober/plugin/selftest.go",
	},
	"the fixed marks of a format or a protocol, which only look like English": {
		"cmd/dmonitor/setup/edit.go removedIn", "cmd/dmonitor/setup/variables.go withoutAgree", "internal/bus/backup_file.go", "internal/bus/door.go mayRequest",
		"internal/bus/member_reports.go answerMembers", "services/prober/plugin/worker/process.go handle", "services/statuspage/site/site.go IsPage",
		"internal/confdir/group.go cutComplete", "services/statuspage/site/exported.go IsBadge",
	},
	"the demo checks its own mails, as a test would": {"cmd/dmonitor/demo/story.go", "cmd/dmonitor/demo/group.go groupFails"},

	// The rest are our own words. Add nothing that decides who is notified, or how a command exits.
	"a mark in a result that pkg/events exports: other releases and programs read it, so it never changes": {
		"pkg/events/beats.go Undecided", "internal/rules/troublecode/troublecode.go OfResult",
	},
	"a constant that the same process has just written": {
		"internal/mail/letter/lasted.go downFor", "internal/mail/letter/view.go describeRecovery",
		"internal/rules/history/report/customers.go ForCustomers", "internal/bus/embed/options.go guard", "internal/confdir/problem.go Missing",
	},
	"the parts of a mistake, KEY: MESSAGE; REMEDY, to show each in its place": {
		"cmd/dmonitor/validate/channels.go channelProblem", "cmd/dmonitor/validate/key.go keyProblem", "demo/internal/shell/shell.go Run",
		"internal/confdir/inbound_rules.go labelMatch", "services/dashboard/edit_mistakes.go",
	},
	"it only shortens what is printed, or avoids saying something twice": {
		"cmd/dmonitor/apply_remote.go refusal", "cmd/dmonitor/validate/flaws.go notesOnFlaws", "internal/confdir/inbound.go inboundKey",
		"internal/mail/letter/current.go", "internal/mail/letter/view.go instead", "internal/mail/letter/where.go ownPart",
		"internal/mail/letter/bulletin.go text", "internal/rules/alike/problems.go naming", "internal/rules/alike/problems.go Consequences",
		"internal/rules/fold/reason.go duration", "internal/rules/oncall/roster/news.go Title", "internal/view/why/fallback.go fallbacks",
		"internal/bus/embed/storage.go noteWriteError",
	},
	"it chooses between two wordings of a diagnosis, which notifies nobody": {"internal/rules/cause/diagnosis.go"},
}
