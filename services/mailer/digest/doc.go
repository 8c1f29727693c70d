// Package digest decides and writes what people should know although it wakes nobody, such as warnings. It is pure: findings,
// a recipient's record and the time go in, and the next record and its bulletins come out.
//
// What holds:
//
//   - People get one text about all that is new (View.Next). The record alone says what is new in it, so every mailer writes the same.
//   - What a silence or maintenance suppresses is sent when that ends, if it still holds.
//   - The daily digest also lists the outages that were too short for their `for` (ShortOutages). Alone, they are news only if a check has had
//     three within a day. Otherwise they wait five days for other news.
//   - An acknowledged outage is news after a day, and then once a week (Forgotten). Whoever comes on call learns of it at once (Arrivals).
//   - An incident manager gets one incident for each finding, and its end if and after it got the beginning (View.Incidents).
//
// An incident is resolved when its warning ends or becomes an outage, even if the recipient's `warnings` or `hosts` have changed. That
// needs the recipient's file, which says how to reach the service. At most 2,000 incidents are open at each incident manager, and further
// warnings wait.
package digest
