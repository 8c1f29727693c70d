package confdir

import (
	"maps"
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Without returns the snapshot as if the files with these problems had had them when they were read. So Keep puts their previous content
// back in force. It leaves the files of hosts and the lists of groups as they are.
func (s Snapshot) Without(problems Problems) Snapshot {
	s.dropChecks(problems)
	s.Recipients = slices.DeleteFunc(slices.Clone(s.Recipients), func(r events.Recipient) bool { return problems.Cover(recipientFile(r.Address)) })
	s.Rotas = slices.DeleteFunc(slices.Clone(s.Rotas), func(r events.Rota) bool { return problems.Cover(rotaFile(r.Name)) })
	s.Settings = maps.Clone(s.Settings)
	maps.DeleteFunc(s.Settings, func(address string, _ events.ChannelSettings) bool { return problems.Cover(recipientFile(address)) })
	s.Secrets = slices.DeleteFunc(slices.Clone(s.Secrets), func(one events.Secret) bool { return problems.Cover(SecretFile(one.Name)) })
	s.Values = maps.Clone(s.Values)
	maps.DeleteFunc(s.Values, func(name string, _ events.SecretValue) bool { return problems.Cover(SecretFile(name)) })
	s.Logins.People = slices.DeleteFunc(slices.Clone(s.Logins.People), func(p events.Person) bool { return problems.Cover(PersonFile(p.Name)) })
	s.Pages = slices.DeleteFunc(slices.Clone(s.Pages), func(p events.StatusPage) bool { return problems.coverPage(p.Name) })
	s.Inbound = slices.DeleteFunc(slices.Clone(s.Inbound), func(in events.Inbound) bool { return problems.Cover(inboundFile(in.Name)) })
	if problems.Cover(LoginFile) {
		s.Logins.Provider = nil
	}
	if problems.Cover(ClusterFile) {
		s.Cluster = nil
	}
	return s
}

// dropChecks removes the checks and the tests of groups whose own file has a problem. There may be a problem for each of them.
func (s *Snapshot) dropChecks(problems Problems) {
	files := make(map[string]bool, len(problems))
	for _, p := range problems {
		files[p.File] = true
	}
	bad := func(d events.Definition) bool {
		if d.Group != "" {
			return files[GroupsDir+"/"+d.Group+"/"+d.Test]
		}
		return files[checkFile(d.Check)]
	}
	s.Checks, s.Groups = slices.DeleteFunc(slices.Clone(s.Checks), bad), slices.Clone(s.Groups)
	for i, g := range s.Groups {
		s.Groups[i].Tests = slices.DeleteFunc(slices.Clone(g.Tests), bad)
	}
}
