package setup

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/view"
)

// socketPath is what ssh takes as the path of a socket, without expanding or refusing it.
var socketPath = regexp.MustCompile(`^[\w/.-]{1,80}$`)

// look looks at all machines at once. Where ssh or sudo has a question, it looks again, at one machine after the other.
func (s *Setup) look(ctx context.Context, machines []*machine) error {
	if s.dir == "" {
		s.dir, _ = os.MkdirTemp("", "dmonitor-setup") // Without it, each script has its own connection.
	}
	type result struct {
		*machine
		actual string
		said   answer
		err    error
	}
	var results []*result
	for _, m := range machines {
		if !m.Here && socketPath.MatchString(s.dir) {
			m.socket = filepath.Join(s.dir, strconv.Itoa(slices.Index(s.machines, m)))
		}
		results = append(results, &result{machine: m})
	}
	try := func(r *result) { r.said, r.err = r.run(ctx, script("look"), r.host, s.o.Backup) }
	each(results, func(r *result) { r.actual = r.realHost(ctx); try(r) })
	for _, r := range results {
		asks := s.o.Ask != nil && !r.optional
		if asks && errors.Is(r.err, errSSH) && wantsAnswer.MatchString(r.err.Error()) {
			r.prompts = true
			try(r)
		}
		if asks && errors.Is(r.err, errSudo) {
			var err error
			if r.sudo, err = s.o.Ask("Password for sudo on " + r.Target + ":"); err != nil {
				return err
			}
			r.err = r.trySudo(ctx)
			if r.err == nil {
				try(r)
			}
		}
		if err := cmp.Or(ctx.Err(), r.checkRoot(r.err)); err != nil {
			return err
		}
		if r.err != nil {
			r.Unreachable, r.Silent = explain(r.err), errors.Is(r.err, errSSH) && !wantsAnswer.MatchString(r.err.Error())
		} else if err := r.read(r.said, s.o); err != nil {
			return plan.Refusal{Why: r.Target + ": " + err.Error(), Remedy: "repair or remove the file; nothing was changed"}
		}
		if err := r.address(r.actual, r.said.line("resolved") != ""); err != nil {
			return err
		}
	}
	return nil
}

var wantsAnswer = regexp.MustCompile(`Host key verification failed|Permission denied`)

func explain(err error) string {
	switch text := err.Error(); {
	case errors.Is(err, errSudo):
		return text + ", and setup can't ask for it. Run setup at a terminal, log in as root, or allow sudo without a password"
	case strings.Contains(text, "HAS CHANGED"):
		return text + "\nIf you have replaced the machine, remove its old host key with ssh-keygen -R"
	case strings.Contains(text, "Host key verification failed"):
		return text + "\nLog in once with ssh, and compare the host key"
	default:
		return text
	}
}

// address decides by which address the other nodes reach a machine. A full name that it can resolve stays, because it outlives an IP address.
// Anything else may be an alias that only ssh knows. The port of ssh plays no part.
func (m *machine) address(actual string, resolves bool) error {
	if m.Fixed {
		return nil
	}
	hosts := []string{actual, m.host}
	if resolves && strings.Contains(m.host, ".") {
		slices.Reverse(hosts)
	}
	port := cmp.Or(plan.Port(m.Env["DMONITOR_LISTEN"]), strconv.Itoa(confdir.DefaultPort))
	for _, host := range hosts {
		if a, err := confdir.ParseNode(bracketed(host) + ":" + port); err == nil {
			m.Aliases = append(m.Aliases, a)
		}
	}
	if len(m.Aliases) == 0 {
		return plan.Refusal{Why: fmt.Sprintf("%s: nodes.txt can't list %q", m.Target, actual), Remedy: "give its address: " + m.Target + "=ADDRESS"}
	}
	m.Address = m.Aliases[0]
	return nil
}

// architectures has Debian's names for those of the kernel.
var architectures = map[string]string{"x86_64": "amd64", "aarch64": "arm64"}

// read turns the answer of look.sh into facts.
func (m *machine) read(a answer, o Options) error {
	m.Hostname, m.Systemd, m.Dpkg = proc.NodeName(a.line("hostname")), a.line("systemd") != "", a.line("dpkg") != ""
	// Clones share /etc/machine-id, and containers share the boot.
	if a.line("boot") != "" && a.line("namespace") != "" {
		m.Identity = a.line("boot") + " " + a.line("namespace") + " " + a.line("hostname")
	}
	m.Arch = printable(cmp.Or(a.line("dpkg"), architectures[a.line("arch")], a.line("arch")))
	switch status, version, _ := strings.Cut(a.line("package"), " "); status {
	case "installed", "triggers-awaited", "triggers-pending":
		m.Version, m.Packaged = printable(version), true
	case "", "not-installed", "config-files":
		if f := strings.Fields(a["version"]); len(f) > 1 {
			m.Version = printable(f[1])
			m.Sum, _, _ = strings.Cut(a["sum"], " ")
		}
	}
	for _, state := range []string{"enabled", "active"} {
		for _, unit := range []string{plan.NodeUnit, plan.BusUnit, plan.ProberUnit} {
			if a.line(state+"."+unit) == state {
				m.Unit, m.Active, m.Enabled = unit, state == "active", a.line("enabled."+unit) == "enabled"
			}
		}
	}
	m.readVariables(a)
	m.readData(a)
	m.Stale, m.HasPlugins, m.NoTar = a["stale"] != "", a["plugins"] != "", a["tar"] == ""
	m.Recipients, m.Removed = strings.Fields(a["recipients"]), removedIn(a["list"])
	for path := range strings.Lines(a["files"]) {
		if file := strings.TrimPrefix(printable(path), "./"); confdir.Reads(file) { // People keep certificates there, too.
			m.Files = append(m.Files, file)
		}
	}
	m.HasFiles = len(m.Files) > 0
	slices.Sort(m.Files)
	m.Sums = readSums(a["sums"])
	for name := range strings.FieldsSeq(a["revoked"]) {
		if prober, ok := strings.CutPrefix(name, "prober."); ok {
			m.Revoked = append(m.Revoked, prober)
		}
	}
	if c, err := key.ParseCreds("", []byte(a["creds"])); err == nil && (c.Expires.IsZero() || time.Now().Before(c.Expires)) {
		m.Creds = &plan.Creds{Name: c.Name, Key: c.KeyID, Site: c.Site}
	}
	m.View = readView(a)
	m.TooOld = m.Version != "" && plan.IsTooOld(m.Version)
	return m.readFiles(a, o)
}

func (m *machine) readVariables(a answer) {
	m.defaults = a["default"]
	m.Env = variables(m.defaults)
	m.Running = variables(strings.ReplaceAll(a["environ"], "\x00", "\n"))
	inUnit := variables(strings.ReplaceAll(a["unit"], " ", "\n"))
	others := withoutAgree(m.defaults)
	m.MarkedAgree = others != m.defaults
	m.OwnAgree = cmp.Or(variables(others)[plan.AgreeVar], inUnit[plan.AgreeVar])
}

func (m *machine) readData(a answer) {
	names := strings.Fields(a["data"])
	m.Member = slices.Contains(names, "bus-cluster")
	m.Single = slices.Contains(names, "bus-single")
	m.Restored = a.line("restored")
	// An interrupted restore leaves the first two, and the next one doesn't mind them.
	m.HasData = slices.ContainsFunc(names, func(name string) bool {
		return !slices.Contains([]string{"bus.lock", "bus-restore.new", key.OwnFile, "lost+found"}, name)
	})
}

func (m *machine) readFiles(a answer, o Options) error {
	if text, ok := a["key"]; ok {
		ring, err := key.Parse("/etc/dmonitor/cluster.key", []byte(text))
		if err != nil {
			return err
		}
		m.key, m.Keys = text, ring.IDs()
	}
	if own, err := key.Parse(key.OwnFile, []byte(a["own_key"])); err == nil { // The node replaces one that is damaged.
		m.ownKey, m.OwnKey = a["own_key"], own.IDs()[0]
	}
	var problems confdir.Problems
	if m.List, problems = confdir.ParseNodes("/etc/dmonitor/nodes.txt", []byte(a["list"])); len(problems) > 0 {
		return problems.Err()
	}
	m.heartbeat = strings.TrimSpace(a["heartbeat"]) // A cluster.yaml in another source may name it.
	if text, ok := a["cluster"]; ok {
		var c struct {
			URL       string `yaml:"smtp_url"`
			Password  string `yaml:"smtp_password"`
			From      string `yaml:"mail_from"`
			Heartbeat string `yaml:"heartbeat_url"`
			OAuth     struct {
				TokenURL string `yaml:"token_url"`
				ClientID string `yaml:"client_id"`
				Secret   string `yaml:"client_secret"`
				Scope    string `yaml:"scope"`
			} `yaml:"smtp_oauth"`
		}
		if yaml.Unmarshal([]byte(text), &c) != nil { // The error may quote a password.
			return errors.New("/etc/dmonitor/cluster.yaml has a mistake; dmonitor validate shows it")
		}
		c.Password = cmp.Or(c.Password, c.OAuth.Secret)
		switch c.Password {
		case passwordByName:
			c.Password = strings.TrimRight(a["password"], "\r\n")
		case clientSecretByName:
			c.Password = strings.TrimRight(a["client_secret"], "\r\n")
		}
		m.Mail = &plan.Mail{URL: c.URL, From: c.From, Password: c.Password != "" && (o.Password == "" || o.Password == c.Password)}
		m.Mail.OAuth = plan.OAuth{TokenURL: c.OAuth.TokenURL, ClientID: c.OAuth.ClientID, Scope: c.OAuth.Scope}
		m.readHeartbeat(c.Heartbeat, o.Heartbeat)
	}
	return nil
}

// readView returns nil if the node hasn't answered.
func readView(a answer) *plan.View {
	var nodes view.Nodes
	_, text, _ := strings.Cut(a["nodes"], "{") // There may be notes around it.
	if json.NewDecoder(strings.NewReader("{"+text)).Decode(&nodes) != nil {
		return nil
	}
	v := &plan.View{Trouble: printable(nodes.Trouble), InMajority: nodes.InMajority}
	for _, n := range nodes.Nodes {
		v.Nodes = append(v.Nodes, plan.Peer{
			Name: printable(n.Node), Address: n.Address, Up: n.Up, Member: n.Member, Site: n.Site, OnlyBus: n.Up && n.Member && !n.RunsChecks,
		})
	}
	_ = json.Unmarshal([]byte(a["sources"]), &v.Sources) // Without a majority they aren't known.
	for i := range v.Sources {
		v.Sources[i].NoFiles = printable(v.Sources[i].NoFiles)
	}
	v.Copies, _ = readCopies(a)
	return v
}

// readCopies returns nil if the node's release doesn't count them, and an error if it hasn't answered.
func readCopies(a answer) (*plan.Copies, error) {
	var status struct {
		Copies *plan.Copies `json:"copies"`
		Adding bool         `json:"adding_copies"`
	}
	if json.Unmarshal([]byte(a["copies"]), &status) != nil {
		return nil, errors.New("dmonitor status gives no answer; run it there to see why")
	}
	if status.Copies != nil {
		status.Copies.Adding = status.Adding
	}
	return status.Copies, nil
}
