package confdir

import (
	"errors"
	"fmt"
	"net/netip"
	"regexp"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	checkFromKey   = "check_from"
	writeCheckFrom = `write each entry as "- hosts: [192.168.0.0/16]", with "nodes: [home]" below hosts`
)

// checkFromLines finds check_from with its entries, also if they aren't valid YAML, or have lost their indentation.
var checkFromLines = regexp.MustCompile(`(?m)^check_from *:.*(?:\n(?:(?:[ \t\r#-]|hosts:|nodes:).*)?$)*`)

// checkFrom reads the entries of check_from.
func (l *lines) checkFrom(f field) (all []events.CheckFrom) {
	list, isList := f.node.(*ast.SequenceNode)
	if !isList || len(list.Values) > events.MaxList {
		l.report(f.line, fmt.Sprintf("%s: want a list of at most %d entries", f.key, events.MaxList), writeCheckFrom)
		return nil
	}
	for _, item := range list.Values {
		var entry events.CheckFrom
		before := len(l.problems)
		if m, ok := item.(*ast.MappingNode); ok {
			for _, key := range l.mapping(m, []string{"hosts", "nodes"}) {
				if key.key == "hosts" {
					entry.Hosts = l.names(key, events.MaxList, "its entry, too", validHostsOrNetwork)
				} else {
					entry.Nodes = l.names(key, events.MaxVotes, "its entry, too", events.ValidateNode)
				}
			}
		}
		if len(l.problems) == before && (entry.Hosts == nil || entry.Nodes == nil) {
			l.report(max(lineOf(item), f.line), f.key+": an entry needs both hosts and nodes", writeCheckFrom)
		}
		all = append(all, entry)
	}
	return all
}

func validHostsOrNetwork(s string) error {
	switch _, err := netip.ParsePrefix(s); {
	case err == nil:
		return nil
	case strings.Contains(s, "/"):
		return errors.New("a value with / must be a network, such as 192.168.0.0/16; an entry is for all checks of a host")
	case strings.ContainsAny(s, " ,"):
		return errors.New("want one name or pattern in each value; write several as [a.lan, b.lan]")
	default:
		return validGlob(s)
	}
}

// checkFrom reports the nodes and groups in check_from that don't exist, and the patterns that no host's name can match.
func (f *flaws) checkFrom(nodes []string) {
	if f.catalog.Cluster == nil {
		return
	}
	for _, entry := range f.catalog.Cluster.CheckFrom {
		f.unknownNodes(ClusterFile, checkFromKey, entry.Nodes, nodes)
		for _, pattern := range entry.Hosts {
			if group := events.GroupOf(pattern); group != "" && f.catalog.Groups[group] == nil && !f.isEmptyGroup(group) {
				f.report(ClusterFile, fmt.Sprintf("%s: there is no group %s", checkFromKey, quoted(group)), f.otherGroup(group))
			} else if !canMatch(pattern) {
				f.report(ClusterFile, fmt.Sprintf("%s: %s can match no host", checkFromKey, quoted(pattern)), `write for example "*.lan", or 192.168.0.0/16`)
			}
		}
	}
}

// wildcards finds the parts of a pattern that stand for other characters.
var wildcards = regexp.MustCompile(`[*?]|\[[^]]*]`)

// canMatch reports whether a value of hosts is a group or a network, or a host could have a name that matches it.
func canMatch(pattern string) bool {
	isNetwork := strings.Contains(pattern, "/")
	return isNetwork || events.GroupOf(pattern) != "" || events.ValidateHost(wildcards.ReplaceAllString(pattern, "x")) == nil
}
