package problem

import "github.com/dmonitor/dmonitor/pkg/events"

// The kinds. People see them in capitals in dmonitor status, and as a label of the metric dmonitor_problems.
const (
	KindJoin        = "join"
	KindCopies      = "copies"
	KindDisk        = "disk"
	KindCrashes     = string(events.TroubleCrashes)
	KindHistory     = "history"
	KindClock       = "clock"
	KindResolver    = "resolver"
	KindOffline     = string(events.TroubleOffline)
	KindAgree       = "agree"
	KindUpgrade     = string(events.TroubleUpgrade)
	KindKey         = "key"
	KindExpiry      = "expiry"
	KindRecords     = "records"
	KindSite        = "site"
	KindOverload    = events.ProblemOverload
	KindBacklog     = "backlog"
	KindPlugins     = "plugins"
	KindConfig      = "config"
	KindChecks      = "checks"
	KindAlerts      = "alerts"
	KindInbound     = "inbound"
	KindBeats       = "beats"
	KindUnheard     = events.ProblemUnheard
	KindService     = "service"
	KindMail        = "mail"
	KindChannel     = "channel"
	KindCertificate = string(events.TroubleCertificate)
	KindPage        = "page"
	KindStatusPage  = "status-page"
	KindSubscribers = "subscribers"
)

// Code says which problem a report is about. Other releases and people's programs read it, so its value never changes.
type Code string

// The codes, by kind. Each has a row in the table.
const (
	NodeUnlisted    Code = "node-unlisted"
	JoinRefused     Code = "join-refused"
	JoinUnanswered  Code = "join-unanswered"
	JoinWithoutKey  Code = "join-without-key"
	JoinFailed      Code = "join-failed"
	NodesNotApplied Code = "nodes-not-applied"

	CopiesAdding  Code = "copies-adding"
	CopiesMissing Code = "copies-missing"

	DiskHangs        Code = "disk-hangs"
	DiskFull         Code = "disk-full"
	DiskReadOnly     Code = "disk-read-only"
	DiskUnwritable   Code = "disk-unwritable"
	DiskLow          Code = "disk-low"
	WritesUnanswered Code = "writes-unanswered"

	NodeKeepsDying Code = "node-keeps-dying"

	HistoryDiverged  Code = "history-diverged"
	HistoryShortened Code = "history-shortened"

	ClockBehind  Code = "clock-behind"
	ClockSetBack Code = "clock-set-back"
	ClockDiffers Code = "clock-differs"

	ResolverDead Code = "resolver-dead"

	NodeOffline Code = "node-offline"

	DecidesAlone Code = "decides-alone"

	NodeLacksFeatures Code = "node-lacks-features"

	KeyUnusable Code = "key-unusable"
	KeyLost     Code = "key-lost"

	CredentialExpires Code = "credential-expires"

	RecordsLow  Code = "records-low"
	RecordsFull Code = "records-full"

	SiteUnproven Code = "site-unproven"

	Overloaded Code = "overloaded"

	NotificationsBehind Code = "notifications-behind"
	DecisionsStalled    Code = "decisions-stalled"

	RunnerGone   Code = "runner-gone"
	WorkerFailed Code = "worker-failed"

	FileInvalid       Code = "file-invalid"
	MoreFilesInvalid  Code = "more-files-invalid"
	FileFlawed        Code = "file-flawed"
	FileLacksSecret   Code = "file-lacks-secret"
	SecretDiffers     Code = "secret-differs"
	ListWaits         Code = "list-waits"
	FolderUnwatched   Code = "folder-unwatched"
	ConfigUnpublished Code = "config-unpublished"
	FilesUnstored     Code = "files-unstored"
	FilesLost         Code = "files-lost"
	FilesOutdated     Code = "files-outdated"
	SourceWithoutNode Code = "source-without-node"
	NodesUnreadable   Code = "nodes-unreadable"
	SettingIgnored    Code = "setting-ignored"
	HeartbeatUnusable Code = "heartbeat-unusable"
	HeartbeatFails    Code = "heartbeat-fails"

	EditsUnpublished Code = "edits-unpublished"

	AlertsUnstored Code = "alerts-unstored"

	SenderLacksKey      Code = "sender-lacks-key"
	SenderSharesKey     Code = "sender-shares-key"
	ResponderUnknown    Code = "responder-unknown"
	RequestUnclear      Code = "request-unclear"
	SenderUsesFormerKey Code = "sender-uses-former-key"
	RequestRefused      Code = "request-refused"

	BeatPortUnusable   Code = "beat-port-unusable"
	BeatSecretMissing  Code = "beat-secret-missing"
	BeatSecretUnusable Code = "beat-secret-unusable"
	BeatsUnstored      Code = "beats-unstored"
	AlertAsBeat        Code = "alert-as-beat"

	OutageUnheard Code = "outage-unheard"

	ServiceMissing Code = "service-missing"

	MailServerFails    Code = "mail-server-fails"
	MailServerUnusable Code = "mail-server-unusable"
	MailboxRefused     Code = "mailbox-refused"
	MailFromInvalid    Code = "mail-from-invalid"
	TokenUnrenewed     Code = "token-unrenewed"
	QueueFails         Code = "queue-fails"
	RetriesUnstored    Code = "retries-unstored"

	ChannelLacksSecret Code = "channel-lacks-secret"
	PersonLacksSteps   Code = "person-lacks-steps"
	ChannelUnusable    Code = "channel-unusable"
	ChannelInvalid     Code = "channel-invalid"
	SettingLeftOut     Code = "setting-left-out"
	ChannelFails       Code = "channel-fails"
	ChannelGivenUp     Code = "channel-given-up"
	ChatFails          Code = "chat-fails"
	CallLimitReached   Code = "call-limit-reached"
	AnswersUnread      Code = "answers-unread"
	AnswersShared      Code = "answers-shared"
	MentionsMissing    Code = "mentions-missing"
	ButtonsMissing     Code = "buttons-missing"

	CertificateNeedsKey  Code = "certificate-needs-key"
	CertificateMissing   Code = "certificate-missing"
	CertificateUnrenewed Code = "certificate-unrenewed"
	CertificateExpires   Code = "certificate-expires"
	CertificateExpired   Code = "certificate-expired"

	PagePortUnusable       Code = "page-port-unusable"
	SecurePortUnusable     Code = "secure-port-unusable"
	PageCertificateInvalid Code = "page-certificate-invalid"
	PageSettingInvalid     Code = "page-setting-invalid"
	PageLostBus            Code = "page-lost-bus"

	StatusPagesStale Code = "status-pages-stale"

	SubscriberMailFails Code = "subscriber-mail-fails"
	SubscriberMailWaits Code = "subscriber-mail-waits"
	SubscriberMailLost  Code = "subscriber-mail-lost"
	SubscriptionsClosed Code = "subscriptions-closed"
)
