package web

import (
	"net/http"
	"strings"
)

// Challenger returns the vendor who has answered with a test for bots instead of the page; empty for other responses. The status
// doesn't tell: a challenge comes with 202, 403, 405 or 429. Nor does the page: ordinary pages have the same scripts.
func Challenger(h http.Header) string {
	for _, sign := range [...]struct{ vendor, header string }{
		{"Cloudflare", "Cf-Mitigated"},   // "Detect a Challenge Page response"
		{"AWS WAF", "X-Amzn-Waf-Action"}, // "CAPTCHA and Challenge action behavior"
		{"Vercel", "X-Vercel-Mitigated"},
		{"SiteGround", "Sg-Captcha"},
	} {
		for _, value := range h[sign.header] {
			if strings.EqualFold(value, "challenge") || strings.EqualFold(value, "captcha") {
				return sign.vendor
			}
		}
	}
	return ""
}
