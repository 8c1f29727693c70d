package proc

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/confdir"
)

// lastNodes is the file in the data folder with the latest valid list of members. A member whose nodes.txt is empty when it
// starts uses it: alone it would lose its cluster.
const lastNodes = "nodes.last"

// rememberNodes stores the list in force. A node that is alone has none.
func (p *Process) rememberNodes() {
	if p.Env.BusURL != "" || len(p.Env.Nodes) > 0 {
		return
	}
	file := filepath.Join(p.Env.Data, lastNodes)
	err := error(nil)
	switch {
	case len(p.nodes) < 2:
		if err = os.Remove(file); errors.Is(err, fs.ErrNotExist) {
			err = nil
		}
	case !slices.Equal(p.nodes, rememberedNodes(p.Env.Data)):
		err = folder.Replace(file, []byte(strings.Join(p.nodes, "\n")+"\n"))
	}
	if err != nil {
		p.Log.Warn().Err(err).Msg("can't store the list of nodes, which is needed for a start with an empty " + confdir.NodesFile)
	}
}

// rememberedNodes returns the latest valid list of members, nil if this node was alone.
func rememberedNodes(data string) []string {
	text, err := os.ReadFile(filepath.Join(data, lastNodes))
	if err != nil {
		return nil
	}
	nodes, _ := confdir.ParseNodes(lastNodes, text) // none, if it is damaged
	return nodes
}
