package lockcmd

import (
	"context"
	"time"

	"github.com/spf13/pflag"

	"github.com/project-locks/gateway/cmd/gateway/command/internal/lockcmd/locklist"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
)

// listFlags holds the flags of "gateway locks".
type listFlags struct {
	view  locklist.View
	watch bool
}

func (f *listFlags) declare(flags *pflag.FlagSet) {
	flags.StringVar(&f.view.Prefix, "prefix", "", "only locks whose names start with this prefix")
	cli.DurationFlag(flags, &f.view.OlderThan, "older-than", "only locks held for longer than this `duration`, for example 1h")
	flags.BoolVar(&f.watch, "watch", false, "refresh the list every 2 seconds, or less often to stay within 10% of the quota")
	flags.BoolVar(&f.view.JSON, "json", false, "print JSON, one lock per line")
}

func locksList(ctx context.Context, env cli.Env, f listFlags, _ []string) error {
	client, err := newClient(env)
	if err != nil {
		return err
	}

	if f.watch {
		return f.view.Watch(ctx, client, env.Stdout, env.Stderr)
	}
	return f.view.Show(ctx, client, env.Stdout)
}

// suggestLocks suggests the locks that are held, if the gateway responds within a second.
func suggestLocks(ctx context.Context, env cli.Env, prefix string, suggest func(word, text string)) {
	client, err := newClient(env)
	if err != nil {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()

	const maxSuggestions = 300 // each page of 100 locks costs one request of the project's quota
	count := 0
	for lock, err := range client.List(ctx, prefix) {
		count++
		if err != nil || count > maxSuggestions {
			return
		}
		suggest(lock.Key, locklist.Summary(lock))
	}
}
