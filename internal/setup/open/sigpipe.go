package open

import (
	"os"
	"os/signal"
	"sync"
	"syscall"
)

// SurviveBrokenPipes makes writes to stdout and stderr fail once their reader has exited. By default, such a write kills
// a Go process. The change lasts as long as the process, because lines can be written after a gateway is closed.
func SurviveBrokenPipes() { catchSIGPIPE() }

var catchSIGPIPE = sync.OnceFunc(func() {
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // child processes would inherit signal.Ignore
})
