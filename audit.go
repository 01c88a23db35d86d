package gateway

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/build"
	"github.com/project-locks/gateway/internal/records/auditlog"
	"github.com/project-locks/gateway/internal/setup/open"
	"github.com/project-locks/gateway/internal/telemetry"
	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/middleware"
)

// openHistory opens the audit history: in the given place, or else where the settings say.
func (g *Gateway) openHistory(keeper audit.Keeper) error {
	place := g.settings.AuditHistory
	if keeper == nil && place.URL.IsSet() {
		return errors.New("gateway.Config.AuditHistory: missing, although GATEWAY_AUDIT_HISTORY is a URL; " +
			"use Config.Stores with stores.FromSettings")
	}
	if keeper == nil && !place.Memory {
		keeper, _ = store.As[audit.Keeper](g.opened)
	}
	g.archive = auditlog.InMemory()
	var history audit.History
	if keeper != nil {
		var err error
		history, err = keeper.OpenHistory(audit.Retention{Age: g.settings.AuditHistoryAge, Size: int64(g.settings.AuditHistorySize)})
		if err != nil {
			return fmt.Errorf("GATEWAY_AUDIT_HISTORY: %w", err)
		}
		g.archive = auditlog.Shared(history, build.Instance(), g.log)
	}
	g.metrics.MustRegister(telemetry.NewHistory(g.archive), telemetry.NewHistoryReach(g.archive))
	g.onClose(g.closeHistory)
	g.openRows(history)
	return nil
}

func (g *Gateway) closeHistory() error {
	if err := g.archive.Close(); err != nil {
		g.log.Warn("the last audit events are only in the audit log", "error", err)
	}
	return nil
}

// auditSearch returns what a search of the history needs to know.
func (g *Gateway) auditSearch() auditlog.Search {
	search := auditlog.Search{Archive: g.archive, Policy: g.policy.Current(), Forwarded: g.settings.AuditForwarded}
	if g.serving.Load() && g.proxy == nil { // embedded, Guard's requests count as forwarded
		search.Forwarded = ""
	}
	return search
}

// openAudit starts the audit log. Without a writer, it opens the one that the settings name.
func (g *Gateway) openAudit(out io.Writer) error {
	if out == nil {
		file, err := open.AuditLog(g.settings.AuditLog)
		if err != nil {
			return err
		}
		g.closeLater(file)
		out = file
	}
	g.audit = middleware.NewAudit(out, middleware.AuditConfig{
		Gateway: build.Instance(), Trusted: g.settings.TrustedProxies, Required: g.settings.AuditRequired, Logger: g.log,
		Forwarded: g.settings.AuditForwarded, Keep: g.archive.Add,
	})
	g.onClose(g.closeAudit)
	return nil
}

func (g *Gateway) closeAudit() error {
	ctx, cancel := context.WithDeadline(context.Background(), g.shutdownEnd())
	defer cancel()
	if err := g.audit.Close(ctx); err != nil {
		g.log.Warn("some audit lines could not be written in time", "error", err)
	}
	return nil
}
