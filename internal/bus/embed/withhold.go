package embed

import (
	"fmt"
	"maps"
	"slices"

	"github.com/nats-io/nats-server/v2/server"
)

// Withhold keeps requests from this member's copies. The server has no switch for that: it lets every copy answer direct reads.
//
// The keys are subjects. Other members no longer learn that this one listens on them. What this member's own clients send there goes to the
// key's value instead, unless that is empty. Each call replaces the last one. A reload may forget the values, so call it again and again.
//
// The server passes the change on to only one of the other members, and a copy still answers at its own address. So dmonitor doesn't
// use it: its readers ask the member, which knows whether its copy can be trusted.
func (s *Server) Withhold(subjects map[string]string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	var before []string
	if p := s.conf.Cluster.Permissions; p != nil {
		before = p.Import.Deny
	}
	if denied := slices.Sorted(maps.Keys(subjects)); !slices.Equal(denied, before) {
		conf := s.conf.Clone()
		conf.Cluster.Permissions = nil
		if len(denied) > 0 {
			conf.Cluster.Permissions = &server.RoutePermissions{Import: &server.SubjectPermission{Deny: denied}}
		}
		if err := s.reload(conf.Clone()); err != nil {
			return fmt.Errorf("keep requests from this node's copies: %w", err)
		}
		s.conf = conf
	}
	account := s.ns.GlobalAccount()
	for _, subject := range before {
		if subjects[subject] == "" {
			account.RemoveMapping(subject)
		}
	}
	for subject, instead := range subjects {
		if instead == "" {
			continue
		}
		if err := account.AddMapping(subject, instead); err != nil {
			return fmt.Errorf("pass requests on %s to another node: %w", subject, err)
		}
	}
	return nil
}
