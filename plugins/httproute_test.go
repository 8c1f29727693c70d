package plugins

import (
	"net/url"
	"testing"
)

func TestRedirectNamesHost(t *testing.T) {
	t.Parallel()
	leadsTo := func(location string) string { return "http://127.0.0.1:" + serve(t, says(redirectTo(location))) }
	other := "http://localhost:" + portOfURL(t, newShop(t, false).URL)
	toLogin := leadsTo(other + "/echo/" + webToken + "?key=" + webToken)
	expectBoth(t, toLogin, exitOK, " redirects to another site, "+other+`, which answered "200 OK"`, "-4")
	expectWeb(t, toLogin, "step=GET /\nstep=GET /", exitOK, "; step 2 redirects to another site, "+other, "-4")
	expectBoth(t, leadsTo(other+"/status/302?to=/status/500"), exitFail, "another site, "+other, "-4")
	expectBoth(t, leadsTo(other+"/circle"), exitFail, other+": more than 10 redirects", "-4")

	ca := newAuthority(t)
	expired := answersOverTLS(t, emptyPage, issue(t, issued{ca.cert, ca.key}, "localhost", false, 9*day, -day))
	expectBoth(t, leadsTo("https://localhost:"+expired), exitFail, "certificate of localhost expired", "--ca-file="+ca.file, "-4")

	for _, mark := range []string{"?key=", "#key=", ";jsessionid="} {
		address := leadsTo("/login" + mark + webToken)
		expectWeb(t, address, "redirects=false", exitFail, `to "/login"`)
		expectRun(t, nil, "http", []string{"127.0.0.1", "-p", portOfURL(t, address), "-f", "ok"}, exitOK, `to "/login"`)
	}
}

func TestDetour(t *testing.T) {
	t.Parallel()
	for host, want := range map[string]string{
		"Shop.test":      "",
		"www.shop.test":  " redirects to https://www.shop.test, which",
		"shop.test:8443": " redirects to https://shop.test:8443, which",
		"sso.shop.test":  " redirects to another site, https://sso.shop.test, which",
	} {
		way := route{&url.URL{Scheme: "http", Host: "shop.test"}, &url.URL{Scheme: "https", Host: host}}
		if got := way.detour(); got != want {
			t.Errorf("%s: %q, want %q", host, got, want)
		}
	}
}

func TestBotChallenge(t *testing.T) {
	t.Parallel()
	answers := func(head string) string {
		return "http://127.0.0.1:" + serve(t, says("HTTP/1.1 "+head+"\r\nContent-Length: 0\r\n\r\n"))
	}
	for head, vendor := range map[string]string{
		"403\r\ncf-mitigated: challenge":       "Cloudflare",
		"202\r\nx-amzn-waf-action: challenge":  "AWS WAF",
		"405\r\nx-amzn-waf-action: captcha":    "AWS WAF",
		"429\r\nx-vercel-mitigated: challenge": "Vercel",
		"202\r\nSG-Captcha: challenge":         "SiteGround",
	} {
		expectBoth(t, answers(head), exitUnknown, "a bot challenge of "+vendor)
	}
	expectWeb(t, answers("403\r\nx-vercel-mitigated: deny"), "", exitFail, "status is 403")
	expectBoth(t, answers("503\r\nServer: cloudflare"), exitFail, "503")
}
