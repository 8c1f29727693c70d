package frames

import "bytes"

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
