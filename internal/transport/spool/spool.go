package spool

import (
	"errors"
	"fmt"
	"io/fs"
	"math"
	"sync"
	"sync/atomic"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/disk"
	"github.com/project-locks/gateway/internal/transport/shares"
)

// Sizes in bytes.
const (
	PageSize      = 32 << 10  // unit in which memory is taken
	blockSize     = 256 << 10 // unit in which disk space is taken
	memoryPerBody = 1 << 20
	memoryBudget  = 32 << 20
)

// Reasons why a body can't be stored. Nothing is wrong with the body itself.
var (
	ErrNoSpace      = errors.New("request bodies have used up their share of the disk space")
	ErrTooManyFiles = errors.New("request bodies have used up their share of the file descriptors")
	ErrUnusable     = errors.New("can't buffer request bodies in a temporary file") // always wraps the system's error
)

// Advice tells an operator what to do about [ErrUnusable].
const Advice = "set TMPDIR (TMP on Windows) to a writable directory with free space"

// Owner identifies the bodies that draw on one share. The zero Owner is for all unauthenticated requests.
type Owner struct {
	IsAuthenticated bool
	Project         uuid.UUID // zero for the platform's users
}

// Spool holds the budgets for a set of bodies. It's safe for concurrent use.
type Spool struct {
	// FreeSpace returns the free bytes in the directory. Tests replace it before the first body arrives.
	FreeSpace func(dir string) (int64, error)

	dir     string
	pages   budget
	blocks  budget
	files   budget
	written atomic.Int64 // bytes in the files; lags behind blocks, which are taken in advance
}

// New returns a Spool that keeps up to maxFiles temporary files in dir. It doesn't touch dir until a body needs it.
func New(dir string, maxFiles int) *Spool {
	s := &Spool{FreeSpace: disk.Free, dir: dir}
	s.pages.shares = shares.New[Owner](memoryBudget / PageSize)
	s.blocks.shares = shares.New[Owner](0) // measureDisk sets the limit
	s.files.shares = shares.New[Owner](maxFiles)
	return s
}

// MaxFiles returns how many of the upstreams' descriptors may be temporary files. The rest are for sending them.
func MaxFiles(descriptors int) int { return max(1, descriptors/4) }

// CheckDir returns an error that wraps [ErrUnusable] unless bodies can be written to dir.
func CheckDir(dir string) error {
	err := writePage(dir)
	if err == nil {
		return nil
	}

	// Leave out the file's random name, so that a repeated warning reads the same each time.
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		err = fmt.Errorf("%s: %w", dir, failed.Err)
	}
	return unusable(err)
}

func writePage(dir string) error {
	file, err := disk.TempFile(dir)
	if err != nil {
		return err
	}
	defer file.Close() //nolint:errcheck // the content doesn't matter

	_, err = file.Write(make([]byte, PageSize))
	return err
}

// CheckLength returns an error if a body with this length can't be stored right now, so that the request can be refused
// before its body arrives. It reserves nothing. A negative length means unknown, and always passes.
func (s *Spool) CheckLength(owner Owner, length int64) error {
	onDisk := length - memoryPerBody - PageSize // the least that the body needs
	if onDisk <= 0 {
		return nil
	}

	if err := s.measureDisk(); err != nil {
		return err
	}
	if !s.blocks.allows(owner, blocksIn(onDisk-1)+1) {
		return ErrNoSpace
	}
	if !s.files.allows(owner, 1) {
		return ErrTooManyFiles
	}
	return nil
}

// Usage describes what a Spool's bodies hold.
type Usage struct {
	Memory int64 // bytes, without the page that each body has of its own
	Disk   int64 // bytes
	Files  int
}

// Usage returns what the bodies currently hold.
func (s *Spool) Usage() Usage {
	return Usage{Memory: int64(s.pages.used()) * PageSize, Disk: s.written.Load(), Files: s.files.used()}
}

// takeBlock takes one block of disk space for owner.
func (s *Spool) takeBlock(owner Owner) error {
	if err := s.measureDisk(); err != nil {
		return err
	}
	if !s.blocks.take(owner) {
		return ErrNoSpace
	}
	return nil
}

// measureDisk updates the limit on disk space, which falls as other programs and gateways fill the volume.
func (s *Spool) measureDisk() error {
	before := s.written.Load()
	free, err := s.FreeSpace(s.dir)
	if err != nil {
		return unusable(err)
	}

	// Files may have grown or been closed in the meantime. The lower figure keeps any byte from counting as both free and written.
	written := min(before, s.written.Load())
	s.blocks.setLimit(blocksIn((free + written) / 2))
	return nil
}

// blocksIn returns the number of whole blocks in size bytes. The cap keeps the arithmetic on shares from overflowing.
func blocksIn(size int64) int { return int(min(size/blockSize, math.MaxInt/8)) }

func unusable(err error) error { return fmt.Errorf("%w: %w", ErrUnusable, err) }

// budget divides one resource among owners.
type budget struct {
	mu     sync.Mutex
	shares shares.Shares[Owner]
}

func (b *budget) allows(owner Owner, n int) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.shares.AllowsAll(owner, n)
}

func (b *budget) take(owner Owner) bool {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.shares.Take(owner)
}

func (b *budget) release(owner Owner, n int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for range n {
		b.shares.Release(owner)
	}
}

func (b *budget) setLimit(limit int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.shares.Limit = limit
}

func (b *budget) used() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.shares.Used
}
