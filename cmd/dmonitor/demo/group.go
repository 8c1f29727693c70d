package demo

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/demo/host"
	"github.com/dmonitor/dmonitor/demo/inbox"
)

// The group that fails at the end of the story. One server answers for all its hosts.
const (
	groupName = "workers"
	groupSize = 15
)

func (s *stage) startGroup() (err error) {
	s.group, err = host.New(host.Options{Name: "a worker", HTTPListen: "127.0.0.1:0"})
	if err != nil {
		return fmt.Errorf("start the workers: %w", err)
	}
	s.background(s.group.Run)
	return nil
}

// groupFiles returns the group's files, by their paths.
func (s *stage) groupFiles() map[string]string {
	var hosts strings.Builder
	for i := range groupSize {
		fmt.Fprintf(&hosts, "worker%d.shop.example\n", i+1)
	}
	return map[string]string{
		"groups.d/" + groupName + "/hosts":  hosts.String(),
		"groups.d/" + groupName + "/health": "url: http://" + s.group.HTTPAddr() + "/health\ninterval: 1m\nnote: Restart the queue first.\n",
	}
}

// groupFails is the last act. The group stays down, so that the web page shows a large outage.
func (s *story) groupFails(ctx context.Context) error {
	s.out.act(s.acts+1, fmt.Sprintf("A group of %d hosts fails", groupSize))
	began := time.Now()
	s.group.Down()
	s.out.logf("all hosts of @%s stop; each node checks them only once a minute", groupName)
	if err := s.awaitOutages(ctx, 2); err != nil {
		return err
	}
	s.out.logf("a second host is down, so the nodes check the other %d at once", groupSize-2)
	if err := s.awaitOutages(ctx, groupSize); err != nil {
		return err
	}
	s.out.logf("all %d outages are confirmed after %.1f s", groupSize, time.Since(began).Seconds())
	extent := fmt.Sprintf("%d hosts of @%s", groupSize, groupName)
	namesExtent := func(m inbox.Mail) bool { return strings.Contains(strings.ToLower(m.Text()), "all "+extent) }
	err := s.watch.until(ctx, "a mail about all "+extent, patience, func(seen snapshot) bool {
		return slices.ContainsFunc(seen.mails, namesExtent)
	})
	if err != nil {
		return s.explain(err)
	}
	for _, m := range s.watch.now().mails[s.mails:] {
		s.out.logf("mail to %s: %s", recipient, m.Subject)
		for line := range strings.Lines(m.Text()) {
			if strings.Contains(line, extent) {
				s.out.logf("  %s", strings.TrimSpace(line))
			}
		}
	}
	return nil
}

// awaitOutages waits until so many hosts of the group are down.
func (s *story) awaitOutages(ctx context.Context, n int) error {
	err := s.watch.until(ctx, fmt.Sprintf("%d outages in @%s", n, groupName), patience, func(seen snapshot) bool {
		return len(seen.outages) >= s.events+n
	})
	if err != nil {
		return s.explain(err)
	}
	return nil
}

func (s *stage) toggleGroup(out *Timeline) error {
	if up, _ := s.group.IsUp(); !up {
		out.logf("the hosts of @%s answer again", groupName)
		return s.group.Up()
	}
	s.group.Down()
	out.logf("all hosts of @%s stop", groupName)
	return nil
}
