package api

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
)

// Somebody pastes a job's address into a chat, which fetches it for a preview. That is no run of the job.
func TestAPreviewIsNoBeat(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := faketime.Member(t).Bus(0)
		configure(t, b, map[string]string{"backup": uuid})
		k, _ := start(t, b, "fra", t.TempDir())
		send := func(method, path, agent string) int {
			w, r := httptest.NewRecorder(), httptest.NewRequest(method, path, nil)
			r.Header.Set("User-Agent", agent)
			k.ServeHTTP(w, r)
			return w.Code
		}
		for _, agent := range []string{
			"Slackbot-LinkExpanding 1.0 (+https://api.slack.com/robots)",
			"Slackbot 1.0 (+https://api.slack.com/robots)",
			"Mozilla/5.0 (compatible; Discordbot/2.0; +https://discordapp.com)",
			"TelegramBot (like TwitterBot)",
			"WhatsApp/2.23.20.0 A",
			"Mozilla/5.0 (Windows NT 6.1; WOW64) SkypeUriPreview Preview/0.5 skype-url-preview@microsoft.com",
			"Mozilla/5.0 (Macintosh) Safari/601.2.4 facebookexternalhit/1.1 Facebot Twitterbot/1.0",
			"Mattermost-Bot/1.1",
			"Synapse (bot; +https://github.com/matrix-org/synapse)",
			"Mozilla/5.0 (compatible; ZulipURLPreview/9.0; +https://zulip.com)",
		} {
			for _, path := range []string{"/ping/" + uuid, "/ping/" + uuid + "/fail", "/api/push/" + uuid} {
				for _, method := range []string{http.MethodGet, http.MethodHead} {
					if code := send(method, path, agent); code != http.StatusForbidden {
						t.Errorf("%s %s by %s: %d", method, path, agent, code)
					}
				}
			}
		}
		var beats []beat.Beat
		k.locked(func() { beats = k.book.Answer(backup, k.now()).Beats })
		if len(beats) > 0 {
			t.Fatalf("previews have left %d beats", len(beats))
		}
		for agent, method := range map[string]string{
			"": http.MethodGet, "curl/8.5.0": http.MethodGet, "Mozilla/5.0 (Windows NT 10.0) WindowsPowerShell/5.1": http.MethodGet,
			"our-slackbot/1.2": http.MethodGet, "DiscordBot (https://example.com, 1.0)": http.MethodGet,
			"Slackbot 1.0 (+https://api.slack.com/robots)": http.MethodPost, // a workflow
		} {
			if code := send(method, "/ping/"+uuid, agent); code != http.StatusOK {
				t.Errorf("%s by the job %q: %d", method, agent, code)
			}
		}
	})
}
