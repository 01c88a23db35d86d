package devcmd

import (
	"fmt"
	"path/filepath"

	"github.com/project-locks/gateway/internal/storage/privatefile"
	"github.com/project-locks/gateway/internal/text/shell"
)

// devEnv holds the values that another terminal needs to use "gateway dev".
type devEnv struct {
	url, admin, key string
	programFolder   string
	programName     string
}

// devShell holds the quick start templates for one shell.
type devShell struct {
	file   string // name of the script in the data directory
	script string // script format string; takes the URL, key, admin address and program directory
	usage  string // instructions format string; takes the script path and program name
	quote  func(string) string
}

var posixShell = devShell{
	file:   "env",
	script: "export LOCKS_URL=%s\nexport LOCKS_KEY=%s\nexport GATEWAY_ADMIN_ADDR=%s\nexport PATH=\"$PATH\":%s\n",
	usage: `To hold a lock while a command runs, paste this into another terminal in the same directory:

  source %s
  %s run demo -- sleep 30

`,
	quote: shell.Quote,
}

// powerShell holds the templates for Windows PowerShell. By default, that shell won't run script files, so the
// instructions use Invoke-Expression. The script starts with a byte order mark so that it's read as UTF-8.
var powerShell = devShell{
	file:   "env.ps1",
	script: "\ufeff$env:LOCKS_URL = %s\n$env:LOCKS_KEY = %s\n$env:GATEWAY_ADMIN_ADDR = %s\n$env:PATH += ';' + %s\n",
	usage: `To hold a lock while a command runs, paste this into another PowerShell window in the same directory:

  Get-Content -LiteralPath %s | Invoke-Expression
  & %s run demo -- powershell -Command Start-Sleep 30

`,
	quote: shell.QuotePowerShell,
}

// write saves the env scripts for the given operating system in the data directory and returns usage instructions.
func (e devEnv) write(data, system string) (usage string, err error) {
	usage, err = e.writeFor(posixShell, data) // also needed on Windows, for Git Bash
	if err == nil && system == "windows" {
		return e.writeFor(powerShell, data)
	}
	return usage, err
}

func (e devEnv) writeFor(s devShell, data string) (usage string, err error) {
	path := filepath.Join(data, s.file)
	script := fmt.Appendf(nil, s.script, s.quote(e.url), s.quote(e.key), s.quote(e.admin), s.quote(e.programFolder))
	return fmt.Sprintf(s.usage, s.quote(path), s.quote(e.programName)), privatefile.Write(path, script)
}
