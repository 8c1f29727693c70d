package bus

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// membersFile has the names of the nodes in the list by their addresses, in the data folder. A node that is down keeps its name over a restart of
// the others. Otherwise it would seem to be two: a name that is gone, and an address that doesn't answer.
const membersFile = "members.json"

// recallNames returns the stored names of the nodes at these addresses. Without a valid file it returns none: they are learnt again.
func recallNames(data string, addrs []string) known {
	var names known
	text, _ := os.ReadFile(filepath.Join(data, membersFile))
	if json.Unmarshal(text, &names) != nil {
		return nil
	}
	maps.DeleteFunc(names, func(addr, name string) bool { return !slices.Contains(addrs, addr) || events.ValidateNode(name) != nil })
	return names
}

// storeNames stores the names that are known now, unless they are those that were stored last. It returns what is stored.
func (m *member) storeNames(stored known) known {
	m.mu.Lock()
	names := m.memberList.known()
	m.mu.Unlock()
	if maps.Equal(names, stored) || m.diskFault() != nil {
		return stored
	}
	text, _ := json.Marshal(names) // Strings can always be encoded.
	if err := folder.Replace(filepath.Join(m.o.Data, membersFile), append(text, '\n')); err != nil {
		m.log.Debug().Err(err).Msg("can't store the names of the nodes; trying again")
		return stored
	}
	return names
}

// maintainNames stores the names whenever they change. It has a goroutine of its own, because the disk may hang.
func (m *member) maintainNames(stored known) {
	for {
		select {
		case <-m.closing.Done():
			return
		case <-m.learnt:
			stored = m.storeNames(stored)
		}
	}
}
