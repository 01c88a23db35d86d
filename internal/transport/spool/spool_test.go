package spool

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"math"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/disk"
	"github.com/project-locks/gateway/internal/transport/shares"
)

const mib = 1 << 20

var (
	public  = Owner{}
	project = Owner{IsAuthenticated: true, Project: uuid.New()}
)

// newSpool returns a Spool on a volume that has *free bytes available to it. When the test ends, it checks that
// everything was released.
func newSpool(t *testing.T, free *int64, maxFiles int) *Spool {
	s := New(t.TempDir(), maxFiles)
	size := *free
	s.Measure = func(string) (disk.Space, error) { return disk.Space{Free: *free - s.Usage().Disk, Size: size}, nil }

	t.Cleanup(func() {
		if got := s.Usage(); got != (Usage{}) || s.blocks.used() != 0 {
			t.Errorf("after all bodies were closed: got %+v and %d blocks in use, want nothing", got, s.blocks.used())
		}
		for _, b := range []*budget{s.pages, s.blocks, s.files} {
			if len(b.byAccount)+len(b.byUpstream) > 0 {
				t.Errorf("after all bodies were closed: got the accounts %v and %v, want none", b.byAccount, b.byUpstream)
			}
		}
	})
	return s
}

type zeros struct{}

func (zeros) Read(p []byte) (int, error) {
	clear(p)
	return len(p), nil
}

// store stores a body of size bytes, which stays open until the test ends.
func store(t *testing.T, s *Spool, owner Owner, size int64) error {
	b := s.NewBody(owner, nil)
	t.Cleanup(func() { _ = b.Close() })

	_, err := b.ReadFrom(io.LimitReader(zeros{}, size))
	return err
}

func wantStore(t *testing.T, s *Spool, owner Owner, size int64, want error) {
	t.Helper()
	before := s.Usage()
	if err := store(t, s, owner, size); !errors.Is(err, want) {
		t.Fatalf("storing %d bytes for %+v with %+v in use: got %v, want %v", size, owner, before, err, want)
	}
	if got := s.Usage(); want != nil && got != before {
		t.Errorf("after a refusal: got %+v in use, want %+v as before", got, before)
	}
}

func TestBody_ReturnsTheSameBytes(t *testing.T) {
	data := make([]byte, 2*mib)
	_, _ = rand.Read(data) // never fails

	for name, c := range map[string]struct {
		source func(io.Reader) io.Reader
		copy   func(io.Writer, *Body) (int64, error)
	}{
		"WriteTo, with a separate EOF": {
			source: iotest.HalfReader,
			copy:   func(w io.Writer, b *Body) (int64, error) { return b.WriteTo(w) },
		},
		"Read, with EOF on the last part": {
			source: iotest.DataErrReader,
			copy:   func(w io.Writer, b *Body) (int64, error) { return io.Copy(w, iotest.HalfReader(b)) },
		},
	} {
		for _, pagesInBudget := range []int{0, 1, memoryBudget / PageSize} {
			s := newSpool(t, new(int64(100*mib)), 1)
			s.pages.setLimit(pagesInBudget)

			for _, size := range []int{0, 1, PageSize - 1, PageSize, PageSize + 1, mib, mib + PageSize, mib + PageSize + 1, 2 * mib} {
				b := s.NewBody(public, nil)
				if n, err := b.ReadFrom(c.source(bytes.NewReader(data[:size]))); err != nil || n != int64(size) || b.Len() != n {
					t.Fatalf("%s: storing %d bytes: got %d with Len %d (error: %v)", name, size, n, b.Len(), err)
				}

				var got bytes.Buffer
				if _, err := c.copy(&got, b); err != nil || !bytes.Equal(got.Bytes(), data[:size]) {
					t.Errorf("%s, %d pages of memory: got %d bytes back (error: %v), want the same %d", name, pagesInBudget, got.Len(), err, size)
				}
				if got := s.Usage(); got != (Usage{}) {
					t.Errorf("%s: after reading %d bytes: got %+v in use, want nothing even before Close", name, size, got)
				}
			}
		}
	}
}

func TestBody_KeepsItsFirstMiBInMemory(t *testing.T) {
	s := newSpool(t, new(int64(100*mib)), 10)
	wantStore(t, s, public, 3*mib, nil)

	if got, want := s.Usage(), (Usage{Memory: mib, Disk: 2 * mib, Files: 1}); got != want {
		t.Errorf("storing 3 MiB: got %+v, want %+v", got, want)
	}
}

func TestBody_FailedReadReleasesEverything(t *testing.T) {
	s := newSpool(t, new(int64(100*mib)), 10) // checks the usage
	interrupted := io.MultiReader(io.LimitReader(zeros{}, 2*mib), iotest.ErrReader(io.ErrUnexpectedEOF))

	b := s.NewBody(public, nil)
	if _, err := b.ReadFrom(interrupted); !errors.Is(err, io.ErrUnexpectedEOF) || b.Len() != 0 {
		t.Errorf("an interrupted body: got %v and %d bytes, want the reader's error and no bytes", err, b.Len())
	}
}

func TestSpool_MemoryIsLimitedAndShared(t *testing.T) {
	s := newSpool(t, new(int64(100*mib)), 100)

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for range 30 {
		wantStore(t, s, public, mib, nil)
	}
	runtime.ReadMemStats(&after)

	const share = memoryBudget * 3 / 4
	if got, want := s.Usage(), (Usage{Memory: share, Disk: 30*mib - share, Files: 6}); got != want {
		t.Errorf("30 bodies of 1 MiB from one owner: got %+v, want %+v", got, want)
	}
	if got := after.TotalAlloc - before.TotalAlloc; got > share*11/10 {
		t.Errorf("the bodies allocated %d bytes, want about the %d that were counted", got, share)
	}

	wantStore(t, s, project, mib, nil)
	if got := s.Usage().Memory; got != share+mib {
		t.Errorf("after another owner's body of 1 MiB: got %d bytes in memory, want %d", got, share+mib)
	}
}

func TestSpool_FilesTakeAtMostHalfOfTheFreeSpace(t *testing.T) {
	const free = 16 * mib
	s := newSpool(t, new(int64(free)), 100)
	s.pages.setLimit(0)

	for range 20 {
		owner := Owner{IsAuthenticated: true, Project: uuid.New()}
		for err := error(nil); err == nil; {
			err = store(t, s, owner, blockSize)
		}
	}

	if got := s.Usage().Disk; got != free/2 {
		t.Errorf("after 20 owners took all they could: got %d bytes on disk, want %d", got, free/2)
	}
}

func TestSpool_OneOwnerLeavesDiskSpaceForOthers(t *testing.T) {
	s := newSpool(t, new(int64(16*mib)), 100)

	wantStore(t, s, public, mib+6*mib+PageSize, ErrTooLarge)
	wantStore(t, s, public, mib+6*mib, nil)
	wantStore(t, s, public, mib+PageSize, ErrNoSpace)

	wantStore(t, s, project, mib+mib, nil)
}

func TestSpool_LimitFallsAsTheVolumeFills(t *testing.T) {
	free := int64(100 * mib)
	s := newSpool(t, &free, 100)
	wantStore(t, s, public, 5*mib, nil)

	free = 8 * mib
	wantStore(t, s, project, 2*mib, ErrNoSpace)
	wantStore(t, s, project, mib, nil)
}

func TestSpool_BodyThatFitsTheEmptyVolumeCanBeRetried(t *testing.T) {
	free := int64(100 * mib)
	s := newSpool(t, &free, 100)

	free = 8 * mib // another program has filled the volume, so one body gets 1 MiB of memory and 3 MiB of disk
	wantStore(t, s, public, 5*mib, ErrNoSpace)
	if err := s.CheckLength(public, 5*mib); !errors.Is(err, ErrNoSpace) {
		t.Errorf("CheckLength on a nearly full volume: got %v, want ErrNoSpace", err)
	}

	free = 100 * mib
	wantStore(t, s, public, 5*mib, nil)
	if got := strings.Join(s.Warnings(), "; "); !strings.Contains(got, " 4 MiB ") {
		t.Errorf("after the space was freed: got the warnings %q, want the limit of 4 MiB that applied", got)
	}
}

func TestSpool_OneOwnerLeavesFilesForOthers(t *testing.T) {
	s := newSpool(t, new(int64(100*mib)), 4)
	const size = 2 * mib

	for range 3 {
		wantStore(t, s, public, size, nil)
	}
	wantStore(t, s, public, size, ErrTooManyFiles)
	if err := s.CheckLength(public, size); !errors.Is(err, ErrTooManyFiles) {
		t.Errorf("CheckLength without a free file: got %v, want ErrTooManyFiles", err)
	}

	wantStore(t, s, project, size, nil)
	wantStore(t, s, project, size, ErrTooManyFiles)
}

func TestSpool_BodyThatWouldFitInMemoryIsNeverTooLarge(t *testing.T) {
	s := newSpool(t, new(int64(0)), 100)
	s.pages.setLimit(0) // as if other bodies had all the memory

	wantStore(t, s, public, mib, ErrNoSpace)
}

func TestSpool_HungUpstreamLeavesFilesForOthers(t *testing.T) {
	s := newSpool(t, new(int64(100*mib)), 16)
	s.pages.setLimit(0)
	hung, healthy := new(shares.Group), new(shares.Group)

	for range 10 {
		owner := Owner{IsAuthenticated: true, Project: uuid.New(), Upstream: hung}
		for err := error(nil); err == nil; {
			err = store(t, s, owner, PageSize+1)
		}

		owner.Upstream = healthy
		if err := s.CheckLength(owner, 2*mib); err != nil {
			t.Fatalf("a body for another upstream with %+v in use: got %v, want no error", s.Usage(), err)
		}
	}
}

// atEnd is an empty reader that calls a function.
type atEnd func()

func (f atEnd) Read([]byte) (int, error) {
	f()
	return 0, io.EOF
}

func TestSpool_SlowClientsGainNothingFromSeveralUpstreams(t *testing.T) {
	s := newSpool(t, new(int64(16*mib)), 100)
	slow := s.NewBody(Owner{Upstream: new(shares.Group)}, nil)
	t.Cleanup(func() { _ = slow.Close() })

	beforeItEnds := atEnd(func() { wantStore(t, s, Owner{Upstream: new(shares.Group)}, 2*mib, ErrNoSpace) })
	if _, err := slow.ReadFrom(io.MultiReader(io.LimitReader(zeros{}, 7*mib), beforeItEnds)); err != nil {
		t.Fatal(err)
	}
}

// descriptors is a Descriptor that holds the number of free ones.
type descriptors int

func (d *descriptors) Take() bool {
	if *d == 0 {
		return false
	}
	*d--
	return true
}

func (d *descriptors) Release() { *d++ }

func TestBody_FileNeedsTheCallersDescriptor(t *testing.T) {
	s := newSpool(t, new(int64(100*mib)), 100)
	free := descriptors(1)

	first := s.NewBody(public, &free)
	if _, err := first.ReadFrom(io.LimitReader(zeros{}, 2*mib)); err != nil {
		t.Fatal(err)
	}
	if _, err := s.NewBody(public, &free).ReadFrom(io.LimitReader(zeros{}, 2*mib)); !errors.Is(err, ErrTooManyFiles) {
		t.Errorf("a second file with one descriptor: got %v, want ErrTooManyFiles", err)
	}

	_ = first.Close()
	_ = first.Close()
	if free != 1 {
		t.Errorf("after closing the first body twice: got %d free descriptors, want 1", free)
	}
}

func TestSpool_CheckLengthRefusesOnlyWhatCannotFit(t *testing.T) {
	s := newSpool(t, new(int64(16*mib)), 100)
	const largest = mib + 6*mib + PageSize // memory, the owner's share of the disk, and the tail

	for length, want := range map[int64]error{-1: nil, 0: nil, largest: nil, largest + 1: ErrTooLarge, math.MaxInt64: ErrTooLarge} {
		if err := s.CheckLength(public, length); !errors.Is(err, want) {
			t.Errorf("CheckLength(%d): got %v, want %v", length, err, want)
		}
	}
}

func TestSpool_UnusableDirectoryAffectsOnlyLargeBodies(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	s := New(missing, 10)

	wantStore(t, s, public, mib, nil)
	wantStore(t, s, public, 2*mib, ErrUnusable)

	s.Measure = func(string) (disk.Space, error) { return disk.Space{Free: 100 * mib, Size: 100 * mib}, nil } // as if merely read-only
	wantStore(t, s, public, 2*mib, ErrUnusable)

	if err := CheckDir(missing); !errors.Is(err, ErrUnusable) {
		t.Errorf("CheckDir of a missing directory: got %v, want ErrUnusable", err)
	}
	if err := CheckDir(t.TempDir()); err != nil {
		t.Errorf("CheckDir of a writable directory: got %v, want no error", err)
	}
}

func TestCheckDir_GivesTheSameErrorEachTime(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "missing")

	first, second := CheckDir(dir), CheckDir(dir)
	if first == nil || second == nil || first.Error() != second.Error() || !strings.Contains(first.Error(), dir) {
		t.Errorf("checking %s twice: got %v and %v, want the same error, naming the directory", dir, first, second)
	}
}
