package redisstore

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/testkit/redistest"
	"github.com/project-locks/gateway/lockcore"
	"github.com/project-locks/gateway/lockcore/store"
)

func TestOpen_RejectsInvalidURLWithoutQuotingIt(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		url  string
		mode Mode
	}{
		"not a URL":                        {"redis://:s3cret@host:port", Single},
		"another scheme":                   {"http://:s3cret@host", Single},
		"slash in the password":            {"redis://:12/s3cret@host", Single},
		"question mark in the password":    {"redis://:12?s3cret@host", Single},
		"unknown option":                   {"redis://:s3cret@host?pasword=s3cret", Single},
		"invalid option":                   {"redis://:s3cret@host?db=s3cret", Single},
		"several nodes in single mode":     {"redis://:s3cret@host?addr=other:6379", Single},
		"master_name in cluster mode":      {"redis://:s3cret@host?master_name=locks", Cluster},
		"sentinel mode without its option": {"redis://:s3cret@host?sentinel_password=s3cret", Sentinel},
	} {
		s, err := open(Config{URL: test.url, Mode: test.mode}, store.Options{Timeout: timeout, Logger: slog.Default()})
		if err == nil {
			_ = s.Close()
			t.Errorf("%s: Open accepted %s, want an error", name, test.url)
		} else if strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%s: the error quotes the URL: %v", name, err)
		}
	}
}

func TestOpen_UnixSocket(t *testing.T) {
	t.Parallel()
	dir, err := os.MkdirTemp("", "redis") // t.TempDir is too long for a socket path
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	socket := filepath.Join(dir, "socket")
	redistest.Start(t, "--unixsocket", socket)
	newCaller(t, openWith(t, "unix://"+socket, Single, timeout)).mustDecide(lockcore.Acquire, "key")
}
