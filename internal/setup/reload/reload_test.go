package reload

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/internal/testkit"
)

// followed records the contents that Follow applies. It rejects content that begins with "bad".
type followed struct {
	*Files

	mu      sync.Mutex
	applied []string
}

func follow(t *testing.T, paths ...string) *followed {
	t.Helper()
	f := &followed{}
	var err error
	f.Files, err = Follow(slog.Default(), "policy", paths, func(contents [][]byte) error {
		content := string(bytes.Join(contents, []byte("|")))
		if strings.HasPrefix(content, "bad") {
			return errors.New(content)
		}
		f.mu.Lock()
		defer f.mu.Unlock()
		f.applied = append(f.applied, content)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = f.Close() })
	return f
}

func (f *followed) all() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.applied)
}

// wantApplied checks everything that was applied so far.
func (f *followed) wantApplied(t *testing.T, want ...string) {
	t.Helper()
	if got := f.all(); !slices.Equal(got, want) {
		t.Errorf("applied %q, want %q", got, want)
	}
}

// sleep advances the clock by d and waits for any poll that is due to finish.
func sleep(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func write(path, text string) error { return os.WriteFile(path, []byte(text), 0o600) }

// replace renames a new file over path.
func replace(path, text string) error {
	return errors.Join(write(path+".new", text), os.Rename(path+".new", path))
}

// relink replaces a symbolic link atomically.
func relink(target, link string) error {
	return errors.Join(os.Symlink(target, link+".new"), os.Rename(link+".new", link))
}

func newFile(t *testing.T, text string) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "file")
	must(t, write(path, text))
	return path
}

func TestFollow_SeesEveryKindOfChange(t *testing.T) {
	for name, change := range map[string]func(dir, text string) error{
		"written in place": func(dir, text string) error { return write(dir+"/file", text) },
		"renamed over":     func(dir, text string) error { return replace(dir+"/file", text) },
		"removed and created": func(dir, text string) error {
			return errors.Join(os.RemoveAll(dir+"/file"), write(dir+"/file", text))
		},
		"symbolic link to another file": func(dir, text string) error {
			return errors.Join(write(dir+"/"+text, text), relink(text, dir+"/file"))
		},
		"directory replaced, as Kubernetes does": func(dir, text string) error {
			next := dir + "/.." + text
			return errors.Join(os.Mkdir(next, 0o700), write(next+"/file", text), relink(next, dir+"/..data"),
				os.RemoveAll(dir+"/file"), os.Symlink("..data/file", dir+"/file"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				dir := t.TempDir()
				must(t, change(dir, "1"))
				f := follow(t, dir+"/file")
				for _, text := range []string{"2", "3"} {
					must(t, change(dir, text))
					sleep(2 * interval)
				}
				f.wantApplied(t, "1", "2", "3")
			})
		})
	}
}

func TestFollow_IgnoresSameContent(t *testing.T) {
	log := testkit.CaptureLog(t)
	synctest.Test(t, func(t *testing.T) {
		path := newFile(t, "1")
		f := follow(t, path)
		before := f.Status()
		must(t, replace(path, "1"), os.Chtimes(path, time.Time{}, time.Now().Add(time.Hour)))
		sleep(5 * interval)
		f.wantApplied(t, "1")
		if f.Status() != before || log.String() != "" {
			t.Errorf("after rewriting the same content: got status %+v and log %q, want the same status and an empty log", f.Status(), log)
		}
	})
}

func TestFollow_WaitsForTheWriter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := newFile(t, "old")
		f := follow(t, path)
		for _, text := range []string{"", "n", "ne"} {
			must(t, write(path, text))
			sleep(interval)
		}
		f.wantApplied(t, "old")
		must(t, write(path, "new"))
		sleep(2 * interval)
		f.wantApplied(t, "old", "new")
	})
}

func TestFollow_AppliesConstantlyChangingFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := newFile(t, "0")
		f := follow(t, path)
		for n := range 11 {
			f.wantApplied(t, "0")
			must(t, write(path, strconv.Itoa(n+1)))
			sleep(interval)
		}
		f.wantApplied(t, "0", "11")
	})
}

func TestFollow_KeepsLastGoodVersion(t *testing.T) {
	log := testkit.CaptureLog(t)
	synctest.Test(t, func(t *testing.T) {
		path := newFile(t, "good")
		f := follow(t, path)
		loaded := f.Status()
		for i, spoil := range []func() error{
			func() error { return write(path, "bad 1") },
			func() error { return os.Remove(path) },
			func() error { return write(path, "bad 2") },
		} {
			must(t, spoil())
			sleep(5 * interval) // later polls must not log the failure again
			s := f.Status()
			if s.Failures != i+1 || s.LastError == "" || !s.LastAttemptAt.After(loaded.LastAttemptAt) || s.LoadedAt != loaded.LoadedAt {
				t.Errorf("after bad version %d: got status %+v, want one failure per bad version, an error, a later attempt and the same LoadedAt", i+1, s)
			}
			if got := log.Count("level=ERROR", "policy rejected; keeping the last good version", path); got != i+1 {
				t.Errorf("got %d log records about rejected versions, want %d:\n%s", got, i+1, log)
			}
		}

		must(t, write(path, "good"))
		sleep(2 * interval)
		f.wantApplied(t, "good")
		if s := f.Status(); s.LastError != "" || s.Reloads != 0 {
			t.Errorf("after restoring the old content: got status %+v, want no error and no reloads", s)
		}
		must(t, write(path, "better"))
		sleep(2 * interval)
		f.wantApplied(t, "good", "better")
		if s := f.Status(); s.Reloads != 1 || !s.LoadedAt.After(loaded.LoadedAt) {
			t.Errorf("after a new version: got status %+v, want 1 reload and a later LoadedAt", s)
		}
	})
}

func TestFollow_AppliesFilesTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cert, key := newFile(t, "ab"), newFile(t, "c")
		f := follow(t, cert, key)
		must(t, write(cert, "a"))
		sleep(interval)
		must(t, write(key, "bc"))
		sleep(2 * interval)
		f.wantApplied(t, "ab|c", "a|bc")
	})
}

func TestFiles_Reload(t *testing.T) {
	log := testkit.CaptureLog(t)
	path := newFile(t, "1")
	f := follow(t, path)
	for _, text := range []string{"2", "2", "bad", "bad", "2", "3"} {
		must(t, write(path, text))
		f.Reload()
	}
	if got, want := f.all(), []string{"1", "2", "3"}; !slices.Equal(got, want) {
		t.Errorf("applied %q, want %q", got, want)
	}
	if s := f.Status(); s.Reloads != 2 || s.Failures != 2 || log.Count("rejected") != 2 || log.Count("unchanged") != 2 {
		t.Errorf("after six reloads: got status %+v, want 2 successful, 2 rejected and 2 unchanged; log:\n%s", s, log)
	}
}

func TestFiles_Close(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := newFile(t, "1")
		f := follow(t, path)
		must(t, f.Close(), f.Close(), write(path, "2"))
		f.Reload()
		sleep(5 * interval)
		f.wantApplied(t, "1")
	})
}

func TestFiles_ConcurrentUse(t *testing.T) {
	path := newFile(t, "0")
	f := follow(t, path)
	var busy sync.WaitGroup
	for range 4 {
		busy.Go(func() {
			for range 20 {
				f.Reload()
				_ = f.Status()
			}
		})
	}
	for n := range 50 {
		must(t, replace(path, strconv.Itoa(n)))
	}
	busy.Wait()
	f.Reload()
	must(t, f.Close())
	if last := f.applied[len(f.applied)-1]; last != "49" || f.Status().Failures > 0 || f.Status().Reloads != len(f.applied)-1 {
		t.Errorf("after concurrent reloads: applied %q with status %+v, want 49 last, no failures and one reload per change", f.applied, f.Status())
	}
}
