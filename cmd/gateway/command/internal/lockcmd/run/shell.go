package run

import (
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/lockcmd/subprocess"
	"github.com/project-locks/gateway/internal/text/shell"
)

// builtIns lists the shell built-ins whose only effect is to change the shell's state. Each maps to a shell that provides it.
var builtIns = map[string]string{
	"cd": "sh", "umask": "sh", "ulimit": "sh", "export": "sh", "unset": "sh", "set": "sh", ".": "sh",
	"source": "bash", "pushd": "bash",
}

var assignment = regexp.MustCompile(`^[A-Za-z_]\w*=`)

// checkCommand returns a message and exit code if the command can't be started. Otherwise the code is 0.
func (o Options) checkCommand() (text string, code int) {
	name := o.Command[0]
	_, err := subprocess.LookPath(name)
	if err == nil && !isNoOpBuiltIn(o.Command) {
		return "", 0
	}

	switch {
	case builtIns[name] != "":
		hint := o.shellHint(builtIns[name], builtInExample(o.Command))
		return name + " only works in a shell, and anything after && or ; runs without the lock. " + hint, exitNotFound
	case isMissing(err) && assignment.MatchString(name):
		variable := assignment.FindString(name) + "..." // its value may be a secret
		return variable + ": command not found. " + o.shellHint("sh", variable+" COMMAND"), exitNotFound
	case isMissing(err) && strings.ContainsAny(name, " \t\n;&|<>$`*"):
		line := name
		if len(o.Command) > 1 {
			line += " ..."
		}
		text, code = explain(err, name)
		return text + ". " + o.shellHint("sh", line), code
	}
	return explain(err, name)
}

// commandWarning returns a warning if the command only tests a condition, as the start of a crontab line often does. In
// `gateway run job -- test -x job && job`, the lock covers only the test, so every machine then runs the job without
// the lock. This isn't an error because the user may really want to run only the test.
func (o Options) commandWarning() string {
	start := o.Command[0]
	name := strings.TrimPrefix(strings.TrimPrefix(start, "/usr/bin/"), "/bin/") // keep other prefixes: ./test is a user's program

	// Omit the arguments, which may contain secrets.
	var line string
	switch {
	case name == "test", name == "which":
		line = start + " ..."
	case name == "[":
		line = start + " ... ]"
	case name == "command" && len(o.Command) > 1 && o.Command[1] == "-v":
		line = start + " -v ..."
	default:
		return ""
	}
	return "only " + start + " runs under the lock. Anything after && or || runs without it, on every machine. " + o.shellHint("sh", line+" && COMMAND")
}

// isMissing reports whether err means that the program wasn't found.
func isMissing(err error) bool {
	return errors.Is(err, exec.ErrNotFound) || errors.Is(err, syscall.ENOENT) || errors.Is(err, syscall.ENAMETOOLONG)
}

// isNoOpBuiltIn reports whether the command would succeed without having any effect. macOS and Red Hat ship some shell
// built-ins, such as cd, as executables. On those systems, the cd in `gateway run job -- cd /app && ./job` would
// succeed, and every machine would then run ./job without the lock.
//
// It returns false for built-ins that can be useful on their own, such as "command", "read" or "ulimit -n" (which
// prints a limit).
func isNoOpBuiltIn(command []string) bool {
	switch command[0] {
	case "cd":
		return true
	case "umask", "ulimit":
		return slices.ContainsFunc(command[1:], func(arg string) bool { return !strings.HasPrefix(arg, "-") })
	}
	return false
}

// builtInExample returns an example shell line that starts with the given built-in, like "cd /app && COMMAND". The word
// "COMMAND" stands in for whatever the user typed after &&. The user's shell splits the line at &&, so this process
// receives only the first part.
func builtInExample(command []string) string {
	if command[0] == "export" { // its values may be secrets
		return "export ... && COMMAND"
	}

	// Without a shell, as under systemd, && and ; arrive as ordinary arguments.
	if end := slices.IndexFunc(command, func(arg string) bool { return arg == "&&" || arg == ";" }); end >= 0 {
		command = command[:end]
	}
	return quote(command...) + " && COMMAND"
}

// shellHint shows how to run a line in a shell under the lock.
func (o Options) shellHint(program, line string) string {
	return fmt.Sprintf("To run a whole line under the lock, use:\n  gateway run %s -- %s -c %s", quote(o.Arguments...), program, quote(line))
}

// quote shell-quotes the words and joins them with spaces.
func quote(words ...string) string {
	quoted := make([]string, len(words))
	for i, word := range words {
		quoted[i] = shell.Quote(word)
	}
	return strings.Join(quoted, " ")
}
