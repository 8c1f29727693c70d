package main

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/discover"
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
		"must be allowed to list both kinds. It leaves out wildcards, and objects that are younger than ten minutes or are being deleted. " +
		"It prints the whole list, or fails."
}

// Run prints one host a line.
func (c discoverKubernetesCmd) Run(a *app) error {
	cluster := discover.Kubernetes{Server: discover.PodServer, Account: discover.PodAccount, Selector: c.Selector, Namespace: c.Namespace}
	hosts, err := cluster.Hosts(a.ctx, time.Now())
	if err != nil {
		return err
	}
	for _, host := range hosts {
		fmt.Fprintln(a.stdout, host)
	}
	return nil
}
