package assembly_test

import (
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"

	"github.com/project-locks/gateway"
	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/testkit"
	"github.com/project-locks/gateway/lockcore/store/boltstore"
	"github.com/project-locks/gateway/stores"
)

const storesAdvice = "GATEWAY_STORE and GATEWAY_AUDIT_HISTORY must point to where they are stored now"

func TestStoreAdvice_FollowingItKeepsHeldLock(t *testing.T) {
	key, err := auth.Mint([]byte(secret), auth.Grant{Kind: auth.ServiceRole, Project: uuid.New(), IssuedAt: time.Now(), Permissions: []string{"*"}})
	must(t, err)

	log := &testkit.Log{}
	acquire := func(config gateway.Config, storeFile string, status int) {
		t.Helper()
		settings, err := configs.Load(map[string]string{
			"GATEWAY_JWT_SECRET": secret, "GATEWAY_STORE_TIMEOUT": "30s", "GATEWAY_STORE": "bolt://" + storeFile,
		})
		must(t, err)
		config.Settings, config.AuditLog, config.Logger = &settings, io.Discard, slog.New(slog.NewTextHandler(log, nil))

		h := &host{t: t, Gateway: open(t, config), app: fiber.New(), key: key}
		h.app.Use(h.Handler())
		h.send(status, "POST /locks/a/lease", ttl)
		must(t, h.Close())
	}

	inUse := filepath.Join(t.TempDir(), "locks.db")
	acquire(gateway.Config{Store: boltstore.At(inUse)}, filepath.Join(t.TempDir(), "ignored.db"), http.StatusCreated)
	if log.Count(storesAdvice) != 1 {
		t.Fatalf("starting with an ignored GATEWAY_STORE: logged %q, want %q", log, storesAdvice)
	}

	acquire(gateway.Config{Stores: stores.FromSettings}, inUse, http.StatusConflict)
}

func TestStoreAdvice_ErrorForUnopenedStoreStatesPrecondition(t *testing.T) {
	for _, name := range []string{"GATEWAY_AUDIT_HISTORY", "GATEWAY_RATE_LIMIT_STORE"} {
		settings, err := configs.Load(map[string]string{"GATEWAY_JWT_SECRET": secret, name: "redis://127.0.0.1:1"})
		must(t, err)

		_, err = gateway.New(gateway.Config{Store: newStore(t), Settings: &settings, Logger: slog.New(slog.DiscardHandler)})
		if !strings.Contains(fmt.Sprint(err), storesAdvice) {
			t.Errorf("starting with %s: got %v, want %q", name, err, storesAdvice)
		}
	}
}
