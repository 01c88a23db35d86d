package systemd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Sandbox is a unit's view of the file system. See systemd.exec(5) for the directives. The zero Sandbox allows everything.
type Sandbox struct {
	hidden []hiddenPath
	modes  []pathMode
	binds  []string // mount points from BindPaths, BindReadOnlyPaths and managedDirs

	privateTemps []string // the directories that PrivateTmp replaces with empty, writable ones
}

type hiddenPath struct {
	path, directive string
	remedy          string // directive that makes the path visible again
	isTmpfs         bool   // true if a bind mount can expose files under the path
}

// pathMode records whether a path and everything under it is read-only. The longest matching path wins.
type pathMode struct {
	path       string
	readOnlyBy string // the directive; empty if the path is writable
}

var (
	homes = []string{"/home", "/root", "/run/user"}

	// managedDirs lists the directives that give a unit a writable directory. Each maps to the location where systemd
	// creates that directory.
	managedDirs = map[string]string{
		"StateDirectory": "/var/lib", "LogsDirectory": "/var/log", "CacheDirectory": "/var/cache", "RuntimeDirectory": "/run",
		"ConfigurationDirectory": "/etc",
	}
)

// ParseSandbox reads the output of systemctl show.
func ParseSandbox(shown string) Sandbox {
	unit := parseProperties(shown)
	if unit.value("RootDirectory") != "" || unit.value("RootImage") != "" { // the unit's paths don't correspond to host paths
		return Sandbox{}
	}

	var s Sandbox
	s.protectSystem(unit.value("ProtectSystem"))
	s.protectHome(unit.value("ProtectHome"))
	if unit.value("PrivateTmp") == "yes" {
		s.privateTemps = []string{"/tmp", "/var/tmp"}
		s.hide(hiddenPath{directive: "PrivateTmp=yes", remedy: "PrivateTmp=no", isTmpfs: true}, s.privateTemps...)
	}
	s.hide(hiddenPath{directive: "InaccessiblePaths", remedy: "an empty InaccessiblePaths="}, unit.paths("InaccessiblePaths", 0)...)
	s.hide(hiddenPath{directive: "TemporaryFileSystem", isTmpfs: true}, unit.paths("TemporaryFileSystem", 0)...)

	const destination = 1 // index in an entry of the form SOURCE:DESTINATION:OPTIONS
	readOnlyBinds := unit.paths("BindReadOnlyPaths", destination)
	writableBinds := unit.paths("BindPaths", destination)
	for directive, parent := range managedDirs {
		for _, name := range unit.paths(directive, 0) {
			writableBinds = append(writableBinds, filepath.Join(parent, name))
		}
	}
	for _, path := range slices.Concat(readOnlyBinds, writableBinds) {
		s.binds = append(s.binds, resolve(path))
	}

	s.setMode("", slices.Concat(unit.paths("ReadWritePaths", 0), writableBinds)...)
	s.setMode("ReadOnlyPaths", unit.paths("ReadOnlyPaths", 0)...)
	s.setMode("BindReadOnlyPaths", readOnlyBinds...)
	return s
}

func (s *Sandbox) protectSystem(value string) {
	directive := "ProtectSystem=" + value
	switch value {
	case "yes":
		s.setMode(directive, "/usr", "/boot", "/efi")
	case "full":
		s.setMode(directive, "/usr", "/boot", "/efi", "/etc")
	case "strict":
		s.setMode(directive, "/")
		s.setMode("", "/dev", "/proc", "/sys")
		s.setMode("", homes...) // ProtectHome controls these
	}
}

func (s *Sandbox) protectHome(value string) {
	directive := "ProtectHome=" + value
	switch value {
	case "yes":
		s.hide(hiddenPath{directive: directive, remedy: "ProtectHome=read-only"}, homes...)
	case "tmpfs":
		s.hide(hiddenPath{directive: directive, isTmpfs: true}, homes...)
	case "read-only":
		s.setMode(directive, homes...)
	}
}

func (s *Sandbox) hide(how hiddenPath, paths ...string) {
	for _, how.path = range paths {
		s.hidden = append(s.hidden, how)
	}
}

func (s *Sandbox) setMode(readOnlyBy string, paths ...string) {
	for _, path := range paths {
		s.modes = append(s.modes, pathMode{resolve(path), readOnlyBy})
	}
}

// Use describes how the service uses a path.
type Use struct {
	Setting  string
	Path     string
	IsFolder bool
	Writes   bool

	IsScratch bool // true if an empty directory in its place would do
}

// Warning explains why the sandbox prevents the service from using a path and which directive would fix that. It
// returns "" if the use is allowed.
func (s Sandbox) Warning(use Use) string {
	if !filepath.IsAbs(use.Path) { // relative to the service's own directory
		return ""
	}
	if use.IsScratch && slices.Contains(s.privateTemps, filepath.Clean(use.Path)) {
		return ""
	}

	// Suggest allowing the whole directory, because the file may not exist yet or may be replaced.
	target := resolve(use.Path)
	folder := target
	if !use.IsFolder {
		folder = filepath.Dir(target)
	}

	var obstacle, remedy string
	if hidden, found := s.hiddenBy(filepath.Clean(use.Path), target); found {
		obstacle = "hides " + use.Path + " (" + hidden.directive + ")"
		remedy = hidden.remedyFor(folder, use.Writes)
	} else if directive := s.readOnlyBy(target); directive != "" && use.Writes && !isSpecial(target) {
		obstacle = "makes " + use.Path + " read-only (" + directive + ")"
		remedy = allow("ReadWritePaths", folder)
	} else {
		return ""
	}
	return use.Setting + ": the gateway.service sandbox " + obstacle + "; " +
		"choose another directory, or run systemctl edit gateway and add " + remedy + " under [Service]"
}

func (h hiddenPath) remedyFor(folder string, writes bool) string {
	switch {
	case h.remedy == "" && writes:
		return allow("BindPaths", folder)
	case h.remedy == "":
		return allow("BindReadOnlyPaths", folder)
	case writes:
		return h.remedy + " and " + allow("ReadWritePaths", folder)
	}
	return h.remedy
}

func allow(directive, folder string) string {
	if strings.Contains(folder, " ") {
		folder = `"` + folder + `"`
	}
	return directive + "=" + folder
}

// hiddenBy returns the first rule that hides any of the paths. Callers pass both a symlink and its target.
func (s Sandbox) hiddenBy(paths ...string) (hiddenPath, bool) {
	for _, hidden := range s.hidden {
		for _, path := range paths {
			showsPath := func(bind string) bool { return isWithin(bind, hidden.path) && isWithin(path, bind) }
			isShown := hidden.isTmpfs && slices.ContainsFunc(s.binds, showsPath)
			if isWithin(path, hidden.path) && !isShown {
				return hidden, true
			}
		}
	}
	return hiddenPath{}, false
}

// readOnlyBy returns the directive that makes path read-only, or "". If two modes have the same path, the later one wins.
func (s Sandbox) readOnlyBy(path string) string {
	var longest pathMode
	for _, mode := range s.modes {
		if isWithin(path, mode.path) && len(mode.path) >= len(longest.path) {
			longest = mode
		}
	}
	return longest.readOnlyBy
}

func isWithin(path, folder string) bool {
	return strings.HasPrefix(path+"/", strings.TrimSuffix(folder, "/")+"/")
}

// isSpecial reports whether a path is a pipe, a socket or a device, which can be written even on a read-only file system.
func isSpecial(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.Mode().IsRegular() && !info.IsDir()
}

// resolve resolves symbolic links in the longest prefix of path that exists.
func resolve(path string) string {
	path = filepath.Clean(path)
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	if parent := filepath.Dir(path); parent != path {
		return filepath.Join(resolve(parent), filepath.Base(path))
	}
	return path
}
