// Package chat decides how a chat shows who has acknowledged its outages. It is pure.
//
// This is a courtesy, and no notification: it has no notice and no delivery, nothing waits for it, and its failure is only logged. Mailers
// act only on remarks that they hear being stored, so a restart repeats nothing.
//
// All mailers hear the remarks in the same order, and gather them until there is a pause. Then each tries to store the id of its last remark
// in one record, and the first one shows them. If that mailer dies, they are lost. One that lags behind the others may double a line.
//
// An edit may overtake the edit for the outage's end. So a mailer looks at the outage again after each edit, and corrects the message.
//
// An edited message keeps its link and buttons. The chat gets a line instead if the message is about several outages, reminders have
// followed it, or more than three messages would change at once. A chat that is one person's step gets only edits, because a line could
// wake her. Many acknowledgements at once are one line, and while they keep coming, the chat lags by about half a minute. An undone
// acknowledgement adds a line, and so does the acknowledgement of an outage that has ended.
package chat
