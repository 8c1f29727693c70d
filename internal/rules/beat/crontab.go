package beat

import (
	"fmt"
	"regexp"
	"strings"
)

// mostInCrontab bounds the addresses in one line, because cron cuts a command after 1,000 bytes.
const mostInCrontab = 5

// CrontabReport returns the commands that follow a job in a crontab. They report its exit code to the first address that takes it. There
// must be at least one address.
func CrontabReport(addresses []string) string {
	const curl = "curl -fsS -m 10 --retry %d -o /dev/null"
	if len(addresses) == 1 {
		return fmt.Sprintf(curl+" %s/$?", 5, forCron(addresses[0]))
	}
	var words []string
	for _, address := range addresses[:min(len(addresses), mostInCrontab)] {
		words = append(words, forCron(address))
	}
	// With few retries, a dead node doesn't use up the job's grace.
	return fmt.Sprintf(`s=$?; for u in %s; do `+curl+` "$u/$s?%s=%d" && break; done`, strings.Join(words, " "), 1, AddressesParameter, len(words))
}

var isPlainWord = regexp.MustCompile(`^[\w:/.@+=,-]+$`).MatchString

// forCron returns an address as one word of the shell. To cron, a bare percent sign ends the command.
func forCron(address string) string {
	if isPlainWord(address) {
		return address
	}
	return "'" + strings.NewReplacer("'", `'\''`, "%", `\%`).Replace(address) + "'"
}
