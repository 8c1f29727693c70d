package events

import (
	"encoding/json"
	"net/netip"
)

// Limits of a Where. Longer ones are cut.
const (
	MaxEvidence  = 12  // lines
	maxWhereText = 800 // bytes of the text, and of each line
)

// WhereKind is the part that breaks. A later release may add kinds.
type WhereKind string

// The kinds.
const (
	WhereName        WhereKind = "name"        // the name doesn't resolve, or leads to a new address
	WhereAddress     WhereKind = "address"     // some addresses fail, and others work
	WherePath        WhereKind = "path"        // the network between the nodes and the host
	WhereHost        WhereKind = "host"        // nothing answers at the address
	WherePort        WhereKind = "port"        // the port is refused, is silent while the address answers, or closes before TLS
	WhereTLS         WhereKind = "tls"         // the handshake or the certificate fails
	WhereApplication WhereKind = "application" // the nodes connect, and get no answer or a wrong one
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

// UnmarshalJSON reads a Where and cuts it to its limits. Evidence never makes a message invalid, so one that can't be read has no text.
func (w *Where) UnmarshalJSON(data []byte) error {
	type plain Where
	var read plain
	*w = (Where{})
	if json.Unmarshal(data, &read) == nil {
		if tidy := tidyWhere((*Where)(&read)); tidy != nil {
			*w = *tidy
		}
	}
	return nil
}

// tidyWhere returns a copy within the limits, or nil if it has no kind or no text.
func tidyWhere(w *Where) *Where {
	if w == nil || w.Kind == "" || !isWord(w.Kind) {
		return nil
	}
	tidy := &Where{Kind: w.Kind, Text: CleanText(w.Text, maxWhereText)}
	if tidy.Text == "" {
		return nil
	}
	for _, line := range w.Evidence[:min(len(w.Evidence), MaxEvidence)] {
		tidy.Evidence = append(tidy.Evidence, CleanText(line, maxWhereText))
	}
	if s := w.Shared; s != nil && s.Hosts > 1 && isAddress(s.Address) && isAddress(s.Router) {
		tidy.Shared = new(*s)
	}
	return tidy
}

// isAddress reports whether text is empty, or an IP address without a zone.
func isAddress(text string) bool {
	a, err := netip.ParseAddr(text)
	return text == "" || err == nil && a.Zone() == ""
}
