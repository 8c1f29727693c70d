// Package beater is the client of heartbeat checks: it runs a job and reports to the first node that answers.
//
// Guarantees:
//
//   - The job runs at once, whatever happens to the reports. Its input, output, signals and exit code pass through.
//   - An address is a secret. No error has more of it than host and port, and no redirect is followed.
package beater

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"slices"
	"strings"
	"syscall"
)

const (
	maxAddresses = 16
	maxFile      = 64 << 10 // bytes
)

// Addresses returns the valid addresses among the arguments and in a file, in that order, and an error for each of the others.
func Addresses(args []string, file string) (all []*url.URL, problems []error) {
	if strings.Contains(file, "://") || strings.Contains(file, "/ping/") && !exists(file) { // It is an address, and must not be printed.
		args, file = append(slices.Clip(args), file), ""
	}
	for i, arg := range args {
		if u, err := parseAddress(arg); err != nil {
			problems = append(problems, fmt.Errorf("address %d: %w", i+1, err))
		} else {
			all = append(all, u)
		}
	}
	if file != "" {
		text, err := read(file)
		if err != nil {
			problems = append(problems, fmt.Errorf("read the addresses: %w", err))
		}
		more, bad := parseFile(file, text)
		all, problems = append(all, more...), append(problems, bad...)
	}
	switch {
	case len(all) > maxAddresses:
		problems = append(problems, fmt.Errorf("there are %d addresses; only the first %d are used", len(all), maxAddresses))
		all = all[:maxAddresses]
	case len(all)+len(problems) == 0:
		problems = append(problems, errors.New("there is no address; give the check's URL, or a file with one URL in each line"))
	}
	return all, problems
}

func exists(file string) bool {
	_, err := os.Stat(file)
	return !errors.Is(err, fs.ErrNotExist)
}

func read(file string) (string, error) {
	f, err := os.OpenFile(file, os.O_RDONLY|syscall.O_NONBLOCK, 0) // A named pipe without a writer must not hold up the job.
	if err != nil {
		return "", err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, maxFile+1))
	if len(text) > maxFile {
		return "", fmt.Errorf("%s has more than %d KiB; write one URL in each line", file, maxFile>>10)
	}
	return string(text), err
}

// parseFile reads one address from each line. A # at the start of a line or after a space begins a comment.
func parseFile(name, text string) (all []*url.URL, problems []error) {
	const mostProblems = 5
	text = strings.NewReplacer("\ufeff", "", "\r\n", "\n", "\r", "\n", "\t", " ").Replace(text)
	for i, line := range strings.Split(text, "\n") {
		line, _, _ = strings.Cut(" "+line, " #")
		if strings.TrimSpace(line) == "" {
			continue
		}
		u, err := parseAddress(line)
		switch {
		case err == nil:
			all = append(all, u)
		case len(problems) < mostProblems:
			problems = append(problems, fmt.Errorf("%s:%d: %w", name, i+1, err))
		}
	}
	return all, problems
}

// parseAddress checks the address of a check. Its errors don't repeat the text.
func parseAddress(text string) (*url.URL, error) {
	text = strings.TrimSpace(text)
	u, err := url.Parse(text)
	switch {
	case err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || strings.Trim(u.Path, "/") == "" || strings.Contains(text, " "):
		return nil, errors.New("want one URL such as https://monitor.example.com/ping/KEY/backup")
	case strings.Contains(u.Path, "/api/push/"):
		return nil, errors.New("this form of address can't report a start or an exit code; write /ping/ instead of /api/push/")
	}
	return u, nil
}
