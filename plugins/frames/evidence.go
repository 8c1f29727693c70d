package frames

import (
	"bytes"
	"encoding/json"
)

// A prober sets the variable EvidenceVariable only for a plugin that is one of dmonitor's programs. The plugin then writes one more line before its
// output: EvidenceMark, and the JSON of a result's probe. That works in a worker and in a program, and whichever side is older. No server can
// write such a line, because the usual output has no control characters.
const (
	EvidenceVariable = "DMONITOR_EVIDENCE"
	EvidenceMark     = '\x1e'
)

// CutEvidence separates the JSON of the evidence, if there is any, from the output of an included plugin.
func CutEvidence(output []byte) (evidence, rest []byte) {
	if len(output) == 0 || output[0] != EvidenceMark {
		return nil, output
	}
	evidence, rest, _ = bytes.Cut(output[1:], []byte("\n"))
	return evidence, rest
}

// repeatableEnd is the end of the evidence of a failed run that the prober may repeat for the other addresses of its name. It is no part of
// the probe, and a reader that doesn't know the key ignores it.
const repeatableEnd = `,"repeatable":true}`

// MarkRepeatable adds that mark to bytes that end with the JSON of a probe. It may overwrite them.
func MarkRepeatable(b []byte) []byte {
	if bytes.HasSuffix(b, []byte("{}")) {
		return b
	}
	return append(bytes.TrimSuffix(b, []byte("}")), repeatableEnd...)
}

// CutRepeatable returns the evidence without that mark, and whether it was there.
func CutRepeatable(evidence []byte) (probe []byte, repeatable bool) {
	if probe, repeatable = bytes.CutSuffix(evidence, []byte(repeatableEnd)); repeatable {
		probe = append(bytes.Clone(probe), '}')
	}
	return probe, repeatable
}

// replyKey begins the explanation of a failed reply, which comes before the mark of MarkRepeatable. It is no
// part of the probe, because probes are copied into outage events. A reader that doesn't know the key ignores it.
const replyKey = `,"reply":`

// AddExplanation adds the explanation of a failed reply, if there is one, to bytes that end with the JSON of a probe. It may overwrite them.
func AddExplanation(b []byte, reply string) []byte {
	if reply == "" || bytes.HasSuffix(b, []byte("{}")) {
		return b
	}
	quoted, _ := json.Marshal(reply) // A string can always be encoded.
	b = append(bytes.TrimSuffix(b, []byte("}")), replyKey...)
	return append(append(b, quoted...), '}')
}

// ReadExplanation returns what AddExplanation has added to the evidence.
func ReadExplanation(evidence []byte) string {
	if !bytes.Contains(evidence, []byte(replyKey)) { // Healthy checks shouldn't pay for the decoding.
		return ""
	}
	var read struct {
		Reply string `json:"reply"`
	}
	_ = json.Unmarshal(evidence, &read) // Broken evidence has no reply.
	return read.Reply
}

// AddressVariable has the address from the host's _host. Only included plugins get it.
const AddressVariable = "DMONITOR_ADDRESS"
