package redisconn

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/asynclog"
)

// go-redis logs a failed dial to stderr while it holds a slot in the connection pool. If stderr is blocked, a brief
// outage uses up the slots for good. The logger is global and can't be read, so it's replaced here, before a program's
// main function can set its own.
func init() {
	stderr := log.New(os.Stderr, "redis: ", log.LstdFlags)
	queue := &asynclog.Queue{OnLoss: func(dropped int) { stderr.Printf("%d log lines were dropped because stderr was blocked", dropped) }}
	redis.SetLogger(queuedLog{stderr, queue})
}

// queuedLog is like go-redis's default logger, but never blocks.
type queuedLog struct {
	out   *log.Logger
	queue *asynclog.Queue
}

// Printf implements go-redis's logger.
func (l queuedLog) Printf(_ context.Context, format string, v ...any) {
	line := fmt.Sprintf(format, v...)
	l.queue.Add(func() { l.out.Print(line) })
}
