package imports

import (
	"encoding/base64"
	"slices"
	"strings"
	"unicode"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/pattern"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	// pathToken matches the paths in which chats and bots have their token, which is the second group.
	pathToken = pattern.Lazy(`(/bot[0-9]+:|/services/T\w+/B\w+/|/webhooks/[0-9]+/|/hooks/|/api/push/)([\w-]{12,})`)
	longWord  = pattern.Lazy(`[A-Za-z0-9]{20,}`)
	hexWord   = pattern.Lazy(`^[0-9a-fA-F]{32,}$`)
	bareLogin = pattern.Lazy(`^[^/:@\s]+:[^/\s]+@`) // of a URL without a scheme
	linkWord  = pattern.Lazy(`\S*[/@?]\S*`)
)

// masks reports whether dmonitor takes one of the arguments of a plugin for a secret, so that validate would warn of it.
func masks(plugin string, args ...string) bool {
	_, _, masked := events.Run{Plugin: plugin, Args: args}.Shown()
	return masked
}

// isToken reports whether a value looks like a token, whatever its name is.
func isToken(value string) bool {
	return masks("", value) || hexWord().MatchString(value) || slices.ContainsFunc(longWord().FindAllString(value, -1), func(word string) bool {
		return strings.ContainsFunc(word, unicode.IsUpper) && strings.ContainsFunc(word, unicode.IsLower) && strings.ContainsFunc(word, unicode.IsDigit)
	}) && !strings.ContainsAny(value, " ?") && !strings.HasPrefix(value, "/") && !strings.Contains(value, "://")
}

var (
	// plainHeader matches the headers that say what is asked for, and how.
	plainHeader = pattern.Lazy(`(?i)^(?:accept.*|content-.*|user-agent|host|origin|referer|from|cache-control|pragma|connection|upgrade|range|te|dnt|via|prefer|` +
		`expect|depth|forwarded|soapaction|if-.*|sec-.*|access-control-.*|x-forwarded-.*|x-real-ip|x-requested-with|.*-version)$`)
	// plainValue matches what is too short for a secret, and words such as production or Health Check.
	plainValue = pattern.Lazy(`^(?:.{0,5}|[A-Z]?[a-z]{1,12}(?:[-_ ./][A-Z]?[a-z]{1,12}){0,2}|[A-Z]{1,12})$`)
)

// isSecretHeader reports whether a header may have a secret. Servers invent any name for theirs, so it has one unless its name or its value
// is known to be harmless.
func isSecretHeader(h [2]string) bool {
	return secretName().MatchString(h[0]) || isToken(h[1]) || !plainHeader().MatchString(h[0]) && !plainValue().MatchString(h[1]) && !hasVariable(h[1])
}

// isSecretValue reports whether a text that an answer should have at some place looks like a secret.
func isSecretValue(place, value string) bool {
	return !strings.Contains(value, "{{") && (isToken(value) || secretName().MatchString(place) && !plainValue().MatchString(value))
}

// hasToken reports whether a path with its query has a token that its name doesn't give away.
func hasToken(rest string) bool {
	return pathToken().MatchString(rest) || slices.ContainsFunc(formField().FindAllStringSubmatch(rest, -1), func(m []string) bool { return isToken(m[3]) })
}

// public returns a name or a note without secrets. People often name a check after its URL.
func (d *draft) public(text string) string {
	return linkWord().ReplaceAllStringFunc(events.Cut(d.hide(text), 2*events.MaxNote), func(word string) string {
		shown, _, _ := events.Run{Args: []string{word}}.Shown()
		word = pathToken().ReplaceAllString(bareLogin().ReplaceAllString(shown.Args[0], ""), "${1}"+events.Masked)
		return formField().ReplaceAllStringFunc(word, func(field string) string {
			if name, value, _ := strings.Cut(field, "="); isToken(value) {
				return name + "=" + events.Masked
			}
			return field
		})
	})
}

// loginIn returns the login in a header, as a secret has it; empty if the header is something else.
func loginIn(header string) string {
	name, value, _ := strings.Cut(header, ":")
	scheme, token, _ := strings.Cut(strings.TrimSpace(value), " ")
	switch login, err := base64.StdEncoding.DecodeString(token); {
	case !strings.EqualFold(name, "Authorization"):
	case scheme == "Bearer":
		return "Bearer " + token
	case scheme == "Basic" && err == nil && strings.Contains(string(login), ":"):
		return string(login)
	}
	return ""
}

// exportSecrets takes the secret variables out of "env NAME=value", and returns the lines of a script that get them from secrets.d.
func (d *draft) exportSecrets(c *check, before []string) (rest []string, exports, problem string) {
	for _, word := range before {
		name, value, _ := strings.Cut(word, "=")
		switch {
		case value == "" || !plainName().MatchString(name) || !secretName().MatchString(name) && !isToken(value):
			rest = append(rest, word)
		case slices.ContainsFunc(before, func(w string) bool { return strings.HasSuffix(w, "sudo") || w == "-i" }): // These clear the environment.
			return nil, "", "its command sets the secret " + name + " for another user; write a script plugins/check_NAME, see docs/guides/secrets.md"
		default:
			secret := d.secret(c, c.host.name+"-"+name, value)
			exports += "export " + name + `="$` + events.SecretVariable(secret) + "\"\n"
			c.need(secret)
		}
	}
	return rest, exports, ""
}
