package subscriber

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"strconv"
	"strings"
)

// Secret is the random secret of one list. Links in people's inboxes depend on all that follows from it, so none of that may change.
type Secret [32]byte

// ID stands for an address on one list, and reveals nothing of it. The first half is the same for all spellings of a mailbox.
type ID string

// Lengths in hexadecimal digits.
const (
	idLength    = 24
	proofLength = 24
)

// Parts is into how many parts a list is divided, so that one change stores little.
const Parts = 32

// Part returns the number of the part that has an id. The parts are in the order of their ids.
func (id ID) Part() int {
	first, _ := strconv.ParseInt(string(id[:2]), 16, 0) // An id is hexadecimal.
	return int(first) / (256 / Parts)
}

func (id ID) mailbox() ID { return id[:idLength/2] }

// Action is what a visitor does, and its address below the page.
type Action string

// The actions. The last two need a token.
const (
	Subscribe   Action = "subscribe"
	Confirm     Action = "confirm"
	Unsubscribe Action = "unsubscribe"
)

// TokenField is the name of the token in a link's query.
const TokenField = "token"

func (s Secret) derive(purpose, text string) []byte {
	mac := hmac.New(sha256.New, s[:])
	mac.Write([]byte(purpose + "\n" + text))
	return mac.Sum(nil)
}

func (s Secret) digits(purpose, text string, length int) string {
	return hex.EncodeToString(s.derive(purpose, text))[:length]
}

// Key returns the key that encrypts the list.
func (s Secret) Key() []byte { return s.derive("key", "") }

// ID returns the id of an address, in whichever case it is written.
func (s Secret) ID(a Address) ID {
	return ID(s.digits("mailbox", a.mailbox(), idLength/2) + s.digits("address", strings.ToLower(string(a)), idLength/2))
}

// Link returns the link with which the owner of an address confirms or unsubscribes. page is an address without a final slash.
func (s Secret) Link(page string, do Action, id ID) string {
	return page + "/" + string(do) + "?" + TokenField + "=" + s.token(do, id)
}

func (s Secret) token(do Action, id ID) string {
	return string(id) + s.digits(string(do), string(id), proofLength)
}

// Check returns the id in a token, and reports whether Link has made the token for this action.
func (s Secret) Check(do Action, token string) (ID, bool) {
	if len(token) != idLength+proofLength {
		return "", false
	}
	id := ID(token[:idLength])
	return id, hmac.Equal([]byte(token), []byte(s.token(do, id)))
}
