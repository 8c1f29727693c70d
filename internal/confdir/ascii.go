package confdir

import (
	"golang.org/x/net/idna"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// ASCIIHost returns the form of a host's name that the DNS has, such as xn--mnchen-3ya.example for münchen.example. Ok is false if the name
// has no other form.
func ASCIIHost(name string) (ascii string, ok bool) {
	ascii, err := idna.Lookup.ToASCII(name)
	return ascii, err == nil && ascii != name && events.ValidateHost(ascii) == nil
}

// writeASCII says how to write a name with letters that only its other form may have; empty if it has none.
func writeASCII(name, verb string) string {
	ascii, ok := ASCIIHost(name)
	if !ok {
		return ""
	}
	return verb + ascii + ", as the DNS has it"
}
