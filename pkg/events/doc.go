// Package events defines everything that dmonitor sends or stores: each message, subject, stream and bucket is defined here
// once, and functions of this package build and parse them. It imports no library.
//
// Other tools may rely on the JSON of outage events, which docs/reference/events.md describes. No Go name is promised.
//
// Guarantees:
//
//   - Encode first cleans a message (text, times, empty lists; see there), then returns an error if the message still breaks a
//     rule of this package. Decode reads back exactly what Encode left in the message.
//   - Decode trusts nothing: it checks sizes, names, enums, UTF-8, and that the message belongs on the subject it was published
//     on. The bus restricts who may publish where, so a node can only send messages in its own name.
//   - Decode ignores unknown fields, so newer members can add some. It refuses a message of a newer major version (field "v")
//     with ErrVersion, and an unknown event or kind of trouble with ErrEvent. A reader leaves such messages to newer members.
//     All other enums can only grow with the major version.
//   - A host, test, site or node name that passed its Validate function is safe in a subject, as a file name and as an argument.
package events
