package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
)

// home returns the node that gets new files: the one that has the configuration, if any has.
func (m *maker) home() *Place {
	for _, has := range []func(*Place) bool{
		func(p *Place) bool { return p.Mail != nil },
		func(p *Place) bool { return m.lostFiles(p) != "" || len(p.heirTo) > 0 },
		func(p *Place) bool { return p.HasFiles },
		func(p *Place) bool { return p.Member },
		func(*Place) bool { return true },
	} {
		if i := slices.IndexFunc(m.nodes, func(p *Place) bool { return p.Service == NodeUnit && has(p) }); i >= 0 {
			return m.nodes[i]
		}
	}
	return m.nodes[0]
}

// hasFiles reports whether a source has more than nodes.txt.
func (s Source) hasFiles() bool { return s.Files > 1 }

// why returns the reason why a source has no stored files, as the end of a sentence.
func (s Source) why() string {
	if s.NoFiles == "" {
		return ""
	}
	return " (" + s.NoFiles + ")"
}

// lostFiles returns the source with the files that a replaced node had; empty if there is none.
func (m *maker) lostFiles(p *Place) (name string) {
	if p.HasFiles {
		return ""
	}
	if m.lender(p) != nil {
		return p.Name
	}
	if m.lacksOwnFiles(p) {
		// The source gets the first free one of these names when the node starts.
		name = p.Name + ".old"
		for n := 2; slices.ContainsFunc(m.sources, func(s Source) bool { return s.Name == name }); n++ {
			name = fmt.Sprint(p.Name, ".old", n)
		}
		return name
	}
	for _, s := range m.sources {
		if s.Kind == "old" && s.hasFiles() && strings.HasPrefix(s.Name, p.Name+".old") {
			name = max(name, s.Name)
		}
	}
	return name
}

// lacksOwnFiles reports whether the cluster has files under the name of a node that hasn't started yet.
func (m *maker) lacksOwnFiles(p *Place) bool {
	s, _ := m.source(p.Name)
	return s.hasFiles() && !p.HasFiles && !p.Member && !m.up(p.Listed)
}

// lender returns a node that can hand a replaced one its files before that starts; nil if there is none, or no need.
func (m *maker) lender(p *Place) *Place {
	if !m.lacksOwnFiles(p) || p.NoTar {
		return nil
	}
	for _, q := range m.nodes {
		if q.Member && !q.NoTar && q.View != nil && q.View.Sources != nil {
			return q
		}
	}
	return nil
}

// copyLostFiles comes before the start. If a node starts without its files, they become an old source, and the operators are warned.
func (m *maker) copyLostFiles(p *Place) {
	if from := m.lender(p); from != nil {
		m.add(CopyFiles, p, p.Name).From = from
	}
}

// BeatSecretFile has the secret from which the addresses of jobs and the keys of senders are derived.
const BeatSecretFile = "secrets.d/ping"

// MayHaveBeatSecret reports whether one of the sources has BeatSecretFile, or doesn't say.
func MayHaveBeatSecret(sources []Source) bool {
	return slices.ContainsFunc(sources, func(s Source) bool { return s.BeatSecret == nil || *s.BeatSecret })
}

// beatSecret creates the secret if the cluster has none. A second one would change all addresses. If the cluster doesn't answer yet, the step
// asks it again. The secret needs no copy on other nodes: it is stored with the other files of its node, and goes where they go.
func (m *maker) beatSecret() {
	for _, p := range m.nodes {
		if slices.Contains(p.Files, BeatSecretFile) || p.View != nil && MayHaveBeatSecret(p.View.Sources) {
			return
		}
	}
	inBackup := m.Backup != nil && MayHaveBeatSecret(m.Backup.Sources)
	if m.keyless() || inBackup {
		return
	}
	m.add(WriteBeatSecret, m.home())
}

// appliedClusterFile returns the applied source whose cluster.yaml is in force; empty if there is none.
func (m *maker) appliedClusterFile() string {
	for _, s := range m.sources {
		if s.Kind == "applied" && s.ClusterFile {
			return s.Name
		}
	}
	return ""
}

// heir returns the node that gets the files of a removed one. It must be able to ask the cluster for them.
func (m *maker) heir() *Place {
	if home := m.home(); home.View != nil && home.Member {
		return home
	}
	i := slices.IndexFunc(m.nodes, func(p *Place) bool { return p.Service == NodeUnit && p.View != nil && p.Member })
	return m.nodes[max(i, 0)]
}

// keepFiles comes first, because it fails if two nodes have different files of one name. Then nothing has changed yet.
func (m *maker) keepFiles() {
	for _, l := range m.leavers {
		if s, _ := m.source(l.Name); s.Kind == "node" && s.hasFiles() {
			m.add(Restore, m.heir(), l.Name)
		}
	}
}

// warnOfOldFiles warns if a node comes back that the cluster has forgotten. People may have changed or deleted the copies of its files.
func (m *maker) warnOfOldFiles(p *Place) {
	const most = 20
	_, known := m.source(p.Name)
	if !p.Member || !m.joins(p) || p.Service != NodeUnit || len(p.Files) == 0 || known ||
		!m.knowsSources && (len(m.before) == 0 || slices.Contains(m.before, p.Listed)) {
		return
	}
	files := phrase.Few(p.Files, most)
	m.Warnings = append(m.Warnings, fmt.Sprintf("%s was a node before, and its old files come into force again, even if their copies were changed or deleted: %s. "+
		"To avoid that, first move all files out of /etc/dmonitor there, except nodes.txt, cluster.key and the plugins", p.Name, files))
}

func (m *maker) configure() error {
	lacking := ""
	for _, p := range m.nodes {
		s, _ := m.source(p.Name)
		switch {
		case p.Replaces && !m.knowsSources:
			lacking = p.Name
			m.note("%s gets no files, because the cluster doesn't say which the old machine had. Run this command again afterwards, or copy them yourself", p.Name)
		case p.Replaces && s.NoFiles != "":
			lacking = p.Name
			m.note("%s gets no files, because the cluster doesn't have those of the old machine%s. Copy them from a backup", p.Name, s.why())
		case m.lostFiles(p) != "" && m.lender(p) == nil:
			m.add(Restore, p, m.lostFiles(p))
		}
	}
	m.beatSecret()
	home, want := m.home(), m.Mail
	have := cmp.Or(home.Mail, &Mail{})
	switch differs := want.URL != "" && (want.URL != have.URL || want.Login && !have.hasLoginOf(want)) || want.From != "" && want.From != have.From; {
	case differs && lacking != "":
		m.note("the mail settings aren't written, because a newer cluster.yaml would win as a whole over one that %s had", lacking)
	case differs && m.appliedClusterFile() != "":
		m.note("the mail settings aren't written, because cluster.yaml is in the source %s. Change them there", m.appliedClusterFile())
	case differs && have.wouldLoseOAuth(want):
		return refuse("to keep OAuth, leave out --smtp-password-file; for a new client secret, add --smtp-token-url and --smtp-client-id. "+
			"To go back to a password, first remove smtp_oauth from /etc/dmonitor/cluster.yaml there",
			"%s logs in to this mail server with OAuth, and this command would replace that with a password", home.Name)
	case differs:
		m.add(WriteMail, home)
		// A password is for one server and one user. It is never sent to another.
		m.NeedsPassword = want.Login && !want.Password && !have.hasLoginOf(want)
		if home.Mail == nil && (len(m.absent()) > 0 || slices.ContainsFunc(m.sources, func(s Source) bool { return s.Kind == "applied" })) {
			m.note("if another source has a cluster.yaml, the new one on %s wins over it as a whole", home.Name)
		}
	}
	for _, address := range m.Notify {
		if !m.Backup.has("alert.d/"+address) && !slices.ContainsFunc(m.nodes, func(p *Place) bool {
			return slices.ContainsFunc(p.Recipients, func(r string) bool { return strings.EqualFold(r, address) })
		}) {
			m.add(AddRecipient, home, address)
		}
	}
	return nil
}
