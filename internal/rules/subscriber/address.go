package subscriber

import (
	"errors"
	"strings"
)

// Address is a mail address without a name. Its domain is in lower case.
type Address string

// The limits of RFC 5321, in bytes.
const (
	maxAddress = 254
	maxLocal   = 64
	maxLabel   = 63
)

// ErrAddress is the error of ParseAddress. It doesn't repeat the text, which may be somebody's address.
var ErrAddress = errors.New("want one mail address, such as ann@example.com")

// ParseAddress reads an address in ASCII. Strangers write it, so it refuses the forms that make a mail server do more than deliver: quotes,
// routes with % or !, pipes, paths, IP addresses, and the users of the server's own machine.
func ParseAddress(text string) (Address, error) {
	text = strings.TrimSpace(text)
	local, domain, _ := strings.Cut(text, "@")
	if len(text) > maxAddress || !isLocalPart(local) || !isDomain(domain) {
		return "", ErrAddress
	}
	return Address(local + "@" + strings.ToLower(domain)), nil
}

const (
	digits       = "0123456789"
	alphanumeric = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ" + digits
)

func isLocalPart(local string) bool {
	for word := range strings.SplitSeq(local, ".") {
		if !consistsOf(word, alphanumeric+"+-_'=&#~*$") {
			return false
		}
	}
	return len(local) <= maxLocal
}

func isDomain(domain string) bool {
	labels := strings.Split(domain, ".")
	for _, label := range labels {
		hyphenAtEnd := strings.Trim(label, "-") != label
		if !consistsOf(label, alphanumeric+"-") || hyphenAtEnd || len(label) > maxLabel {
			return false
		}
	}
	top := strings.ToLower(labels[len(labels)-1])
	isOwnMachine := top == "localhost" || top == "localdomain"
	return len(labels) > 1 && !consistsOf(top, digits) && !isOwnMachine
}

// consistsOf reports whether a text has at least one character, and only allowed ones.
func consistsOf(text, allowed string) bool { return text != "" && strings.Trim(text, allowed) == "" }

// mailbox returns a text that is the same for the addresses that usually reach one inbox, such as ann+shop@gmail.com and a.nn@gmail.com.
func (a Address) mailbox() string {
	local, domain, _ := strings.Cut(strings.ToLower(string(a)), "@")
	local, _, _ = strings.Cut(local, "+")
	if domain == "gmail.com" || domain == "googlemail.com" {
		return strings.ReplaceAll(local, ".", "") + "@gmail.com"
	}
	return local + "@" + domain
}

// Hide removes the address from a mail server's reply, which is to be logged. A server may repeat only the part before the @, or the address to
// which it forwards. It may also quote a link.
func (a Address) Hide(reply string) string {
	local, _, _ := strings.Cut(string(a), "@")
	words := strings.Fields(reply)
	for i, word := range words {
		isLocal := strings.EqualFold(strings.Trim(word, `<>()[]"'.,:;`), local)
		if isLocal || strings.Contains(word, "@") || strings.Contains(word, TokenField+"=") {
			words[i] = "[address]"
		}
	}
	return strings.Join(words, " ")
}
