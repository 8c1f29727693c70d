package problem

// Row is what holds for all problems with one code.
type Row struct {
	// Kind is the word that status prints, and the heading in the runbook.
	Kind string
	// NeedsMajority is set if a lost majority can explain the problem. See FollowsLostMajority.
	NeedsMajority bool
	// Grouped is set if subjects with the same cause share a line, which ends with "the same for". Leave it out if the remedy for
	// one subject doesn't show what to do for the others.
	Grouped bool
	// GroupedWith is the code with which another service reports the same subject and cause; empty: none does.
	GroupedWith Code
	// SparesHeartbeat is set if the outgoing heartbeat goes on although the problem is urgent.
	SparesHeartbeat bool
	// SparesReady is set if /readyz stays OK although the problem is urgent. The node's outgoing heartbeat stops all the same.
	SparesReady bool
}

var table = map[Code]Row{
	NodeUnlisted:    {Kind: KindJoin},
	JoinRefused:     {Kind: KindJoin},
	JoinUnanswered:  {Kind: KindJoin},
	JoinWithoutKey:  {Kind: KindJoin},
	JoinFailed:      {Kind: KindJoin},
	NodesNotApplied: {Kind: KindJoin},

	CopiesAdding:  {Kind: KindCopies},
	CopiesMissing: {Kind: KindCopies},

	DiskHangs:        {Kind: KindDisk, Grouped: true},
	DiskFull:         {Kind: KindDisk, Grouped: true},
	DiskReadOnly:     {Kind: KindDisk, Grouped: true},
	DiskUnwritable:   {Kind: KindDisk, Grouped: true},
	DiskLow:          {Kind: KindDisk, Grouped: true},
	WritesUnanswered: {Kind: KindDisk},

	NodeKeepsDying: {Kind: KindCrashes, SparesReady: true},

	HistoryDiverged:  {Kind: KindHistory},
	HistoryShortened: {Kind: KindHistory},

	ClockBehind:  {Kind: KindClock},
	ClockSetBack: {Kind: KindClock},
	ClockDiffers: {Kind: KindClock},

	ResolverDead: {Kind: KindResolver, Grouped: true},

	NodeOffline: {Kind: KindOffline},

	DecidesAlone: {Kind: KindAgree},

	NodeLacksFeatures: {Kind: KindUpgrade},

	KeyUnusable: {Kind: KindKey},
	KeyLost:     {Kind: KindKey},

	CredentialExpires: {Kind: KindExpiry},

	RecordsLow:  {Kind: KindRecords},
	RecordsFull: {Kind: KindRecords},

	SiteUnproven: {Kind: KindSite},

	Overloaded: {Kind: KindOverload},

	NotificationsBehind: {Kind: KindBacklog},
	DecisionsStalled:    {Kind: KindBacklog, SparesReady: true},

	RunnerGone:   {Kind: KindPlugins},
	WorkerFailed: {Kind: KindPlugins},

	FileInvalid:       {Kind: KindConfig, Grouped: true},
	MoreFilesInvalid:  {Kind: KindConfig, Grouped: true},
	FileFlawed:        {Kind: KindConfig, Grouped: true},
	FileLacksSecret:   {Kind: KindConfig, Grouped: true, GroupedWith: ChannelLacksSecret},
	SecretDiffers:     {Kind: KindConfig},
	ListWaits:         {Kind: KindConfig, Grouped: true},
	FolderUnwatched:   {Kind: KindConfig, Grouped: true},
	ConfigUnpublished: {Kind: KindConfig, Grouped: true, NeedsMajority: true},
	FilesUnstored:     {Kind: KindConfig, Grouped: true, NeedsMajority: true},
	FilesLost:         {Kind: KindConfig},
	FilesOutdated:     {Kind: KindConfig},
	SourceWithoutNode: {Kind: KindConfig},
	NodesUnreadable:   {Kind: KindConfig},
	SettingIgnored:    {Kind: KindConfig},
	HeartbeatUnusable: {Kind: KindConfig},
	HeartbeatFails:    {Kind: KindConfig, Grouped: true},

	EditsUnpublished: {Kind: KindChecks, NeedsMajority: true},

	AlertsUnstored: {Kind: KindAlerts}, // It keeps its line without a majority, because it says how many alerts wait.

	SenderLacksKey:      {Kind: KindInbound},
	SenderSharesKey:     {Kind: KindInbound, Grouped: true},
	ResponderUnknown:    {Kind: KindInbound, Grouped: true},
	RequestUnclear:      {Kind: KindInbound},
	SenderUsesFormerKey: {Kind: KindInbound},
	RequestRefused:      {Kind: KindInbound},

	BeatPortUnusable:   {Kind: KindBeats},
	BeatSecretMissing:  {Kind: KindBeats},
	BeatSecretUnusable: {Kind: KindBeats},
	BeatsUnstored:      {Kind: KindBeats},
	AlertAsBeat:        {Kind: KindBeats, Grouped: true},

	OutageUnheard: {Kind: KindUnheard},

	ServiceMissing: {Kind: KindService},

	MailServerFails:    {Kind: KindMail},
	MailServerUnusable: {Kind: KindMail},
	MailboxRefused:     {Kind: KindMail, Grouped: true},
	MailFromInvalid:    {Kind: KindMail, Grouped: true},
	TokenUnrenewed:     {Kind: KindMail},
	QueueFails:         {Kind: KindMail, NeedsMajority: true},
	RetriesUnstored:    {Kind: KindMail, NeedsMajority: true},

	ChannelLacksSecret: {Kind: KindChannel, Grouped: true},
	PersonLacksSteps:   {Kind: KindChannel},
	ChannelUnusable:    {Kind: KindChannel, Grouped: true},
	ChannelInvalid:     {Kind: KindChannel, Grouped: true},
	SettingLeftOut:     {Kind: KindChannel, Grouped: true},
	ChannelFails:       {Kind: KindChannel, Grouped: true},
	ChannelGivenUp:     {Kind: KindChannel, Grouped: true},
	ChatFails:          {Kind: KindChannel, Grouped: true, GroupedWith: ChannelLacksSecret, SparesHeartbeat: true},
	CallLimitReached:   {Kind: KindChannel, Grouped: true},
	AnswersUnread:      {Kind: KindChannel, Grouped: true},
	AnswersShared:      {Kind: KindChannel, Grouped: true},
	MentionsMissing:    {Kind: KindChannel, Grouped: true},
	ButtonsMissing:     {Kind: KindChannel, Grouped: true},

	CertificateNeedsKey:  {Kind: KindCertificate},
	CertificateMissing:   {Kind: KindCertificate},
	CertificateUnrenewed: {Kind: KindCertificate},
	CertificateExpires:   {Kind: KindCertificate},
	CertificateExpired:   {Kind: KindCertificate},

	PagePortUnusable:       {Kind: KindPage},
	SecurePortUnusable:     {Kind: KindPage},
	PageCertificateInvalid: {Kind: KindPage},
	PageSettingInvalid:     {Kind: KindPage},
	PageLostBus:            {Kind: KindPage, NeedsMajority: true},

	StatusPagesStale: {Kind: KindStatusPage, NeedsMajority: true},

	SubscriberMailFails: {Kind: KindSubscribers},
	SubscriberMailWaits: {Kind: KindSubscribers, NeedsMajority: true},
	SubscriberMailLost:  {Kind: KindSubscribers},
	SubscriptionsClosed: {Kind: KindSubscribers},
}
