package beater

import (
	"os"
	"os/signal"
	"syscall"
)

// Signals catches the signals that a job gets passed on. Call it before doing what must be undone after the job, and stop after undoing it.
func Signals() (signals <-chan os.Signal, stop func()) {
	caught := make(chan os.Signal, 8)
	for _, s := range []os.Signal{syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM, syscall.SIGUSR1, syscall.SIGUSR2, syscall.SIGPIPE} {
		if !signal.Ignored(s) { // What nohup ignores, the job must ignore, too.
			signal.Notify(caught, s)
		}
	}
	return caught, func() { signal.Stop(caught) }
}

// Run runs a job without reporting it, and returns its exit code. The error says why it couldn't run.
func (j Job) Run(signals <-chan os.Signal) (exit int, err error) {
	j.Private = true
	exit, _, err = j.run(signals, &tail{})
	return exit, err
}
