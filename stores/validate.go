package stores

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/quota/ratestore"
	"github.com/project-locks/gateway/internal/setup/input"
	"github.com/project-locks/gateway/internal/setup/reload"
	"github.com/project-locks/gateway/internal/storage/disk"
	"github.com/project-locks/gateway/lockcore/store/pgstore"
)

// Validate returns the errors in the stores' settings that would keep a gateway from starting. It connects to nothing,
// and opens and creates no store. It's exported only for the gateway's commands.
func Validate(settings configs.Settings) (all error) {
	add := func(setting string, err error) {
		if err != nil {
			all = errors.Join(all, &input.SettingError{Name: setting, Err: err})
		}
	}

	if settings.Store.Redis() {
		add("GATEWAY_STORE", redisLocks(settings).Validate())
	} else {
		add("GATEWAY_STORE", validateDatabase(settings.Store))
	}
	if settings.Registry.Scheme != "" {
		add("GATEWAY_REGISTRY", validateDatabase(settings.Registry))
	}
	if settings.RateLimitStore.IsSet() {
		add(ratestore.Setting, redisRateLimits(settings).Validate())
	}
	if separate := history(settings); separate != nil {
		add("GATEWAY_AUDIT_HISTORY", separate.Validate())
	}
	return all
}

// validateDatabase validates a local file or a PostgreSQL URL.
func validateDatabase(url configs.StoreURL) error {
	if url.Scheme != configs.SchemeBolt {
		return pgstore.Config{URL: string(url.Bytes())}.Validate()
	}

	if info, err := os.Stat(url.Path); err == nil && info.IsDir() {
		return fmt.Errorf("%s is a directory; add a file name", url.Path)
	}

	// The gateway creates missing directories, so what counts is whether it can create the outermost one.
	path := url.Path
	for parent := filepath.Dir(path); parent != path && isMissing(parent); parent = filepath.Dir(path) {
		path = parent
	}

	needsDirectory := path != url.Path
	if target, err := os.Readlink(path); err == nil && needsDirectory { // mkdir doesn't follow a dangling link
		return fmt.Errorf("%s links to the missing directory %s; mount or create it", path, target)
	}
	if err := disk.CheckWritable(path); err != nil {
		return fmt.Errorf("can't write %s: %w", url.Path, reload.WithUserID(err))
	}
	return nil
}

func isMissing(path string) bool {
	_, err := os.Stat(path)
	return errors.Is(err, fs.ErrNotExist)
}
