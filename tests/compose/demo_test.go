//go:build compose

package compose

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

// project separates the test's containers from a demo that somebody runs at the same time.
const project = "dmonitor-test"

// agree is how many nodes must report the check down: in this test one more than by default.
const agree = 3

// demo is the running docker-compose.yml.
type demo struct {
	compose []string // the command that runs Compose
	port    string   // of the inbox's page, on 127.0.0.1
	page    string   // of dmonitor's page
	status  string   // of the page for customers
	mails   []mail   // the last known mails about outages

	browser http.Client // has the session, after logIn

	troubles []string // subjects of the mails about dmonitor itself
}

// mail is one mail as the inbox lists it.
type mail struct {
	To        []string `json:"to"`
	Subject   string   `json:"subject"`
	MessageID string   `json:"message_id"`
	InReplyTo string   `json:"in_reply_to"`
	Double    int64    `json:"double"` // the mail that this one repeats
	Parts     []struct {
		Type string `json:"type"`
		Text string `json:"text"`
	} `json:"parts"`
}

// text returns the plain text part.
func (m mail) text() string {
	for _, p := range m.Parts {
		if strings.HasPrefix(p.Type, "text/plain") {
			return p.Text
		}
	}
	return ""
}

// builtVersion is the version that the images get.
const builtVersion = "v9.8.7"

// startDemo builds and starts everything, and removes it when the test ends. If the test failed, it first prints the
// containers' logs.
func startDemo(t *testing.T) *demo {
	t.Helper()
	d := &demo{compose: needDocker(t), port: freePort(t), page: freePort(t), status: freePort(t)}
	d.browser.Timeout = time.Minute
	needImages(t)
	d.run(t, "down", "-v", "--remove-orphans") // left by a run that was killed
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), 3*time.Minute)
		defer cancel()
		if t.Failed() {
			_ = d.visible(ctx, "ps")
			_ = d.visible(ctx, "logs", "--no-color", "--tail", "200")
		}
		if err := d.visible(ctx, "down", "-v", "--remove-orphans"); err != nil {
			t.Errorf("take the demo down: %v", err)
		}
	})
	start := time.Now()
	d.run(t, append([]string{"--profile", "subscriber", "build", "--build-arg", "VERSION=" + builtVersion}, compiled(t)...)...)
	t.Logf("built in %s", time.Since(start).Round(time.Second))
	d.run(t, "up", "-d")
	return d
}

func freePort(t *testing.T) string {
	t.Helper()
	_, port, _ := strings.Cut(testkit.FreeAddr(t), ":")
	return port
}

// visible runs Compose. Its output goes to the test's log at once, because builds take minutes.
func (d *demo) visible(ctx context.Context, args ...string) error {
	args = append(append(slices.Clone(d.compose[1:]), "-p", project), args...)
	cmd := exec.CommandContext(ctx, d.compose[0], args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = root, os.Stdout, os.Stdout
	cmd.Env = append(os.Environ(), "INBOX_PORT="+d.port, "PAGE_PORT="+d.page, "STATUS_PORT="+d.status, fmt.Sprintf("AGREE=%d", agree))
	cmd.WaitDelay = 5 * time.Second
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s %s: %w", d.compose[0], strings.Join(args, " "), err)
	}
	return nil
}

func (d *demo) run(t *testing.T, args ...string) {
	t.Helper()
	if err := d.visible(t.Context(), args...); err != nil {
		t.Fatal(err)
	}
}

// container is Docker's description of a container.
type container struct {
	Name   string
	Image  string
	Config struct{ User string }
	State  struct {
		Running  bool
		ExitCode int
	}
	HostConfig struct {
		PortBindings map[string][]struct{ HostIP string }
	}
}

// containers lists the demo's containers, stopped ones too, by the name of their service.
func (d *demo) containers(t *testing.T) map[string]container {
	t.Helper()
	ids, err := command(t.Context(), nil, "docker", "ps", "-aq", "--filter", "label=com.docker.compose.project="+project)
	if err != nil {
		t.Fatal(err)
	}
	out, err := command(t.Context(), nil, "docker", append([]string{"inspect"}, strings.Fields(ids)...)...)
	if err != nil {
		t.Fatal(err)
	}
	var list []struct {
		container
		Config struct {
			User   string
			Labels map[string]string
		}
	}
	if err := json.Unmarshal([]byte(out), &list); err != nil {
		t.Fatal(err)
	}
	all := map[string]container{}
	for _, c := range list {
		c.container.Config.User = c.Config.User
		all[c.Config.Labels["com.docker.compose.service"]] = c.container
	}
	return all
}

// await polls the inbox until the mails are as wanted, and fails the test when the time is up.
func (d *demo) await(t *testing.T, what string, patience time.Duration, wanted func([]mail) bool) []mail {
	t.Helper()
	start := time.Now()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	poll := time.NewTicker(200 * time.Millisecond)
	defer poll.Stop()
	var lastErr error
	for {
		mails, err := d.read(ctx)
		lastErr = err
		for i := len(d.mails); i < len(mails); i++ {
			t.Logf("mail: %s", mails[i].Subject)
		}
		if err == nil {
			d.mails = mails
		}
		if err == nil && wanted(mails) {
			t.Logf("%s: after %s", what, time.Since(start).Round(time.Second))
			return mails
		}
		select {
		case <-ctx.Done():
			t.Fatalf("%s: not within %v; the inbox has %d mails (last error: %v)", what, patience, len(d.mails), lastErr)
		case <-poll.C:
		}
	}
}

// read gets all mails from the inbox, oldest first.
func (d *demo) read(ctx context.Context) ([]mail, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://127.0.0.1:"+d.port+"/api/mails", nil)
	if err != nil {
		return nil, err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("the inbox says %s", resp.Status)
	}
	var mails []mail
	if err := json.NewDecoder(resp.Body).Decode(&mails); err != nil {
		return nil, fmt.Errorf("read the inbox: %w", err)
	}
	// Mails about dmonitor itself may come at any time between those about outages.
	d.troubles = nil
	return slices.DeleteFunc(mails, func(m mail) bool {
		own := strings.HasSuffix(m.Subject, "(dmonitor)")
		if own {
			d.troubles = append(d.troubles, m.Subject)
		}
		return own
	}), nil
}

// logIn presses the button to which a login link leads.
func (d *demo) logIn(t *testing.T, link string) {
	t.Helper()
	form, err := url.Parse(link)
	if err != nil {
		t.Fatal(err)
	}
	if d.browser.Jar, err = cookiejar.New(nil); err != nil {
		t.Fatal(err)
	}
	resp, err := d.browser.PostForm("http://"+form.Host+form.Path, form.Query())
	if err != nil {
		t.Fatal(err)
	}
	resp.Body.Close()
	if resp.Request.URL.Path != "/" {
		t.Fatalf("the link doesn't log in: %s at %s", resp.Status, resp.Request.URL.Path)
	}
}

// fetch requests one of the page's addresses.
func (d *demo) fetch(ctx context.Context, path string) (int, string, error) {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://localhost:"+d.page+path, nil)
	if err != nil {
		return 0, "", err
	}
	resp, err := d.browser.Do(req)
	if err != nil {
		return 0, "", err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	return resp.StatusCode, string(body), err
}

// connectedTo reports whether a container has a connection to the client port of another one. It reads the kernel's table of
// connections: "0: 0A00A8C0:8F2E 0200A8C0:107E 01 …" has the addresses in reverse order; 107E is port 4222, and 01 means
// established.
func (d *demo) connectedTo(t *testing.T, from, to string) bool {
	t.Helper()
	all := d.containers(t)
	out, err := command(t.Context(), nil, "docker", "exec", strings.TrimPrefix(all[from].Name, "/"), "bash", "-c",
		`for a in $(getent ahostsv4 `+to+` | cut -d" " -f1 | sort -u); do printf "%s " $a; done; echo; cat /proc/net/tcp`)
	if err != nil {
		t.Fatal(err)
	}
	addresses, table, _ := strings.Cut(out, "\n")
	for a := range strings.FieldsSeq(addresses) {
		ip := net.ParseIP(a).To4()
		if strings.Contains(table, fmt.Sprintf(" %02X%02X%02X%02X:107E 01 ", ip[3], ip[2], ip[1], ip[0])) {
			return true
		}
	}
	return false
}

// sendFromNewContainer connects from a new container on the same network, sends a text, and returns what arrives within
// three seconds.
func (d *demo) sendFromNewContainer(t *testing.T, to, port, text string) string {
	t.Helper()
	out, err := command(t.Context(), nil, "docker", "run", "--rm", "--network", project+"_default", "--entrypoint", "bash", d.containers(t)["tokyo"].Image,
		"-c", `exec 3<>/dev/tcp/"$0"/"$1" && printf "$2" >&3; timeout 3 cat <&3 || true`, to, port, text)
	if err != nil {
		t.Fatal(err)
	}
	return out
}
