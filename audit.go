package gateway

import (
	"context"
	"io"

	"github.com/project-locks/gateway/internal/build"
	"github.com/project-locks/gateway/internal/records/auditlog"
	"github.com/project-locks/gateway/middleware"
)

// auditSearch returns what a search of the history needs to know.
func (g *Gateway) auditSearch() auditlog.Search {
	search := auditlog.Search{Archive: g.records.History, Policy: g.policy.Current(), Forwarded: g.settings.AuditForwarded}
	if g.isServing() && g.proxy == nil { // an embedded gateway has no proxy either, but audits Guard's requests as forwarded
		search.Forwarded = ""
	}
	return search
}

// openAudit starts the audit log. Without a writer, it opens the one that the settings name.
func (g *Gateway) openAudit(out io.Writer) error {
	if out == nil {
		file, err := auditlog.OpenFile(g.settings.AuditLog, g.log)
		if err != nil {
			return err
		}
		g.follow(file)
		g.auditFile = file
		out = file
	}

	g.audit = middleware.NewAudit(out, middleware.AuditConfig{
		Gateway: build.Instance(), Trusted: g.settings.TrustedProxies, Required: g.settings.AuditRequired, Logger: g.log,
		Forwarded: g.settings.AuditForwarded, Keep: g.records.History.Add,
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
