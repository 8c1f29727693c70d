package proc

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/resolvers"
)

// Builder returns a part of a process, set up by its environment.
type Builder func(*Process) (Part, error)

// Main is the main function of a service's own program. It reads the environment, opens the bus, runs the part that build
// returns, and exits. What says in half a sentence what the program does.
func Main(name, what string, build Builder, options ...Option) {
	resolvers.Install()
	os.Exit(run(name, what, os.Args[1:], build, options...))
}

func run(name, what string, args []string, build Builder, options ...Option) int {
	if len(args) > 0 {
		return answer(name, what, args[0], os.Stdout, os.Stderr)
	}
	ctx, cancel := Signals(context.Background())
	defer cancel()
	e, err := Load(os.Environ(), Host())
	if err != nil {
		return Fail(os.Stderr, name, fmt.Errorf("%w: %w", ErrUsage, err))
	}
	log := e.Logger(os.Stderr)
	log.Info().Msg(VersionLine(name) + " starts")
	if err := Serve(ctx, e, log, []Builder{build}, options...); err != nil {
		return Fail(os.Stderr, name, err)
	}
	return ExitFine
}

// answer handles the two flags a service's program has.
func answer(name, what, arg string, stdout, stderr io.Writer) int {
	switch arg {
	case "--version", "-version", "version":
		fmt.Fprintln(stdout, VersionLine(name))
		return ExitFine
	case "--help", "-help", "-h", "help":
		fmt.Fprintf(stdout, "%s %s.\n\nIt takes no arguments. Environment variables set it up:\n\n", name, what)
		Help(stdout)
		return ExitFine
	default:
		fmt.Fprintf(stderr, "%s: no such argument: %s\nhint: environment variables set it up; %s --help lists them\n", name, arg, name)
		return ExitUsage
	}
}

// Help writes the table of environment variables, in 80 columns.
func Help(w io.Writer) {
	const nameWidth, width = 30, 80
	for _, s := range settings() {
		text := s.Help
		if s.Default != "" {
			text += " (default: " + s.Default + ")"
		}
		line := fmt.Sprintf("%-*s", nameWidth, "  "+s.Name)
		for word := range strings.FieldsSeq(text) {
			if len(line)+1+len(word) > width {
				fmt.Fprintln(w, line)
				line = strings.Repeat(" ", nameWidth)
			}
			line += " " + word
		}
		fmt.Fprintln(w, line)
	}
}

// Signals returns a context that ends on SIGINT or SIGTERM. After the first signal the default handling is back, so
// that a second one ends the process at once. The first process of a container also reaps orphans until then.
func Signals(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, cancel)
	go reapOrphans(ctx)
	return ctx, cancel
}

// Fail prints an error for people, one line per cause, and returns its exit code.
func Fail(w io.Writer, name string, err error) int {
	prefix := ""
	if f, ok := w.(*os.File); ok && isJournal(f) {
		prefix = priority(zerolog.LevelErrorValue)
	}
	text := strings.TrimPrefix(err.Error(), ErrUsage.Error()+": ")
	for line := range strings.Lines(text) {
		fmt.Fprintf(w, "%s%s: %s\n", prefix, name, strings.TrimRight(line, "\n"))
	}
	if errors.Is(err, ErrUsage) {
		return ExitUsage
	}
	return ExitFailed
}
