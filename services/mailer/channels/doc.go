// Package channels sends notifications to the services that dmonitor supports by itself: chats, push services, incident managers,
// and any webhook. A service is a value of type service: what its file needs, what its replies mean, and how to send.
//
// Guarantees:
//
//   - Send makes one attempt, and sends the title alone if a service for people refuses the text. A notification that isn't accepted is never
//     dropped silently: the Failure says whether to try again, when at the earliest, and what somebody must correct in which file.
//   - No text of a Failure, and no error of Validate, contains the url, a token or another setting, even if the service repeats it.
//   - Secrets go only to the host in the url: redirects aren't followed. Certificates are checked.
//   - Text from plugins is escaped, and can't mention anybody. It is cut to what the service accepts.
//   - Cutting a text never removes the link that acknowledges its outages. An SMS has none.
//   - Where the service allows it, all messages about an outage form one thread, and the first one shows how the outage ended.
//     A new message or a reply notifies people of the end, because nobody is notified of a changed message.
//
// Limits:
//
//   - If the connection breaks after the service has got the request, the notification is sent again. GoAlert, Google Chat, Matrix,
//     ntfy, PagerDuty and Pushbullet recognise it by its id. The others have nothing of the kind for us, so people may see the
//     message twice.
//   - If a notification takes several requests and some fail, only this process knows which were accepted. Another node repeats them.
//   - Changing or dismissing earlier messages is tried once, and only for some seconds.
//   - A message about several outages isn't changed when they end.
//
// A wrong priority, severity, mention or answers, and an unknown key below settings, are left out, and the recipient is notified without
// them. Once a week a node tries the logins of call, discord, matrix, pushbullet, pushover, telegram and twilio, and the tokens of ntfy and
// slack. The line "Still down" names three outages, and counts the others. SMS, calls, webhooks, MQTT and incident managers don't have it.
package channels
