package problem

// Row is what holds for all problems with one code.
type Row struct {
	Kind string
	// Runbook is the section that says what to do.
	Runbook Anchor
	// NeedsMajority is set if a lost majority can explain the problem. See FollowsLostMajority.
	NeedsMajority bool
	// Grouped is set if subjects with the same cause share a line, which ends with "the same for". Leave it out if the remedy for
	// one subject doesn't show what to do for the others.
	Grouped bool
	// GroupedWith is the code with which another service reports the same subject and cause; empty: none does.
	GroupedWith Code
	// SparesHeartbeat is set if the outgoing heartbeat goes on although the problem is urgent.
	SparesHeartbeat bool
}

// Anchor is that of a heading in docs/operations/runbook.md.
type Anchor string

const (
	nodes         Anchor = "nodes"
	checks        Anchor = "checks"
	notifications Anchor = "notifications"
	pages         Anchor = "the-web-page-and-status-pages"
)

var table = map[Code]Row{
	NodeUnlisted:    {Kind: KindJoin, Runbook: nodes},
	JoinRefused:     {Kind: KindJoin, Runbook: nodes},
	JoinUnanswered:  {Kind: KindJoin, Runbook: nodes},
	JoinWithoutKey:  {Kind: KindJoin, Runbook: nodes},
	JoinFailed:      {Kind: KindJoin, Runbook: nodes},
	NodesNotApplied: {Kind: KindJoin, Runbook: nodes},

	CopiesAdding:  {Kind: KindCopies, Runbook: nodes},
	CopiesMissing: {Kind: KindCopies, Runbook: nodes},

	DiskHangs:        {Kind: KindDisk, Runbook: nodes, Grouped: true},
	DiskFull:         {Kind: KindDisk, Runbook: nodes, Grouped: true},
	DiskReadOnly:     {Kind: KindDisk, Runbook: nodes, Grouped: true},
	DiskUnwritable:   {Kind: KindDisk, Runbook: nodes, Grouped: true},
	DiskLow:          {Kind: KindDisk, Runbook: nodes, Grouped: true},
	WritesUnanswered: {Kind: KindDisk, Runbook: nodes},

	HistoryDiverged:  {Kind: KindHistory, Runbook: nodes},
	HistoryShortened: {Kind: KindHistory, Runbook: nodes},

	ClockBehind:  {Kind: KindClock, Runbook: nodes},
	ClockSetBack: {Kind: KindClock, Runbook: nodes},
	ClockDiffers: {Kind: KindClock, Runbook: nodes},

	DecidesAlone: {Kind: KindAgree, Runbook: nodes},

	NodeLacksFeatures: {Kind: KindUpgrade, Runbook: nodes},
	SafetyNetWaits:    {Kind: KindUpgrade, Runbook: nodes},

	KeyUnusable: {Kind: KindKey, Runbook: nodes},

	CredentialExpires: {Kind: KindExpiry, Runbook: nodes},

	RecordsLow:  {Kind: KindRecords, Runbook: nodes},
	RecordsFull: {Kind: KindRecords, Runbook: nodes},

	SiteUnproven: {Kind: KindSite, Runbook: nodes},

	Overloaded: {Kind: KindOverload, Runbook: checks},

	RunnerGone:   {Kind: KindPlugins, Runbook: checks},
	WorkerFailed: {Kind: KindPlugins, Runbook: checks},

	FileInvalid:       {Kind: KindConfig, Runbook: checks, Grouped: true},
	MoreFilesInvalid:  {Kind: KindConfig, Runbook: checks, Grouped: true},
	FileFlawed:        {Kind: KindConfig, Runbook: checks, Grouped: true},
	FileLacksSecret:   {Kind: KindConfig, Runbook: checks, Grouped: true, GroupedWith: ChannelLacksSecret},
	SecretDiffers:     {Kind: KindConfig, Runbook: checks},
	ListWaits:         {Kind: KindConfig, Runbook: checks, Grouped: true},
	FolderUnwatched:   {Kind: KindConfig, Runbook: checks, Grouped: true},
	ConfigUnpublished: {Kind: KindConfig, Runbook: checks, Grouped: true, NeedsMajority: true},
	FilesUnstored:     {Kind: KindConfig, Runbook: checks, Grouped: true, NeedsMajority: true},
	FilesLost:         {Kind: KindConfig, Runbook: checks},
	FilesOutdated:     {Kind: KindConfig, Runbook: checks},
	SourceWithoutNode: {Kind: KindConfig, Runbook: checks},
	NodesUnreadable:   {Kind: KindConfig, Runbook: checks},
	SettingIgnored:    {Kind: KindConfig, Runbook: checks},
	HeartbeatUnusable: {Kind: KindConfig, Runbook: checks},
	HeartbeatFails:    {Kind: KindConfig, Runbook: checks, Grouped: true},

	EditsUnpublished: {Kind: KindChecks, Runbook: checks, NeedsMajority: true},

	AlertsUnstored: {Kind: KindAlerts, Runbook: checks}, // It keeps its line without a majority, because it says how many alerts wait.

	SenderLacksKey:      {Kind: KindInbound, Runbook: checks},
	SenderSharesKey:     {Kind: KindInbound, Runbook: checks, Grouped: true},
	ResponderUnknown:    {Kind: KindInbound, Runbook: checks, Grouped: true},
	RequestUnclear:      {Kind: KindInbound, Runbook: checks},
	SenderUsesFormerKey: {Kind: KindInbound, Runbook: checks},
	RequestRefused:      {Kind: KindInbound, Runbook: checks},

	BeatPortUnusable:   {Kind: KindBeats, Runbook: checks},
	BeatSecretMissing:  {Kind: KindBeats, Runbook: checks},
	BeatSecretUnusable: {Kind: KindBeats, Runbook: checks},
	BeatsUnstored:      {Kind: KindBeats, Runbook: checks},
	AlertAsBeat:        {Kind: KindBeats, Runbook: checks, Grouped: true},

	OutageUnheard: {Kind: KindUnheard, Runbook: notifications},

	ServiceMissing: {Kind: KindService, Runbook: notifications},

	MailServerFails:    {Kind: KindMail, Runbook: notifications},
	MailServerUnusable: {Kind: KindMail, Runbook: notifications},
	MailboxRefused:     {Kind: KindMail, Runbook: notifications, Grouped: true},
	MailFromInvalid:    {Kind: KindMail, Runbook: notifications, Grouped: true},
	TokenUnrenewed:     {Kind: KindMail, Runbook: notifications},
	QueueFails:         {Kind: KindMail, Runbook: notifications, NeedsMajority: true},
	RetriesUnstored:    {Kind: KindMail, Runbook: notifications, NeedsMajority: true},

	ChannelLacksSecret: {Kind: KindChannel, Runbook: notifications, Grouped: true},
	PersonLacksSteps:   {Kind: KindChannel, Runbook: notifications},
	ChannelUnusable:    {Kind: KindChannel, Runbook: notifications, Grouped: true},
	ChannelInvalid:     {Kind: KindChannel, Runbook: notifications, Grouped: true},
	ChannelFails:       {Kind: KindChannel, Runbook: notifications, Grouped: true},
	ChannelGivenUp:     {Kind: KindChannel, Runbook: notifications, Grouped: true},
	ChatFails:          {Kind: KindChannel, Runbook: notifications, Grouped: true, GroupedWith: ChannelLacksSecret, SparesHeartbeat: true},
	CallLimitReached:   {Kind: KindChannel, Runbook: notifications, Grouped: true},
	AnswersUnread:      {Kind: KindChannel, Runbook: notifications, Grouped: true},
	AnswersShared:      {Kind: KindChannel, Runbook: notifications, Grouped: true},
	MentionsMissing:    {Kind: KindChannel, Runbook: notifications, Grouped: true},
	ButtonsMissing:     {Kind: KindChannel, Runbook: notifications, Grouped: true},

	CertificateNeedsKey:  {Kind: KindCertificate, Runbook: pages},
	CertificateMissing:   {Kind: KindCertificate, Runbook: pages},
	CertificateUnrenewed: {Kind: KindCertificate, Runbook: pages},
	CertificateExpires:   {Kind: KindCertificate, Runbook: pages},
	CertificateExpired:   {Kind: KindCertificate, Runbook: pages},

	PagePortUnusable:       {Kind: KindPage, Runbook: pages},
	SecurePortUnusable:     {Kind: KindPage, Runbook: pages},
	PageCertificateInvalid: {Kind: KindPage, Runbook: pages},
	PageSettingInvalid:     {Kind: KindPage, Runbook: pages},
	PageLostBus:            {Kind: KindPage, Runbook: pages, NeedsMajority: true},

	StatusPagesStale: {Kind: KindStatusPage, Runbook: pages, NeedsMajority: true},

	SubscriberMailFails: {Kind: KindSubscribers, Runbook: pages},
	SubscriberMailWaits: {Kind: KindSubscribers, Runbook: pages, NeedsMajority: true},
	SubscriberMailLost:  {Kind: KindSubscribers, Runbook: pages},
	SubscriptionsClosed: {Kind: KindSubscribers, Runbook: pages},
}
