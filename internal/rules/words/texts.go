package words

// The keys that Go code names. The template of the pages names the others.
const (
	And Key = "and"

	Operational   Key = "operational"
	Maintenance   Key = "maintenance"
	Unknown       Key = "unknown"
	PartialOutage Key = "partial_outage"
	MajorOutage   Key = "major_outage"
	Incident      Key = "incident"

	Detected      Key = "detected"
	Investigating Key = "investigating"
	Identified    Key = "identified"
	Monitoring    Key = "monitoring"
	Resolved      Key = "resolved"
	Closed        Key = "closed"
	Withdrawn     Key = "withdrawn"

	TitleNone     Key = "title_none"
	TitleSome     Key = "title_some"
	TitleMany     Key = "title_many"
	DetectedText  Key = "detected_text"
	RecoveredText Key = "recovered_text"
	ClosedText    Key = "closed_text"
	OpenedText    Key = "opened_text"
	ResolvedText  Key = "resolved_text"
	WithdrawnText Key = "withdrawn_text"

	Planned       Key = "planned"
	Moved         Key = "moved"
	NewEnd        Key = "new_end"
	Changed       Key = "changed"
	Begun         Key = "begun"
	Completed     Key = "completed"
	CalledOff     Key = "called_off"
	PlannedTitle  Key = "planned_title"
	PlannedText   Key = "planned_text"
	MovedText     Key = "moved_text"
	NewEndText    Key = "new_end_text"
	ChangedText   Key = "changed_text"
	BegunText     Key = "begun_text"
	CompletedText Key = "completed_text"
	CalledOffText Key = "called_off_text"

	MailDaily    Key = "mail_daily"
	MailAffected Key = "mail_affected"
	MailBegan    Key = "mail_began"
	MailUpdated  Key = "mail_updated"
	MailLink     Key = "mail_link"

	ReportTitle     Key = "report_title"
	ReportDays      Key = "report_days"
	ReportIncidents Key = "report_incidents"
	ReportMore      Key = "report_more"

	SignupHint        Key = "signup_hint"
	SignupAsked       Key = "signup_asked"
	SignupInvalid     Key = "signup_invalid"
	SignupLater       Key = "signup_later"
	SignupFull        Key = "signup_full"
	SignupBadLink     Key = "signup_bad_link"
	SignupExpired     Key = "signup_expired"
	SignupConfirm     Key = "signup_confirm"
	SignupConfirmText Key = "signup_confirm_text"
	SignupConfirmed   Key = "signup_confirmed"
	SignupLeave       Key = "signup_leave"
	SignupLeaveText   Key = "signup_leave_text"
	SignupLeft        Key = "signup_left"
	SignupLeftFormer  Key = "signup_left_former"
	SignupMailText    Key = "signup_mail_text"
	SignupMailIgnore  Key = "signup_mail_ignore"
	SignupMailWhy     Key = "signup_mail_why"

	PageTitle     Key = "page_title"
	CalendarTitle Key = "calendar_title"
	UnknownText   Key = "unknown_text"
	Unread        Key = "unread"
	Starting      Key = "starting"
	Corrected     Key = "corrected"
	Affects       Key = "affects"
	NoData        Key = "no_data"
	Interruptions Key = "interruptions"
	Services      Key = "services"
	Since         Key = "since"
	BeganResolved Key = "began_resolved"
	NoIncidents   Key = "no_incidents"
	CurrentStatus Key = "current_status"
)

// text is a text in each included language.
type text struct{ en, de string }

var texts = map[Key]text{
	And: {"{first} and {last}", "{first} und {last}"},

	Operational:   {"Operational", "In Betrieb"},
	Maintenance:   {"Maintenance", "Wartung"},
	Unknown:       {"Unknown", "Unbekannt"},
	PartialOutage: {"Partial outage", "Teilausfall"},
	MajorOutage:   {"Major outage", "Ausfall"},
	Incident:      {"Open incident", "Offene Störung"},

	Detected:      {"Detected", "Erkannt"},
	Investigating: {"Investigating", "Wird untersucht"},
	Identified:    {"Identified", "Ursache gefunden"},
	Monitoring:    {"Monitoring", "Wird beobachtet"},
	Resolved:      {"Resolved", "Behoben"},
	Closed:        {"Closed", "Geschlossen"},
	Withdrawn:     {"Withdrawn", "Zurückgezogen"},

	TitleNone:     {"Service disruption", "Störung"},
	TitleSome:     {"Problem with {components}", "Störung bei {components}"},
	TitleMany:     {"Problem with {number} services", "Störung bei {number} Diensten"},
	DetectedText:  {"Our monitoring found a problem with {components}.", "Unsere Überwachung hat eine Störung erkannt: {components}."},
	RecoveredText: {"Our monitoring shows that the problem is over.", "Unsere Überwachung zeigt, dass die Störung vorbei ist."},
	ClosedText: {
		"We have changed our monitoring, so it can't tell how this incident ended. The status page shows the current status.",
		"Wir haben unsere Überwachung geändert. Sie kann deshalb nicht sagen, wie diese Störung ausging. Die Statusseite zeigt den aktuellen Stand.",
	},
	OpenedText:    {"We are looking into it.", "Wir untersuchen das Problem."},
	ResolvedText:  {"This incident is resolved.", "Die Störung ist behoben."},
	WithdrawnText: {"We reported this incident by mistake.", "Wir haben diese Störung irrtümlich gemeldet."},

	Planned:      {"Planned maintenance", "Geplante Wartung"},
	Moved:        {"Maintenance moved", "Wartung verschoben"},
	NewEnd:       {"Maintenance has a new end", "Wartung hat ein neues Ende"},
	Changed:      {"Maintenance changed", "Wartung geändert"},
	Begun:        {"Maintenance in progress", "Wartung läuft"},
	Completed:    {"Maintenance completed", "Wartung beendet"},
	CalledOff:    {"Maintenance cancelled", "Wartung abgesagt"},
	PlannedTitle: {"Planned maintenance", "Geplante Wartung"},
	PlannedText:  {"From {from} to {until}.", "Von {from} bis {until}."},
	MovedText: {
		"The maintenance that was planned for {old_from} is now from {from} to {until}.", "Die Wartung, die für {old_from} geplant war, ist jetzt von {from} bis {until}.",
	},
	NewEndText:    {"It is now planned until {until}.", "Sie ist jetzt bis {until} geplant."},
	ChangedText:   {"It now affects {components}, from {from} to {until}.", "Sie betrifft jetzt {components}, von {from} bis {until}."},
	BegunText:     {"The maintenance has begun. It is planned until {until}.", "Die Wartung hat begonnen. Sie ist bis {until} geplant."},
	CompletedText: {"The maintenance is over.", "Die Wartung ist beendet."},
	CalledOffText: {"The maintenance from {from} to {until} is cancelled.", "Die Wartung von {from} bis {until} ist abgesagt."},

	MailDaily:    {"The same applies daily from then on.", "Das gilt von da an täglich."},
	MailAffected: {"Affected: {components}", "Betroffen: {components}"},
	MailBegan:    {"Began: {time}", "Beginn: {time}"},
	MailUpdated:  {"Updated: {time}", "Stand: {time}"},
	MailLink:     {"Current status: {url}", "Aktueller Status: {url}"},

	ReportTitle:     {"Availability in {month} {year}", "Verfügbarkeit im {month} {year}"},
	ReportDays:      {"measured on {number} of {all} days", "gemessen an {number} von {all} Tagen"},
	ReportIncidents: {"Incidents", "Störungen"},
	ReportMore:      {"More incidents: {number}", "Weitere Störungen: {number}"},
	reportMonths: {
		"January, February, March, April, May, June, July, August, September, October, November, December",
		"Januar, Februar, März, April, Mai, Juni, Juli, August, September, Oktober, November, Dezember",
	},

	"headline_operational":    {"All services are operational", "Alle Dienste sind in Betrieb"},
	"headline_maintenance":    {"Maintenance is in progress", "Eine Wartung läuft"},
	"headline_incident":       {"We are working on an incident", "Wir arbeiten an einer Störung"},
	"headline_unknown":        {"The current status is not known", "Der aktuelle Status ist nicht bekannt"},
	"headline_partial_outage": {"Some services are down", "Einige Dienste sind gestört"},
	"headline_major_outage":   {"All services are down", "Alle Dienste sind ausgefallen"},
	"one_operational":         {"{number} of {all} services is operational.", "{number} von {all} Diensten ist in Betrieb."},
	"some_operational":        {"{number} of {all} services are operational.", "{number} von {all} Diensten sind in Betrieb."},
	"updated":                 {"Updated {time}.", "Stand: {time}."},
	"outdated":                {"This page is out of date", "Diese Seite ist nicht aktuell"},
	"outdated_text": {
		"It was last updated on {time}. The current status may be different.", "Ihr letzter Stand ist vom {time}. Der Status kann sich inzwischen geändert haben.",
	},
	UnknownText: {"The current status is not known.", "Der aktuelle Status ist nicht bekannt."},
	Unread: {
		"Incidents and maintenance can't be read right now. Try again in a moment.",
		"Störungen und Wartungen lassen sich gerade nicht abrufen. Bitte versuchen Sie es gleich noch einmal.",
	},
	Starting: {"This server has just started. Try again in a moment.", "Dieser Server ist gerade gestartet. Bitte versuchen Sie es gleich noch einmal."},

	PageTitle:       {"{title} status", "Status von {title}"},
	"history_title": {"{title} status: history", "Status von {title}: Verlauf"},
	CalendarTitle:   {"{title} maintenance", "Wartungen bei {title}"},
	"website":       {"Go to the website", "Zur Website"},
	"times_utc":     {"All times are UTC.", "Alle Zeiten sind in UTC."},
	"times_local":   {"Times are in your time zone, {zone}.", "Die Zeiten gelten für Ihre Zeitzone, {zone}."},
	"monitored_by":  {"Monitored by dmonitor.", "Überwacht mit dmonitor."},

	Services:         {"Services", "Dienste"},
	"availability":   {"Availability over 90 days", "Verfügbarkeit über 90 Tage"},
	"component_days": {"{component}, last 90 days", "{component}, letzte 90 Tage"},
	"first_day":      {"90 days ago", "Vor 90 Tagen"},
	"today":          {"Today (UTC)", "Heute (UTC)"},
	NoData:           {"No data", "Keine Daten"},
	Interruptions:    {"with brief interruptions", "mit kurzen Unterbrechungen"},

	Since:               {"Since {time}", "Seit {time}"},
	BeganResolved:       {"{time}, resolved after {duration}", "{time}, behoben, Dauer: {duration}"},
	"resolved_after":    {"Resolved after {duration}", "Behoben, Dauer: {duration}"},
	Corrected:           {"corrected", "korrigiert"},
	"past_incidents":    {"Past incidents", "Frühere Störungen"},
	"no_past_incidents": {"No past incidents in the last 90 days.", "Keine früheren Störungen in den letzten 90 Tagen."},
	"full_history":      {"Full history", "Ganzer Verlauf"},
	"all_incidents":     {"Incidents of the last 90 days", "Störungen der letzten 90 Tage"},
	NoIncidents:         {"No incidents.", "Keine Störungen."},
	CurrentStatus:       {"Current status", "Aktueller Status"},

	"upcoming":         {"Upcoming maintenance", "Anstehende Wartung"},
	Affects:            {"Affects {components}.", "Betrifft {components}."},
	"more_maintenance": {"More planned maintenance: {number}", "Weitere geplante Wartungen: {number}"},
	"add_to_calendar":  {"Add to calendar", "In den Kalender"},
	"calendar_link":    {"Calendar", "Kalender"},
	"is_planned":       {"Planned", "Geplant"},
	"is_begun":         {"In progress", "Läuft"},
	"is_completed":     {"Completed", "Beendet"},
	"is_called_off":    {"Cancelled", "Abgesagt"},

	"get_updates":    {"Get updates", "Abonnieren"},
	"subscribe":      {"Subscribe", "Benachrichtigungen"},
	"subscribe_text": {"Sign up, and we send you each update.", "Melden Sie sich an, dann schicken wir Ihnen jede neue Meldung."},
	"feed":           {"Atom feed", "Atom-Feed"},
	"feed_text": {
		"Copy this address into a feed reader or a chat program to get each update.",
		"Kopieren Sie diese Adresse in einen Feedreader oder ein Chatprogramm, um jede neue Meldung zu bekommen.",
	},
	"calendar": {"Maintenance calendar", "Wartungskalender"},
	"calendar_text": {
		"Subscribe to this address in your calendar to see planned maintenance there.",
		"Abonnieren Sie diese Adresse in Ihrem Kalender, um geplante Wartungen dort zu sehen.",
	},
	"json":      {"JSON", "JSON"},
	"json_text": {"Programs read the current status here, in Statuspage's format.", "Programme lesen hier den aktuellen Status, im Format von Statuspage."},
	"badges":    {"Badges", "Statusbilder"},
	"badges_text": {
		"These small pictures show the status of all services, or of one, in a README or on a website.",
		"Diese kleinen Bilder zeigen den Status aller Dienste oder eines einzelnen, etwa auf einer Website.",
	},
	"dots_text": {"Replace the dots with the address of the status page.", "Ersetzen Sie die Punkte durch die Adresse der Statusseite."},

	"signup_email":  {"Your email address", "Ihre E-Mail-Adresse"},
	"signup_button": {"Subscribe", "Abonnieren"},
	SignupHint: {
		"We send you a link to confirm. You can unsubscribe in each email.",
		"Wir schicken Ihnen einen Link zum Bestätigen. In jeder E-Mail können Sie sich wieder abmelden.",
	},
	SignupAsked: {
		"Check your inbox, and your spam folder. Open the link in our email to confirm. We send that email once a day at most.",
		"Sehen Sie in Ihr Postfach, auch in den Spam-Ordner. Öffnen Sie zum Bestätigen den Link in unserer E-Mail. Wir schicken sie höchstens einmal am Tag.",
	},
	SignupInvalid: {
		"We can't use this address. Enter one such as name@example.com.",
		"Diese Adresse können wir nicht verwenden. Geben Sie eine Adresse wie name@example.com ein.",
	},
	SignupLater: {"That didn't work just now. Please try again later.", "Das hat gerade nicht geklappt. Bitte versuchen Sie es später noch einmal."},
	SignupFull: {
		"This page can't take more subscribers. You can follow its feed instead.",
		"Diese Seite kann keine weiteren Abonnenten aufnehmen. Sie können stattdessen ihrem Feed folgen.",
	},
	SignupBadLink: {
		"This link isn't valid. Copy all of it from our latest email.",
		"Dieser Link ist ungültig. Kopieren Sie ihn vollständig aus unserer neuesten E-Mail.",
	},
	SignupExpired: {
		"This link has expired. Enter your address to get a new one.",
		"Dieser Link ist abgelaufen. Geben Sie Ihre Adresse ein, um einen neuen zu bekommen.",
	},
	SignupConfirm: {"Confirm subscription", "Abonnement bestätigen"},
	SignupConfirmText: {
		"One more step: confirm that you want the updates of {title} by email.",
		"Noch ein Schritt: Bestätigen Sie, dass Sie die Meldungen von {title} per E-Mail bekommen möchten.",
	},
	SignupConfirmed: {"You are subscribed. We send you each update from now on.", "Sie sind angemeldet. Ab jetzt schicken wir Ihnen jede neue Meldung."},
	SignupLeave:     {"Unsubscribe", "Abmelden"},
	SignupLeaveText: {"Do you want to stop the emails from {title}?", "Möchten Sie keine E-Mails von {title} mehr bekommen?"},
	SignupLeft:      {"You are unsubscribed, and we have deleted your address.", "Sie sind abgemeldet, und wir haben Ihre Adresse gelöscht."},
	SignupLeftFormer: {
		"We have deleted your address from this list, which is no longer in use. If you still get emails, use the link in the latest one.",
		"Wir haben Ihre Adresse aus dieser Liste gelöscht, die nicht mehr benutzt wird. Falls noch E-Mails kommen, nutzen Sie den Link in der neuesten.",
	},
	SignupMailText: {
		"Somebody has asked us to send the status updates of {title} to this address. If that was you, please confirm within two days.",
		"Jemand hat die Statusmeldungen von {title} für diese Adresse bestellt. Wenn Sie das waren, bestätigen Sie es bitte innerhalb von zwei Tagen.",
	},
	SignupMailIgnore: {"If it wasn't you, just ignore this email.", "Wenn Sie das nicht waren, ignorieren Sie diese E-Mail einfach."},
	SignupMailWhy: {
		"You get this email because you subscribed to the status updates of {title}.",
		"Sie bekommen diese E-Mail, weil Sie die Statusmeldungen von {title} abonniert haben.",
	},

	months: {
		"Jan, Feb, Mar, Apr, May, Jun, Jul, Aug, Sep, Oct, Nov, Dec", "Jan., Feb., März, Apr., Mai, Juni, Juli, Aug., Sept., Okt., Nov., Dez.",
	},
	weekdays:    {"Mon, Tue, Wed, Thu, Fri, Sat, Sun", "Mo., Di., Mi., Do., Fr., Sa., So."},
	date:        {"{day} {month}", "{day}. {month}"},
	dateYear:    {"{day} {month} {year}", "{day}. {month} {year}"},
	dateWeekday: {"{weekday} {day} {month}", "{weekday}, {day}. {month}"},
	dateTime:    {"{date}, {time}", "{date}, {time}"},
	between:     {"{from} to {until}", "{from} bis {until}"},
	underMinute: {"less than a minute", "weniger als eine Minute"},
	minutes:     {"{minutes} min", "{minutes} Min."},
	hours:       {"{hours} h {minutes} min", "{hours} Std. {minutes} Min."},
	days:        {"{days} days", "{days} Tage"},
	decimalMark: {".", ","},
}
