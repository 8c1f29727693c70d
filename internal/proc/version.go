package proc

import (
	"regexp"
	"runtime"
	"runtime/debug"
)

// baseVersion is the release that this source is, or leads to. packaging/version reads this line.
const baseVersion = "1.5.0"

// version is stamped by the build: -ldflags "-X github.com/dmonitor/dmonitor/internal/proc.version=v1.2.3".
var version string

// Version returns dmonitor's version: the stamped one, else the module's tag, else the base version with the commit, if Go knows it.
func Version() string {
	if version != "" {
		return version
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		return versionOfModule(info.Main.Version)
	}
	return baseVersion
}

// untagged matches the version that Go gives a commit before the first tag.
var untagged = regexp.MustCompile(`^v0\.0\.0-(\d{14})-([0-9a-f]{7})[0-9a-f]*(\+dirty)?$`)

// versionOfModule names a commit before the first tag as packaging/version does.
func versionOfModule(module string) string {
	if module == "" || module == "(devel)" {
		return baseVersion
	}
	m := untagged.FindStringSubmatch(module)
	if m == nil {
		return module
	}
	built := baseVersion + "~git" + m[1] + ".g" + m[2]
	if m[3] != "" {
		built += ".dirty"
	}
	return built
}

// VersionLine returns the output of --version.
func VersionLine(name string) string {
	return name + " " + Version() + " (" + runtime.Version() + " " + runtime.GOOS + "/" + runtime.GOARCH + ")"
}
