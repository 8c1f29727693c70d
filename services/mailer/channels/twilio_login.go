package channels

import (
	"cmp"
	"net/http"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
)

// keyUser is the SID of an API key. With it, token is that key's secret.
const keyUser = "user"

var twilioLogin = []key{
	{"account", true, "the account SID (AC...), from the console"},
	{keyUser, false, "the SID of an API key (SK...)"},
	{"token", true, "the auth token from the console, or the secret of the API key in user"},
}

// lacksPermission is in Twilio's reply if it knows a restricted API key, but doesn't allow it the request.
const lacksPermission = "required permission"

// refusedLogins are Twilio's refusals of the login or the account, for calls and SMS.
var refusedLogins = []saying{
	{lacksPermission, badLogin, "give the API key in user this permission in the console"},
	{`"code":20003`, badLogin, ""},
	{`"code":572006`, badSetting, "a trial account sends only Twilio's own texts: upgrade the account in the console"},
}

// twilioAuth authorises a request. An API key replaces the account as the user's name, but not in the path.
func (c *call) twilioAuth() map[string]string {
	return basic(cmp.Or(c.values[keyUser], c.values["account"]), c.values["token"])
}

// checkTwilioLogin finds an API key in the wrong setting. Twilio would only reply "Authenticate".
func checkTwilioLogin(s Settings) error {
	user := s.Values[keyUser]
	switch {
	case isAPIKey(s.Values["account"]):
		return wrongSetting("account", "is an API key; write it as user, and the account SID (AC...) as account")
	case isAPIKey(s.Values["token"]):
		return wrongSetting("token", "is the SID of an API key; write it as user, and the key's secret as token")
	case user != "" && !isAPIKey(user):
		return wrongSetting("user", "is not the SID of an API key, which is SK and 32 more characters; with the auth token, leave user out")
	}
	return nil
}

func isAPIKey(sid string) bool {
	digits, ok := strings.CutPrefix(sid, "SK")
	return ok && len(digits) == 32 && strings.Trim(digits, "0123456789abcdefABCDEF") == ""
}

// verifyTwilio returns the request that tests a login. Only a main API key may read the account, so other keys would look refused. A key
// lists one call or message instead.
func verifyTwilio(c *call) request {
	switch {
	case c.values[keyUser] == "":
		return request{method: http.MethodGet, url: c.at("2010-04-01/Accounts/" + c.values["account"] + ".json"), header: c.twilioAuth()}
	case c.name() == phone.Channel:
		return c.toTwilio("Calls", nil, "PageSize", "1")
	default:
		return c.toTwilio("Messages", nil, "PageSize", "1")
	}
}

// verifyReplies returns the second request for an API key that calls. A restricted key has separate permissions for calls and for replies.
func verifyReplies(c *call) (r request, needed bool) {
	callsWithAPIKey := c.name() == phone.Channel && c.values[keyUser] != ""
	return c.toTwilio("Messages", nil, "PageSize", "1"), callsWithAPIKey && c.readsReplies()
}

// onlyMayNotList reports whether Twilio has accepted a restricted API key, which lacks a permission that only verifyTwilio needs. That is
// so only for an SMS without replies: a call whose state can't be read counts as missed.
func onlyMayNotList(c *call, a answer) bool {
	onlySends := c.name() != phone.Channel && !c.readsReplies()
	return onlySends && strings.Contains(string(a.body), lacksPermission)
}

func (c *call) readsReplies() bool { return ReadsReplies(c.name(), Settings{Values: c.values}) }
