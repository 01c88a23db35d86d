package systemd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Sandbox is the view that a unit has of the file system. systemd.exec(5) describes its directives. The zero Sandbox
// allows everything.
type Sandbox struct {
	hidden []hiddenPath
	modes  []pathMode
	binds  []string // the paths at which BindPaths and BindReadOnlyPaths show something
}

type hiddenPath struct {
	path, directive string
	remedy          string // what makes the path visible again
	isTmpfs         bool   // true if a bind mount can show something below the path
}

// pathMode says whether a path and everything below it is read-only. The mode of the longest path applies.
type pathMode struct {
	path       string
	readOnlyBy string // the directive; empty if the path is writable
}

var (
	homes = []string{"/home", "/root", "/run/user"}

	// managedDirs has the directives that give a unit a writable folder, and the parents of those folders.
	managedDirs = map[string]string{
		"StateDirectory": "/var/lib", "LogsDirectory": "/var/log", "CacheDirectory": "/var/cache", "RuntimeDirectory": "/run",
		"ConfigurationDirectory": "/etc",
	}
)

// ParseSandbox reads the output of systemctl show.
func ParseSandbox(shown string) Sandbox {
	unit := parseProperties(shown)
	if unit.value("RootDirectory") != "" || unit.value("RootImage") != "" { // the unit's paths aren't this machine's
		return Sandbox{}
	}

	var s Sandbox
	s.protectSystem(unit.value("ProtectSystem"))
	s.protectHome(unit.value("ProtectHome"))
	if unit.value("PrivateTmp") == "yes" {
		s.hide(hiddenPath{directive: "PrivateTmp=yes", remedy: "PrivateTmp=no", isTmpfs: true}, "/tmp", "/var/tmp")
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
		s.setMode("", homes...) // they are left to ProtectHome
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

// Use is a path that the service needs.
type Use struct {
	Setting  string
	Path     string
	IsFolder bool
	Writes   bool
}

// Warning says what keeps the service from using a path, and which directive allows it. It's empty if nothing does.
func (s Sandbox) Warning(use Use) string {
	if !filepath.IsAbs(use.Path) { // it's in the service's own folder
		return ""
	}

	// Allow the whole folder, because a file may not exist yet, or be replaced.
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
	return use.Setting + ": the sandbox of gateway.service " + obstacle + "; " +
		"choose another folder, or run systemctl edit gateway, and add " + remedy + " under [Service]"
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

// hiddenBy returns what hides one of the paths, which are those of a link and of its target.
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

// readOnlyBy returns the directive that makes a path read-only, or "". Of two modes for the same path, the later one applies.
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

// resolve follows the symbolic links in a path, as far as it exists.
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
