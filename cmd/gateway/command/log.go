package command

import (
	"context"
	"fmt"
	"log"
	"log/slog"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/configs"
)

// setLogger sets up the service log for the whole process.
func (p process) setLogger(settings configs.Settings) {
	options := &slog.HandlerOptions{Level: settings.Level()}
	var handler slog.Handler = slog.NewJSONHandler(p.stderr, options)
	if settings.LogFormat == "text" {
		handler = slog.NewTextHandler(p.stderr, options)
	}

	slog.SetDefault(slog.New(handler))
	log.SetOutput(standardLog{handler: handler, flush: p.unqueueStderr})
	redis.SetLogger(redisLog{})
}

// redisLog passes the Redis client's messages on to the service log.
type redisLog struct{}

// Printf implements the Redis client's logger.
func (redisLog) Printf(_ context.Context, format string, v ...any) {
	slog.Debug("redis client", "message", fmt.Sprintf(format, v...))
}
