package events

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// secretWord ends the name of an option, a parameter or a header whose value is secret.
const secretWord = `(?:pass(?:word|wd|phrase)?|pwd?|token|secret|(?:api|access|auth|secret|subscription)[-_]?key|community|authorization|cookie)`

// secretPatterns find secrets in arguments. They are compiled when they are needed, because this program is also every included plugin.
var secretPatterns = sync.OnceValue(func() (p struct {
	option *regexp.Regexp   // its value is the next argument, or follows after =
	inside []*regexp.Regexp // the first group is the secret
	plain  *regexp.Regexp   // a value that is hardly a password: ports and limits, a path, SNMP's version, or the rest of -port
},
) {
	p.option = regexp.MustCompile(`(?i)^--?(?:[a-z0-9_-]*` + secretWord + `|(?:basic-)?auth)$`)
	p.plain = regexp.MustCompile(`^(?:\d{1,5}(?:[.,:%-]+\d{1,5})*%?$|/|2c$|(?:ort|ath|roto|rotocol)(?:=|$))`)
	for _, pattern := range []string{
		`://[^/:@\s]*:([^/\s]+)@`,
		`(?i)\bBearer +([^\s"'\\]{6,})`,
		`(?i)authorization\\?["']?\s*[:=]\s*\\?["']?(?:[a-z]+ +)?([^\s"'\\]+)`,
		`(?i)\bcookie\\?["']?\s*[:=]\s*\\?["']?([^"'\\\n]+)`,
		`(?i)` + secretWord + `\\?"\s*:\s*\\?"([^"\\]+)`,
		`(?i)(?:^|[^a-z-]|[a-z0-9]-)(?:[a-z]*(?:password|passwd|token|secret|apikey|community)|pass|pwd|(?:api|access|auth|secret|subscription)[-_]key)(?:=|: *)([^\s&;"'\\]+)`,
		`(?i)[?&](?:key|auth|sig|signature)=([^\s&;"'\\]{8,})`,
		`\b((?:gh[pousr]_|github_pat_|glpat-|xox[abpr]-|[sr]k_live_|AKIA)[\w-]{12,}|eyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]*)`,
	} {
		p.inside = append(p.inside, regexp.MustCompile(pattern))
	}
	return p
})

// LoginOption is the option with which an included plugin names the secret that has its login.
const LoginOption = "--login-secret"

// Shown returns a run as people may see it: with its real plugin, and with Masked for what looks like a secret in its arguments. It also
// returns the names of its secrets, and whether anything was masked.
func (r Run) Shown() (shown Run, secrets []string, masked bool) {
	r, secrets = r.Unwrap()
	r, restricted := r.Unrestricted()
	args := slices.Clone(r.Args)
	for i := 0; i < len(args); i++ {
		option, value, joined := strings.Cut(args[i], "=")
		switch {
		case option == LoginOption, option == "--capture" && r.Plugin == WebPlugin: // names, not values
		case joined && r.takesSecret(option, value):
			args[i] = option + "=" + Masked
		case !joined && i+1 < len(args) && r.takesSecret(option, args[i+1]):
			i++
			args[i] = Masked
		case len(args[i]) > 2 && args[i][1] != '-' && r.takesSecret(args[i][:2], args[i][2:]):
			args[i] = args[i][:2] + Masked
		default:
			args[i] = maskInside(args[i])
		}
	}
	shown = r
	shown.Args = args
	if restricted {
		shown = shown.maskSent()
	}
	return shown, secrets, !slices.Equal(shown.Args, r.Args)
}

// takesSecret reports whether the value of an option looks like a secret.
func (r Run) takesSecret(option, value string) bool {
	switch {
	case !strings.HasPrefix(option, "-") || value == "" || value[0] == '-' || strings.Contains(value, "{{"):
		return false
	case len(option) == 2:
		return isSecretLetter(r.Plugin, option[1:], value)
	default:
		return secretPatterns().option.MatchString(option)
	}
}

// maskInside masks the secrets in a URL, a header or a body. A placeholder is no secret.
func maskInside(arg string) string {
	if !strings.ContainsAny(arg, ":= ") && len(arg) < 16 {
		return arg
	}
	for _, pattern := range secretPatterns().inside {
		for _, at := range slices.Backward(pattern.FindAllStringSubmatchIndex(arg, -1)) {
			if !strings.Contains(arg[at[2]:at[3]], "{{") {
				arg = arg[:at[2]] + Masked + arg[at[3]:]
			}
		}
	}
	return arg
}
