package redisstore

import (
	_ "embed"
	"strings"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store/internal/line"
	"github.com/project-locks/gateway/lockcore/store/internal/marks"
	"github.com/project-locks/gateway/ratelimit"
)

var (
	//go:embed lua/clock.lua
	clockScript string
	//go:embed lua/records.lua
	recordsScript string
	//go:embed lua/write.lua
	writeScript string
	//go:embed lua/quota.lua
	quotaScript string
	//go:embed lua/guard.lua
	guardScript string
	//go:embed lua/turns.lua
	turnsScript string
	//go:embed lua/list.lua
	listScript string
	//go:embed lua/decide.lua
	decideScript string
	//go:embed lua/commit.lua
	commitScript string
)

// script is the script that decides requests.
type script struct {
	code
	count code // a smaller script, for requests that are only counted
	clock string
}

type code struct{ source, hash string }

func newCode(source string) code { return code{source, redis.NewScript(source).Hash()} }

func newScript(clock string) *script {
	s := &script{clock: clock + "\n"}
	s.code = newCode(s.compose(ratelimit.Script, quotaScript, guardScript, line.Script, marks.Script, turnsScript, listScript, decideScript, commitScript))
	s.count = newCode(strings.Join([]string{clock, recordsScript, ratelimit.Script, ratelimit.ForwardedScript, quotaScript, callersScript, countScript}, "\n"))
	return s
}

// compose returns a script whose parts can use the clock, the lease rule, records.lua and write.lua.
func (s *script) compose(parts ...string) string {
	return strings.Join(append([]string{s.clock, lockcore.Script, recordsScript, writeScript}, parts...), "\n")
}
