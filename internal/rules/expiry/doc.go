// Package expiry decides when people are warned that something will run out: a token or a credentials file that is in use, or the room in
// the stream RECORDS. It is pure. Package watch collects the facts, and the mailer puts the warnings into the operators' digest.
//
// Nobody stores tokens or credentials, so the nodes share one Record of those that they have seen in use. What holds:
//
//   - The warning begins 30 days before the end, also for a script that runs only once a month.
//   - It ends when a credential of the same name with a later end is used. If the old one is used again after that, it comes back.
//   - After the end it says so, until the credential is replaced or revoked, or nobody has tried it for 35 days.
//   - A credential that was made for a day or less gets no warning.
//   - A credential that is used all the time changes the record once an hour.
//
// A team may replace a token every week. So the warning about a replacement begins after half of its life at the earliest.
package expiry
