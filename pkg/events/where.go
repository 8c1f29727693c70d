package events

// WhereKind is the part that breaks. A later release may add kinds.
type WhereKind string

// The kinds.
const (
	WhereName        WhereKind = "name"        // the name doesn't resolve
	WhereAddress     WhereKind = "address"     // some addresses fail, and others work
	WherePath        WhereKind = "path"        // the network between the nodes and the host
	WhereHost        WhereKind = "host"        // nothing on the host answers
	WherePort        WhereKind = "port"        // the host answers, and the port is refused or silent
	WhereTLS         WhereKind = "tls"         // the handshake or the certificate fails
	WhereApplication WhereKind = "application" // the server gives no answer, or a wrong one
)

// Where says where a check breaks. There is one only if the evidence allows a conclusion.
type Where struct {
	Kind     WhereKind `json:"kind"`
	Text     string    `json:"text"`               // for people; with Shared it has a second sentence
	Shared   *Shared   `json:"shared,omitempty"`   // nil unless several hosts failed together
	Evidence []string  `json:"evidence,omitempty"` // for people: the facts from which it follows
}

// Shared is what several hosts that failed together have in common.
type Shared struct {
	Hosts   int    `json:"hosts"`             // including this one
	Address string `json:"address,omitempty"` // the address that they all have
	Router  string `json:"router,omitempty"`  // or the last router that answers for all of them
}
