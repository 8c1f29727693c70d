package channels

import (
	"slices"
	"strings"
	"unicode"
)

// The digits of a phone number with its country, by E.164. Only small islands have the fewest.
const (
	fewestDigits = 7
	usualDigits  = 8
	mostDigits   = 15
	digitsOfNANP = 11 // +1
)

// noLeadingZero are countries whose numbers never go on with 0 when they are dialled from abroad. In some others they do, such as Italy.
var noLeadingZero = strings.Fields("1 7 20 27 30 31 32 33 34 36 40 41 43 44 45 46 47 48 49 51 52 53 54 55 56 57 58 60 61 62 63 64 65 66 " +
	"81 82 84 86 90 91 92 93 94 95 98 212 213 216 233 234 254 255 256 351 352 353 354 355 356 357 358 359 370 371 372 373 374 375 380 381 " +
	"382 385 386 387 389 420 421 852 880 886 961 962 966 971 972 977 995")

// ValidateNumbers returns an error with the remedy if a phone number in the settings can't be one. The error contains no values.
//
// It is for files that aren't in force yet. A running node doesn't ask: the service may put such a number right, and has the last word.
func ValidateNumbers(channel string, s Settings) error {
	if !slices.Contains([]string{"call", "twilio", "signal"}, channel) {
		return nil
	}
	for _, key := range []string{"from", "to"} {
		for _, text := range numbersIn(channel, key, trimmed(s).Values[key]) {
			if why := notANumber(text); why != "" {
				return wrongSetting(key, why+"; write the number with its country, such as +491701234567")
			}
		}
	}
	return nil
}

// numbersIn returns what is meant as phone numbers in a setting. An SMS may also come from a name or a short code, and Signal has groups and
// user names.
func numbersIn(channel, key, value string) (all []string) {
	if channel != "signal" || key != "to" {
		if strings.HasPrefix(value, "+") { // Validate says where nothing else will do.
			all = append(all, value)
		}
		return all
	}
	for text := range strings.SplitSeq(value, ",") {
		text = strings.TrimSpace(text)
		if strings.HasPrefix(text, "+") || text != "" && !strings.ContainsFunc(text, unicode.IsLetter) {
			all = append(all, text)
		}
	}
	return all
}

// notANumber returns why a text can't be a phone number; empty if it can.
func notANumber(text string) string {
	rest, hasPlus := strings.CutPrefix(text, "+")
	digits := strings.TrimPrefix(number(text), "+")
	country := slices.IndexFunc(noLeadingZero, func(code string) bool { return strings.HasPrefix(digits, code) })
	isNANP := strings.HasPrefix(digits, "1")
	switch {
	case !hasPlus:
		return "lacks the + and the country"
	case strings.Trim(rest, "0123456789 -./()") != "":
		return "has letters or signs that no phone number has"
	case strings.HasPrefix(digits, "0"):
		return "has a 0 after the +, where the country belongs"
	case strings.Contains(rest, "(0)"), country >= 0 && strings.HasPrefix(digits, noLeadingZero[country]+"0"):
		return "has a 0 after the country, which is dialled only within that country"
	case len(digits) < fewestDigits, country >= 0 && len(digits) < usualDigits, isNANP && len(digits) < digitsOfNANP:
		return "is too short for a phone number"
	case len(digits) > mostDigits, isNANP && len(digits) > digitsOfNANP:
		return "is too long for a phone number"
	}
	return ""
}
