package notifydesk

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/destination"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
)

const (
	healthWait  = 5 * time.Second
	healthBytes = 1 << 10
)

// Recognize reads what a person has typed. If a URL doesn't say its channel, Recognize asks the server whether it is ntfy. It never guesses:
// ntfy would accept the JSON of a webhook, and a webhook that of ntfy, so a test wouldn't show the mistake.
func Recognize(ctx context.Context, text string) (destination.Destination, error) {
	to, err := destination.Parse(text)
	if err != nil || to.IsMail() || to.Channel != "" {
		return to, err
	}
	why := "this URL doesn't say which channel it is for. Write"
	if health := to.NtfyHealth(); health != "" {
		found, err := isNtfy(ctx, health)
		if found {
			return destination.Parse(destination.Ntfy + " " + to.Settings.URL) // It may lack the topic.
		}
		if err != nil { // Its text has the address.
			why = "the server of this URL can't be reached, so its channel isn't known. Check the host, the port, http or https, and the " +
				"certificate; in a container, localhost is the container itself. Or write"
		}
	}
	return to, refusal.Newf(refusal.Invalid, `%s the channel before the URL, with a space between them: one of %s`,
		why, strings.Join(destination.URLChannels, ", "))
}

// isNtfy reports whether a server answers as ntfy does. That needs no login, even if all topics do.
func isNtfy(ctx context.Context, health string) (bool, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, health, http.NoBody)
	if err != nil {
		return false, err
	}
	request.Close = true
	client := http.Client{Timeout: healthWait, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	response, err := client.Do(request)
	if err != nil {
		return false, err
	}
	defer response.Body.Close()
	var reply map[string]bool
	readable := json.NewDecoder(io.LimitReader(response.Body, healthBytes)).Decode(&reply) == nil
	return readable && len(reply) == 1 && reply["healthy"], nil
}
