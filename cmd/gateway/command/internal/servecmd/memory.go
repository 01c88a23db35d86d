package servecmd

import (
	"errors"
	"log/slog"
	"math"
	"slices"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/policy/routing"
	"github.com/project-locks/gateway/internal/text/humanize"
	"github.com/project-locks/gateway/internal/transport/clientconn"
)

// memoryLimit returns the memory limit of the process's cgroup. Tests replace it.
var memoryLimit memlimit.Provider = memlimit.FromCgroup

// fitMemory fits the garbage collector and the connection limit to the process's memory limit, if it has one. GOMEMLIMIT
// alone isn't enough: the memory of waiting requests isn't garbage, so the collector would starve lock renewals of CPU time.
func fitMemory(settings configs.Settings) {
	limit, err := memoryLimit()
	switch {
	case errors.Is(err, memlimit.ErrNoLimit), errors.Is(err, memlimit.ErrNoCgroup), errors.Is(err, memlimit.ErrCgroupsNotSupported):
		return
	case err != nil: // usual in a sandbox that hides its cgroups
		slog.Info("can't read the cgroup's memory limit, so the gateway assumes that memory is unlimited", "error", err)
		return
	}

	memory := clientconn.Memory{Limit: int64(min(limit, math.MaxInt64)), PerConnection: connectionBudget(settings)}
	clientconn.SetMemory(&memory)

	goLimit, err := memlimit.Set(memlimit.WithProvider(memlimit.Limit(limit))) // leaves an explicit GOMEMLIMIT alone
	if err != nil {
		slog.Warn("can't fit the garbage collector to the memory limit; unset AUTOMEMLIMIT, or set GOMEMLIMIT", "error", err)
	}
	slog.Info("fitted to the memory limit", "limit", humanize.BinarySize(memory.Limit),
		"gomemlimit", humanize.BinarySize(goLimit), "connections", clientconn.PublicLimit())
}

// connectionBudget returns the bytes that a connection needs on a full listener. See "Sizing" in docs/deploying.md.
func connectionBudget(settings configs.Settings) int64 {
	usesTLS := settings.TLSCert != "" || len(settings.Domains) > 0
	forwards := slices.ContainsFunc(routing.New(settings, settings.Policy).Routes(), (*routing.Route).HasUpstream)

	switch {
	case settings.HTTP2:
		return 192 << 10
	case usesTLS, forwards:
		return 128 << 10
	}
	return 64 << 10
}
