//go:build setup

package setup

import (
	"bytes"
	"crypto/sha256"
	_ "embed" // the Dockerfile
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/demo/host"
	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// patience is many times longer than any step takes, because machines are busy.
const patience = 3 * time.Minute

//go:embed testdata/Dockerfile
var dockerfile []byte

// image returns the image of an empty machine. It stays on this machine until its Dockerfile changes.
var image = sync.OnceValues(func() (string, error) {
	name := fmt.Sprintf("dmonitor-test-machine:%.6x", sha256.Sum256(dockerfile))
	if exec.Command("docker", "image", "inspect", name).Run() == nil {
		return name, nil
	}
	build := exec.Command("docker", "build", "-t", name, "-")
	build.Stdin = bytes.NewReader(dockerfile)
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("make the image of a machine; it needs Docker, and the Debian of make images: %w\n%s", err, out)
	}
	return name, nil
})

// world is a private network with machines, and an admin who reaches them with ssh. The machines reach only each other and this machine.
// All names resolve all the time, also while their machine is stopped. They resolve on the machines and for ssh, but not on this machine.
type world struct {
	Inbox   *inbox.Inbox
	SMTPURL string     // of Inbox, for the machines: smtp://mail.test:PORT
	Host    *host.Host // it can go Down and Up
	HostURL string     // of Host, for the machines: http://www.test:PORT/

	t        *testing.T
	dir      string // the admin's home; it also has the machines' /etc/hosts
	network  string
	prefix   string // of all addresses, such as "10.229.7."
	machines []*machine

	outsideNames string // further names of this machine, with spaces between them
	commonNames  string // names that every machine has
}

// newWorld returns a world without machines. Everything in it ends with the test.
func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{t: t, dir: t.TempDir(), network: fmt.Sprintf("dmonitor-setup-%08x", rand.Uint32())}
	for try := 1; ; try++ { // Only a network with a chosen range allows fixed addresses. Another test may have that range.
		w.prefix = fmt.Sprintf("10.229.%d.", rand.IntN(256))
		out, err := exec.Command("docker", "network", "create", "--internal", "--subnet", w.prefix+"0/24", w.network).CombinedOutput()
		if err == nil {
			break
		}
		if try == 5 {
			t.Fatalf("create a network in Docker: %v\n%s", err, out)
		}
	}
	t.Cleanup(func() { run(t, "docker", "network", "rm", w.network) })

	here := w.prefix + "1"
	var err error
	w.Host, err = host.New(host.Options{HTTPListen: here + ":0"})
	must(t, err)
	rig.Background(t, w.Host.Run)
	w.Inbox, err = inbox.New(inbox.Options{SMTPListen: here + ":0", HTTPListen: "127.0.0.1:0", MaxMails: 10_000})
	must(t, err)
	rig.Background(t, w.Inbox.Run)
	w.HostURL = "http://www.test" + strings.TrimPrefix(w.Host.HTTPAddr(), here) + "/"
	w.SMTPURL = "smtp://mail.test" + strings.TrimPrefix(w.Inbox.SMTPAddr(), here)

	ssh, err := exec.LookPath("ssh")
	must(t, err)
	run(t, "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", w.file("key"))
	must(t, os.Mkdir(w.file("bin"), 0o755))
	must(t, os.WriteFile(w.file("bin/ssh"), fmt.Appendf(nil, "#!/bin/sh\nexec %q -F %q \"$@\"\n", ssh, w.file("ssh_config")), 0o755))
	w.writeNames()
	return w
}

func (w *world) file(name string) string { return filepath.Join(w.dir, name) }

// writeNames gives the machines and ssh all names, and gives ssh the host keys. The files are overwritten in place, because one is mounted.
func (w *world) writeNames() {
	var hosts, config, known strings.Builder
	fmt.Fprintf(&hosts, "127.0.0.1 localhost\n%s1 mail.test www.test %s\n", w.prefix, w.outsideNames)
	for _, m := range w.machines {
		fmt.Fprintf(&hosts, "%s %s %s %s\n", m.Addr, m.Name, m.hostname(), w.commonNames)
		fmt.Fprintf(&config, "Host %s\n  HostName %s\n  HostKeyAlias %[1]s\n", m.Name, m.Addr)
		if m.hostKey != "" {
			fmt.Fprintf(&known, "%s %s", m.Name, m.hostKey)
		}
	}
	fmt.Fprintf(&config, "Host *\n  IdentityFile %q\n  IdentitiesOnly yes\n  IdentityAgent none\n  UserKnownHostsFile %q\n"+
		"  GlobalKnownHostsFile /dev/null\n  StrictHostKeyChecking yes\n  UpdateHostKeys no\n", w.file("key"), w.file("known_hosts"))
	for name, text := range map[string]string{"hosts": hosts.String(), "ssh_config": config.String(), "known_hosts": known.String()} {
		must(w.t, os.WriteFile(w.file(name), []byte(text), 0o644))
	}
}

// command returns a command of the admin on this machine. Its ssh is the system's, with the world's key, names and known hosts.
func (w *world) command(program string, args ...string) *exec.Cmd {
	if program == "ssh" {
		program = w.file("bin/ssh")
	}
	cmd := exec.CommandContext(w.t.Context(), program, args...)
	cmd.Dir, cmd.WaitDelay = w.dir, 5*time.Second
	cmd.Env = []string{"HOME=" + w.dir, "PATH=" + w.file("bin") + ":" + os.Getenv("PATH"), "LC_ALL=C.UTF-8"}
	return cmd
}

// dmonitor runs today's program as the admin, and returns all its output and its exit code.
func (w *world) dmonitor(args ...string) (string, int) {
	w.t.Helper()
	return try(w.t, w.command(todaysProgram(w.t), args...))
}

// eventually waits until something is so. It asks less often if an answer takes long, because the machines need the processor.
func (w *world) eventually(what string, is func() bool) {
	w.t.Helper()
	for end := time.Now().Add(patience); ; {
		asked := time.Now()
		if is() {
			return
		}
		if time.Now().After(end) {
			w.t.Fatalf("waited in vain for %s", what)
		}
		time.Sleep(min(max(200*time.Millisecond, 4*time.Since(asked)), 2*time.Second))
	}
}

// machine is a container that runs systemd and sshd. The admin may log in as root, and as ann, who may use sudo without a password.
type machine struct {
	Name, Addr string

	w         *world
	container string
	hostKey   string // as the admin knows it
}

// add starts an empty machine for each name, such as "tokyo.test", and waits until ssh reaches them all.
func (w *world) add(names ...string) []*machine {
	w.t.Helper()
	var added []*machine
	for _, name := range names {
		m := &machine{Name: name, Addr: fmt.Sprint(w.prefix, 10+len(w.machines)), w: w, container: w.network + "-" + name}
		w.machines, added = append(w.machines, m), append(added, m)
		w.t.Cleanup(func() {
			if w.t.Failed() {
				out, _ := m.try("systemctl --failed --no-legend; journalctl -u 'dmonitor*' -u ssh -o cat | tail -n 40")
				w.t.Logf("the log of %s:\n%s", name, out)
			}
			m.remove()
		})
		m.create()
	}
	for _, m := range added {
		m.trust()
	}
	return added
}

func (m *machine) hostname() string {
	short, _, _ := strings.Cut(m.Name, ".")
	return short
}

// firstBoot does what a provider does with a new machine, and then starts systemd. The admin's key is its argument.
const firstBoot = `set -e
if [ ! -e /etc/ssh/ssh_host_ed25519_key ]; then
  ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
  for user in root ann; do
    home=$(getent passwd $user | cut -d: -f6)
    install -d -o $user -m 700 $home/.ssh
    echo "$1" >$home/.ssh/authorized_keys
  done
fi
exec /lib/systemd/systemd`

func (m *machine) create() {
	t := m.w.t
	t.Helper()
	name, err := image()
	must(t, err)
	key, err := os.ReadFile(m.w.file("key.pub"))
	must(t, err)
	// SYS_ADMIN is for systemd, and NET_ADMIN for the machine's own firewall.
	run(t, "docker", "run", "-d", "-t", "--name", m.container, "--hostname", m.hostname(), "--network", m.w.network, "--ip", m.Addr,
		"--dns", "127.0.0.1", "-v", m.w.file("hosts")+":/etc/hosts:ro", "--cap-add", "SYS_ADMIN", "--cap-add", "NET_ADMIN",
		"--security-opt", "seccomp=unconfined", "--cgroupns", "private", "--tmpfs", "/run", "--tmpfs", "/run/lock",
		"--tmpfs", "/sys/fs/cgroup:rw", "-e", "container=docker", name, "sh", "-c", firstBoot, "-", string(key))
}

func (m *machine) remove() { run(m.w.t, "docker", "rm", "-f", "-v", m.container) }

func (m *machine) awaitBoot() {
	m.w.t.Helper()
	m.w.eventually(m.Name+" to be up", func() bool {
		_, code := m.try("systemctl is-active multi-user.target && systemctl is-active ssh")
		return code == 0
	})
}

// trust waits until the machine is up, and makes its host key the one that the admin knows.
func (m *machine) trust() {
	m.w.t.Helper()
	m.awaitBoot()
	m.hostKey = m.run("cat /etc/ssh/ssh_host_ed25519_key.pub")
	m.w.writeNames()
}

// distrust makes the admin forget the machine's host key.
func (m *machine) distrust() {
	m.hostKey = ""
	m.w.writeNames()
}

// stop cuts the machine's power. Its disk stays.
func (m *machine) stop() { run(m.w.t, "docker", "kill", m.container) }

// start boots a stopped machine.
func (m *machine) start() {
	m.w.t.Helper()
	run(m.w.t, "docker", "start", m.container)
	m.awaitBoot()
}

// replace puts an empty machine in this one's place, with the same name and address. The admin knows its new host key.
func (m *machine) replace() {
	m.w.t.Helper()
	m.remove()
	m.create()
	m.trust()
}

// try runs a script as root, without ssh, and returns all its output and its exit code.
func (m *machine) try(script string) (string, int) {
	m.w.t.Helper()
	return try(m.w.t, exec.Command("docker", "exec", "-e", "LC_ALL=C.UTF-8", m.container, "bash", "-c", script))
}

// run runs a script that must succeed.
func (m *machine) run(script string) string {
	m.w.t.Helper()
	out, code := m.try(script)
	if code != 0 {
		m.w.t.Fatalf("on %s, exit code %d of\n%s\nit printed:\n%s", m.Name, code, script, out)
	}
	return out
}

// try runs a command, and returns all its output and its exit code.
func try(t *testing.T, cmd *exec.Cmd) (string, int) {
	t.Helper()
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

// run runs a program on this machine that must succeed.
func run(t *testing.T, program string, args ...string) {
	t.Helper()
	if out, code := try(t, exec.Command(program, args...)); code != 0 {
		t.Fatalf("exit code %d of %s %q:\n%s", code, program, args, out)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
