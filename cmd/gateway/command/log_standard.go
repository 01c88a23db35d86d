package command

import (
	"context"
	"log/slog"
	"runtime"
	"strings"
	"time"

	"github.com/project-locks/gateway/internal/credential/mask"
)

// standardLog passes the messages of package log on to the service log. They have no level, so GATEWAY_LOG_LEVEL hides none.
//
// Package log tells its writer neither who has called it, nor whether the process is about to exit. The stack shows both.
type standardLog struct {
	handler slog.Handler
	flush   func() // writes the service log's queued lines
}

// Write takes one message.
func (l standardLog) Write(message []byte) (int, error) {
	called, caller := findLogCall()

	level := slog.LevelInfo
	switch {
	case strings.Contains(called, ".Fatal"):
		level = slog.LevelError
		defer l.flush()
	case strings.HasPrefix(caller, "net/http"), strings.HasPrefix(caller, "golang.org/x/net/http2"):
		return len(message), nil // these quote what other servers send, which may be secret
	}

	text := mask.Tokens(strings.TrimSuffix(string(message), "\n"))
	return len(message), l.handler.Handle(context.Background(), slog.NewRecord(time.Now(), level, text, 0))
}

// findLogCall returns the function of package log that has led to a Write, like log.Fatalf, and the function that called it.
func findLogCall() (called, caller string) {
	const skipped = 3 // runtime.Callers, this function and Write
	var stack [8]uintptr
	frames := runtime.CallersFrames(stack[:runtime.Callers(skipped, stack[:])])

	for {
		frame, _ := frames.Next() // after the last frame, the name is empty
		if !strings.HasPrefix(frame.Function, "log.") {
			return called, frame.Function
		}
		called = frame.Function
	}
}
