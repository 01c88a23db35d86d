package command

import (
	"context"
	"fmt"
	"io"
	"log"
	"log/slog"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/configs"
)

// setLogger sets up the service log for the whole process.
func setLogger(settings configs.Settings, out io.Writer) {
	options := &slog.HandlerOptions{Level: settings.Level()}
	var handler slog.Handler = slog.NewJSONHandler(out, options)
	if settings.LogFormat == "text" {
		handler = slog.NewTextHandler(out, options)
	}

	slog.SetDefault(slog.New(handler))
	log.SetOutput(io.Discard) // net/http writes to the standard logger, and would quote what upstreams send
	redis.SetLogger(redisLog{})
}

// redisLog passes the Redis client's messages on to the service log.
type redisLog struct{}

// Printf implements the Redis client's logger.
func (redisLog) Printf(_ context.Context, format string, v ...any) {
	slog.Debug("redis client", "message", fmt.Sprintf(format, v...))
}
