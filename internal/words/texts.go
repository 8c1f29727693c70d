package words

// The keys.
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
	Changed       Key = "changed"
	Begun         Key = "begun"
	Completed     Key = "completed"
	CalledOff     Key = "called_off"
	PlannedTitle  Key = "planned_title"
	PlannedText   Key = "planned_text"
	MovedText     Key = "moved_text"
	ChangedText   Key = "changed_text"
	BegunText     Key = "begun_text"
	CompletedText Key = "completed_text"
	CalledOffText Key = "called_off_text"

	MailAffected Key = "mail_affected"
	MailBegan    Key = "mail_began"
	MailUpdated  Key = "mail_updated"
	MailLink     Key = "mail_link"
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
	TitleSome:     {"Problem with {components}", "Störung: {components}"},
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

	Planned:       {"Planned maintenance", "Geplante Wartung"},
	Moved:         {"Maintenance moved", "Wartung verschoben"},
	Changed:       {"Maintenance changed", "Wartung geändert"},
	Begun:         {"Maintenance in progress", "Wartung läuft"},
	Completed:     {"Maintenance completed", "Wartung beendet"},
	CalledOff:     {"Maintenance cancelled", "Wartung abgesagt"},
	PlannedTitle:  {"Planned maintenance", "Geplante Wartung"},
	PlannedText:   {"From {from} to {until}.", "Von {from} bis {until}."},
	MovedText:     {"The new time is from {from} to {until}.", "Der neue Termin ist von {from} bis {until}."},
	ChangedText:   {"It now affects {components}, from {from} to {until}.", "Sie betrifft jetzt {components}, von {from} bis {until}."},
	BegunText:     {"The maintenance has begun. It is planned until {until}.", "Die Wartung hat begonnen. Sie ist bis {until} geplant."},
	CompletedText: {"The maintenance is over.", "Die Wartung ist beendet."},
	CalledOffText: {"The maintenance from {from} to {until} is cancelled.", "Die Wartung von {from} bis {until} ist abgesagt."},

	MailAffected: {"Affected: {components}", "Betroffen: {components}"},
	MailBegan:    {"Began: {time}", "Beginn: {time}"},
	MailUpdated:  {"Updated: {time}", "Stand: {time}"},
	MailLink:     {"Current status: {url}", "Aktueller Status: {url}"},
}
