// Package digest decides and writes what people should know although it is no outage: warnings and partial outages. It is pure: findings,
// a recipient's record and the time go in, and the next record and its bulletins come out.
//
// What holds:
//
//   - People get one text about all that is new (View.Next). The record alone says what is new in it, so every mailer writes the same.
//   - What a silence or maintenance suppresses is sent when that ends, if it still holds.
//   - The daily digest also lists the outages that were too short for their `for` (ShortOutages).
//   - An incident manager gets one incident for each finding, and its end if and after it got the beginning (View.Incidents).
//
// # Incidents for warnings
//
//   - dmonitor resolves the incident when the warning ends or turns into an outage, which has its own incident. A warning that comes back
//     gets a new incident.
//   - The incident is resolved even if you have changed `warnings` or `hosts`, or if a fault left it unknown whether the incident was
//     opened. Keep the recipient's file until then: the file says how to reach the service.
//   - At most 2,000 such incidents are open at each incident manager. Further warnings wait.
package digest
