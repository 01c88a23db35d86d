package redisstore

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/quota/usage"
	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisconn"
	"github.com/project-locks/gateway/lockcore/store/redisstore/internal/redisrecords"
)

const scannedProjects = 2500 // three pages

var (
	scannedMonth   = usage.Month.At(time.Now())
	scannedSumsKey = "{audit}{usage}:" + scannedMonth.String()
)

// addProjects gives each project from first to last some usage, a list row and a fencing counter.
func addProjects(t *testing.T, client *redis.Client, first, last int) {
	t.Helper()
	const script = `for i = tonumber(ARGV[1]), tonumber(ARGV[2]) do
		local id = string.format('%08x-0000-4000-8000-000000000000', i)
		redis.call('HSET', KEYS[1], id, '1' .. string.rep(' 0', 11))
		redis.call('HSET', KEYS[2], id .. '/name', 'value')
		redis.call('SET', '{' .. id .. '}:fence', 1)
	end
	return 0`
	must(t, client.Eval(t.Context(), script, []string{scannedSumsKey, "{audit}{lists}:rows"}, first, last).Err())
	must(t, client.HSet(t.Context(), "{audit}{usage}:periods", scannedMonth.String(), strconv.Itoa(last)+strings.Repeat(" 0", 13)).Err())
}

// pageRouter is a hook that picks the server for each page of a scan. It acts like a proxy that switches servers
// without closing its client connections.
type pageRouter struct {
	key      string // if set, only scans of this hash are counted and routed
	pages    int
	serverOf func(page int) *redis.Client // returns nil for the client's own server
}

func (r *pageRouter) ProcessHook(next redis.ProcessHook) redis.ProcessHook {
	return func(ctx context.Context, command redis.Cmder) error {
		_, isScan := command.(*redis.ScanCmd)
		if isScan && (r.key == "" || command.Args()[1] == r.key) {
			r.pages++
			if other := r.serverOf(r.pages); other != nil {
				return other.Process(ctx, command)
			}
		}
		return next(ctx, command)
	}
}

func (*pageRouter) DialHook(next redis.DialHook) redis.DialHook { return next }

func (*pageRouter) ProcessPipelineHook(next redis.ProcessPipelineHook) redis.ProcessPipelineHook {
	return next
}

// scans holds one function for each kind of scan. Each returns the number of projects it found.
var scans = map[string]func(context.Context, *redisStore) (int, error){
	"usage": func(ctx context.Context, s *redisStore) (found int, err error) {
		err = redisrecords.New(s.client).Usage().Read(ctx, usage.Selection{Periods: []usage.Period{scannedMonth}}, func(usage.Period, usage.Entry) { found++ })
		return found, err
	},
	"list": func(ctx context.Context, s *redisStore) (int, error) {
		rows, err := redisrecords.New(s.client).Lists().Rows(ctx, "rows", "")
		return len(rows), err
	},
	"projects": func(ctx context.Context, s *redisStore) (int, error) {
		projects, err := s.Projects(ctx)
		return len(projects), err
	},
	"export": func(ctx context.Context, s *redisStore) (int, error) {
		snapshot, err := s.Export(ctx)
		return len(snapshot.Fences), err
	},
}

func TestScan_IsCompleteOrFailsWhenItsServerChanges(t *testing.T) {
	t.Parallel()
	server := redistest.Start(t, "--appendonly", "no")
	twins := []*redis.Client{server.Client(t), redistest.Start(t, "--appendonly", "no").Client(t)}
	for _, twin := range twins {
		addProjects(t, twin, 1, scannedProjects)
	}

	s := openStore(t, server.URL())
	router := &pageRouter{}
	s.client.AddHook(router)

	for name, scan := range scans {
		for firstMoved := 2; firstMoved <= 3; firstMoved++ {
			*router = pageRouter{serverOf: func(page int) *redis.Client { return twins[min(page/firstMoved, 1)] }}
			if found, err := scan(t.Context(), s); err != nil || found != scannedProjects {
				t.Errorf("%s: with a failover before page %d, found %d projects (%v), want %d", name, firstMoved, found, err, scannedProjects)
			}
		}

		*router = pageRouter{serverOf: func(page int) *redis.Client { return twins[page%2] }}
		if found, err := scan(t.Context(), s); found != scannedProjects && !errors.Is(err, redisconn.ErrServersAlternate) {
			t.Errorf("%s: with alternating servers, found %d projects (%v), want all or %q", name, found, err, redisconn.ErrServersAlternate)
		}
	}
}

// If the scan skipped a project in the source, its usage would be lost. If it skipped one in the target, its usage
// would be counted twice.
func TestScan_UsageCopyIsExactAfterFailover(t *testing.T) {
	t.Parallel()

	// The target is scanned twice, and only its second scan is compared with the source.
	for failing, firstPage := range map[string]int{"source": 1, "target": 4} {
		t.Run(failing, func(t *testing.T) {
			t.Parallel()
			start := func() *redis.Client { return redistest.Start(t, "--appendonly", "no").Client(t) }
			location := func(c *redis.Client) usage.Location {
				return usage.Location{Usage: redisrecords.New(c).Usage(), Lists: redisrecords.New(c).Lists()}
			}
			sides := map[string]*redis.Client{"source": start(), "target": start()}
			replaced := start()
			for _, client := range []*redis.Client{sides["source"], sides[failing], replaced} {
				addProjects(t, client, 1, scannedProjects)
			}

			sides[failing].AddHook(&pageRouter{key: scannedSumsKey, serverOf: func(page int) *redis.Client {
				if page == firstPage {
					return replaced
				}
				return nil
			}})
			_, err := usage.Copy(t.Context(), location(sides["source"]), location(sides["target"]))
			must(t, err)

			exact := 0
			for _, sums := range sides["target"].HVals(t.Context(), scannedSumsKey).Val() {
				if strings.HasPrefix(sums, "1 ") {
					exact++
				}
			}
			if exact != scannedProjects {
				t.Errorf("after the copy, %d projects have exactly their one request, want %d", exact, scannedProjects)
			}
		})
	}
}
