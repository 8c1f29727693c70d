package setup

import (
	"bytes"
	"cmp"
	"context"
	"embed"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"net"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
	"github.com/dmonitor/dmonitor/internal/confdir"
)

//go:embed scripts
var scripts embed.FS

// machine is a way to a machine, and what was seen there.
type machine struct {
	plan.Machine
	login, host, port string // for ssh; only the host is always there
	environ           []string
	socket            string // of the connection that all scripts share; empty: each has its own
	prompts           bool   // ssh may ask at the terminal
	optional          bool   // nobody has named it, so nobody is asked about it
	sudo              string // the password
	key, ownKey       string // the contents of cluster.key and own.key
	defaults          string // the content of /etc/default/dmonitor
	heartbeat         string // the address in cluster.yaml, or else in secrets.d/heartbeat
}

var targetForm = regexp.MustCompile(`^(?:ssh://)?(?:(\w[\w.@-]*)@)?(?:(\w[\w.-]*)|\[([0-9A-Fa-f:.]+)\])(?::(\d{1,5}))?(?:=(.+))?$`)

// parseTarget reads [USER@]HOST[:PORT][=ADDRESS]. Nothing that it accepts can be taken for an option of ssh.
func parseTarget(target string) (*machine, error) {
	part := targetForm.FindStringSubmatch(target)
	if part == nil {
		return nil, fmt.Errorf("%q: want [USER@]HOST[:PORT][=ADDRESS], such as root@tokyo.example.com; an IPv6 address stands in brackets", target)
	}
	m := &machine{login: part[1], host: part[2] + part[3], port: part[4]}
	m.Target, m.Fixed = target, part[5] != ""
	if m.Fixed {
		var err error
		if m.Address, err = confdir.ParseNode(part[5]); err != nil {
			return nil, fmt.Errorf("%s: %w", target, err)
		}
	}
	return m, nil
}

func (m *machine) user() string {
	if m.login == "" {
		return ""
	}
	return m.login + "@"
}

func bracketed(host string) string { return strings.TrimSuffix(net.JoinHostPort(host, ""), ":") }

// ssh returns the system's ssh for this machine. All scripts share one connection, because firewalls limit logins, and people type passwords.
func (m *machine) ssh(ctx context.Context, options []string, command ...string) *exec.Cmd {
	args := []string{"-T", "-o", "ConnectTimeout=20", "-o", "ServerAliveInterval=15", "-o", "ClearAllForwardings=yes", "-o", "RemoteCommand=none"}
	if !m.prompts {
		args = append(args, "-o", "BatchMode=yes")
	}
	if m.socket != "" {
		args = append(args, "-o", "ControlMaster=auto", "-o", "ControlPersist=300", "-o", "ControlPath="+m.socket)
	}
	if m.port != "" {
		args = append(args, "-p", m.port)
	}
	cmd := exec.CommandContext(ctx, "ssh", slices.Concat(args, options, []string{"--", m.user() + m.host}, command)...)
	cmd.Env, cmd.WaitDelay = m.environ, time.Second
	return cmd
}

func (m *machine) close() {
	if m.socket != "" {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		defer cancel()
		_ = m.ssh(ctx, []string{"-O", "exit"}).Run() // There may be no connection.
	}
}

// realHost returns the host that the user's configuration of ssh has for this name.
func (m *machine) realHost(ctx context.Context) string {
	if m.Here {
		return m.host
	}
	out, _ := m.ssh(ctx, []string{"-G"}).Output() // The login fails for the same reason, and says it.
	for line := range strings.Lines(string(out)) {
		if host, ok := strings.CutPrefix(line, "hostname "); ok {
			return strings.TrimSpace(host)
		}
	}
	return m.host
}

// remoteCommand becomes root, and runs the script in a line of its input. A line that is cut off doesn't run, and the rest of the input is
// left for the script. It skips the password that sudo may not have wanted. It says "sudo" before it calls sudo, and "root" once it is root.
func remoteCommand(password bool) string {
	sudo := "sudo -n"
	if password {
		sudo = "sudo -k -S --prompt="
	}
	return `sh -c 's=; [ "$(id -u)" = 0 ] || { s="` + sudo + `"; echo; echo dmonitor-setup sudo; }; exec $s sh -c "$0"' ` +
		`'echo; echo dmonitor-setup root; m=; until [ "$m" = dmonitor-setup ]; do read -r m s || exit 1; done; eval "$(echo "$s" | base64 -d)"'`
}

func quote(s string) string { return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'" }

// script returns the text of a file in scripts.
func script(name string) string {
	text, err := scripts.ReadFile("scripts/" + name + ".sh")
	if err != nil {
		panic(err) // The names are constants.
	}
	return string(text)
}

// An answer has what a script has said, by name. Whatever else a login prints is left out.
type answer map[string]string

func (a answer) line(name string) string { return strings.TrimSpace(a[name]) }

// stoppedAtSudo reports whether remoteCommand has called sudo, and has not become root.
func (a answer) stoppedAtSudo() bool {
	_, called := a["sudo"]
	_, root := a["root"]
	return called && !root
}

func parseAnswer(out string) answer {
	a := answer{}
	for line := range strings.Lines(out) {
		if f := strings.Fields(line); len(f) > 1 && f[0] == "dmonitor-setup" {
			if text, err := base64.StdEncoding.DecodeString(strings.Join(f[2:], "")); err == nil {
				a[f[1]] = string(text)
			}
		}
	}
	return a
}

var (
	errSSH  = errors.New("ssh failed")
	errSudo = errors.New("sudo wants a password")
)

// trySudo gives sudo only the password. If a script followed a wrong one, sudo would take its lines for further tries.
func (m *machine) trySudo(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	cmd := m.shell(ctx, "sudo -k -S --prompt= sh -c :")
	cmd.Stdin = strings.NewReader(m.sudo + "\n")
	out, err := cmd.CombinedOutput()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == 1 {
		return errors.New(strings.TrimSpace("sudo didn't accept the password\n" + printable(string(out))))
	}
	return nil // The script meets any other trouble, too, and explains it.
}

// run runs a script as root.
func (m *machine) run(ctx context.Context, text string, args ...string) (answer, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*patience)
	defer cancel()
	return m.send(ctx, strings.NewReader(""), text, args...)
}

// send runs a script as root, with an input.
func (m *machine) send(ctx context.Context, input io.Reader, text string, args ...string) (answer, error) {
	set := []string{"set --"}
	for _, arg := range args {
		set = append(set, quote(arg))
	}
	head := "dmonitor-setup " + base64.StdEncoding.EncodeToString([]byte(script("common")+strings.Join(set, " ")+"\n"+text)) + "\n"
	if m.sudo != "" {
		head = m.sudo + "\n" + head
	}
	var stdout, stderr bytes.Buffer
	cmd := m.shell(ctx, remoteCommand(m.sudo != ""))
	cmd.Stdin, cmd.Stdout, cmd.Stderr = io.MultiReader(strings.NewReader(head), input), &stdout, &stderr
	err := cmd.Run()
	answered := parseAnswer(stdout.String())
	said := printable(stderr.String())
	exit, _ := errors.AsType[*exec.ExitError](err)
	sshFailed := !m.Here && (exit == nil || exit.ExitCode() == 255)
	// Each sudo has its own words, in many languages, but all refuse with 1. Without sudo, the shell ends with 127.
	sudoRefused := answered.stoppedAtSudo() && exit != nil && exit.ExitCode() == 1
	switch {
	case err == nil, errors.Is(err, exec.ErrWaitDelay): // The shared connection may keep a pipe open.
		return answered, nil
	case ctx.Err() != nil:
		return nil, context.Cause(ctx)
	case sshFailed && exit != nil && said == "":
		return nil, fmt.Errorf("%w: the connection to %s was lost", errSSH, m.host)
	case sshFailed:
		return nil, fmt.Errorf("%w: %s", errSSH, cmp.Or(said, err.Error()))
	case sudoRefused && m.sudo == "":
		return nil, fmt.Errorf("%w (%s)", errSudo, cmp.Or(said, err.Error())) // It may have had another reason.
	default:
		return nil, newScriptError(cmp.Or(said, err.Error()))
	}
}

// printable removes what would control the terminal from the words of another machine.
func printable(s string) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		if r != '\n' && r != '\t' && (r < ' ' || 0x7f <= r && r < 0xa0) {
			return -1
		}
		return r
	}, s))
}
