package serverenv

import (
	"context"
	"fmt"
	"io"
	"log"
	"log/slog"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/systemd"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/asynclog"
)

// setLogger sets up the service log for the whole process.
func setLogger(env cli.Env, settings configs.Settings) {
	options := &slog.HandlerOptions{Level: settings.Level()}
	newHandler := func(out io.Writer) slog.Handler {
		if settings.LogFormat == "text" {
			return slog.NewTextHandler(out, options)
		}
		return slog.NewJSONHandler(out, options)
	}

	handler := newHandler(env.RawStderr())
	if env.StderrIsJournal {
		handler = systemd.NewHandler(env.RawStderr(), newHandler)
	}

	slog.SetDefault(asynclog.Direct(handler)) // stderr already has a queue
	log.SetOutput(standardLog{handler: handler, flush: env.UnqueueStderr})
	redis.SetLogger(redisLog{})
}

// redisLog forwards the Redis client's messages to the service log.
type redisLog struct{}

// Printf implements the Redis client's logger.
func (redisLog) Printf(_ context.Context, format string, v ...any) {
	slog.Debug("redis client", "message", fmt.Sprintf(format, v...))
}
