package demo

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
)

const keyFile = "cluster.key"

// node is one `dmonitor run` process with its own folders.
type node struct {
	name, dir, binary string
	listen, client    string // its addresses on the bus
	http              string // address of its page
	members, smtp     string // the members of its bus, and its mail server
	page              string // where its mails link to

	cmd    *exec.Cmd
	stdin  io.Closer
	done   chan struct{} // closed when the process is gone
	killed bool          // by the story
}

// configure writes the node's configuration folder. The check names its node, so that the host can be cut off from one of them.
func (n *node) configure(clusterKey, host string, shop map[string]string) error {
	etc := filepath.Join(n.dir, "etc")
	files := map[string]string{
		filepath.Join("hosts.d", hostName, testName): fmt.Sprintf("url: http://%s/?from={{node}}\ninterval: %s\ntimeout: %[2]s\n", host, interval),
		filepath.Join("alert.d", recipient):          "warnings: off\n",         // The story counts the mails.
		confdir.EditorsFile:                          "networks: [127.0.0.1]\n", // All that the demo has is there.
		keyFile:                                      clusterKey,
	}
	maps.Copy(files, shop)
	for name, text := range files {
		path := filepath.Join(etc, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return fmt.Errorf("configure %s: %w", n.name, err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			return fmt.Errorf("configure %s: %w", n.name, err)
		}
	}
	_, problems := confdir.Read(os.DirFS(etc), confdir.Defaults{Interval: interval, Timeout: interval, Agree: 2})
	if len(problems) > 0 {
		return fmt.Errorf("configure %s: %s", n.name, problems[0])
	}
	return nil
}

// start runs the node. The node exits when this process does, because its standard input ends then.
func (n *node) start() error {
	logFile, err := os.OpenFile(n.logPath(), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return fmt.Errorf("start %s: %w", n.name, err)
	}
	defer logFile.Close()
	n.cmd = exec.Command(n.binary, "run", "--until-eof")
	n.cmd.Env = append(withoutSettings(os.Environ()),
		"DMONITOR_CONFIG="+filepath.Join(n.dir, "etc"), "DMONITOR_DATA="+filepath.Join(n.dir, "var"),
		"DMONITOR_NODE="+n.name, "DMONITOR_NODES="+n.members, "DMONITOR_LISTEN="+n.listen,
		"DMONITOR_CLIENT_LISTEN="+n.client, "DMONITOR_HTTP_LISTEN="+n.http, "DMONITOR_SMTP_URL=smtp://"+n.smtp, "DMONITOR_LOG_FORMAT=json",
		"DMONITOR_FLAPPING=0", // People who try it out want a mail each time.
		"DMONITOR_HTTP_URL="+n.page, "DMONITOR_MAIL_FROM=dmonitor@"+n.name+".example.com")
	n.cmd.Stdout, n.cmd.Stderr = logFile, logFile
	if n.stdin, err = n.cmd.StdinPipe(); err != nil {
		return fmt.Errorf("start %s: %w", n.name, err)
	}
	if err := n.cmd.Start(); err != nil {
		return fmt.Errorf("start %s: %w", n.name, err)
	}
	n.done = make(chan struct{})
	go func() {
		_ = n.cmd.Wait() // The node's log shows how it ended; the story only needs to know that it did.
		close(n.done)
	}()
	return nil
}

// kill ends the node as a power cut would, without any shutdown.
func (n *node) kill() error {
	n.killed = true
	if err := n.cmd.Process.Kill(); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return fmt.Errorf("kill %s: %w", n.name, err)
	}
	<-n.done
	return nil
}

// stop lets the node shut down, and kills it if that takes too long.
func (n *node) stop() {
	_ = n.stdin.Close()
	select {
	case <-n.done:
	case <-time.After(10 * time.Second):
		_ = n.kill()
	}
}

func (n *node) gone() bool {
	select {
	case <-n.done:
		return true
	default:
		return false
	}
}

func (n *node) logPath() string { return filepath.Join(n.dir, "log") }

// logTail returns the end of the node's log, for an error.
func (n *node) logTail() string {
	data, err := os.ReadFile(n.logPath())
	if err != nil {
		return err.Error()
	}
	lines := strings.Split(strings.TrimSpace(string(data)), "\n")
	return strings.Join(lines[max(0, len(lines)-5):], "\n")
}

// withoutSettings removes the user's own DMONITOR_ settings from the environment.
func withoutSettings(environ []string) []string {
	var out []string
	for _, v := range environ {
		if !strings.HasPrefix(v, "DMONITOR_") {
			out = append(out, v)
		}
	}
	return out
}
