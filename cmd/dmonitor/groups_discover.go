package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/discover"
	"github.com/dmonitor/dmonitor/internal/confdir"
)

type groupsDiscoverCmd struct {
	Kubernetes discoverKubernetesCmd `cmd:"" help:"Print the hosts of Ingresses and HTTPRoutes."`
}

type discoverKubernetesCmd struct {
	Selector  string `placeholder:"S" help:"Only objects with these labels, such as team=shop. Default: all."`
	Namespace string `placeholder:"N" help:"Only objects in this namespace. Default: all."`
}

// Help is shown under the command's flags.
func (discoverKubernetesCmd) Help() string {
	return "This is a program for a group's list, and the Helm chart's value \"discover\" sets it up. It runs in a pod, whose service account " +
		"must be allowed to list both kinds. It leaves out wildcards, objects that are being deleted, and new hosts for ten minutes. " +
		"It prints the whole list, or fails."
}

// Run prints one host a line. A node sets DMONITOR_GROUP, and gives it the last list.
func (c discoverKubernetesCmd) Run(a *app) error {
	cluster := discover.Kubernetes{Server: discover.PodServer, Account: discover.PodAccount, Selector: c.Selector, Namespace: c.Namespace}
	byNode := slices.ContainsFunc(a.environ, func(v string) bool { return strings.HasPrefix(v, "DMONITOR_GROUP=") })
	if byNode {
		last, err := io.ReadAll(io.LimitReader(a.stdin, confdir.MaxHostList))
		if err != nil {
			return fmt.Errorf("read the last list: %w", err)
		}
		cluster.Last = strings.Fields(string(last))
	}
	hosts, err := cluster.Hosts(a.ctx, time.Now())
	if err != nil {
		return err
	}
	if byNode {
		fmt.Fprintln(a.stdout, "# complete")
	}
	for _, host := range hosts {
		fmt.Fprintln(a.stdout, host)
	}
	return nil
}
