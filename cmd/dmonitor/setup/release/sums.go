package release

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// A signedPackage is a line of SHA256SUMS.
type signedPackage struct{ name, sum string }

var (
	sumLine     = regexp.MustCompile(`^([0-9a-f]{64}) [ *](.+)$`)
	packageName = regexp.MustCompile(`^dmonitor_[0-9][A-Za-z0-9.+~-]*_([a-z0-9]+)\.deb$`)
)

// packagesIn returns the Debian packages among the sums, one for each architecture. Their names have no folder.
func packagesIn(sums string) (all []signedPackage, err error) {
	seen := map[string]bool{}
	for i, line := range strings.Split(strings.TrimSuffix(sums, "\n"), "\n") {
		fields := sumLine.FindStringSubmatch(line)
		if fields == nil {
			return nil, fmt.Errorf("%s:%d: want a checksum and the name of a file", sumsFile, i+1)
		}
		name := packageName.FindStringSubmatch(fields[2])
		if name == nil {
			continue
		}
		arch := name[1]
		if seen[arch] {
			return nil, fmt.Errorf("%s:%d: a second package for %s", sumsFile, i+1, arch)
		}
		seen[arch] = true
		all = append(all, signedPackage{name: fields[2], sum: fields[1]})
	}
	if len(all) == 0 {
		return nil, errors.New(sumsFile + " lists no package of dmonitor")
	}
	return all, nil
}
