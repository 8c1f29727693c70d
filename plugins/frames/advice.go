package frames

import (
	"bytes"
	"slices"
)

// Advice is what a plugin that has failed says about another try. It is the first key of the evidence, or its only one. It is no part of
// the probe, and a reader that doesn't know the key ignores it.
type Advice string

// A reader takes an unknown word for RetryIfAsked.
const (
	RetryIfAsked  Advice = ""
	RetryHarmless Advice = "harmless"
	RetryNever    Advice = "never"
)

const adviceStart = `{"retry":"`

// AddAdvice returns the JSON of the evidence, which may be empty, with the advice.
func AddAdvice(evidence []byte, a Advice) []byte {
	switch {
	case a == RetryIfAsked:
		return evidence
	case len(evidence) <= len("{}"):
		return []byte(adviceStart + a + `"}`)
	}
	return append([]byte(adviceStart+a+`",`), evidence[1:]...)
}

// CutAdvice undoes AddAdvice.
func CutAdvice(evidence []byte) ([]byte, Advice) {
	rest, found := bytes.CutPrefix(evidence, []byte(adviceStart))
	if !found {
		return evidence, RetryIfAsked
	}
	word, rest, _ := bytes.Cut(rest, []byte(`"`))
	if fields, more := bytes.CutPrefix(rest, []byte(",")); more {
		return slices.Concat([]byte("{"), fields), Advice(word)
	}
	return nil, Advice(word)
}
