package spool

import (
	"errors"
	"fmt"
	"io/fs"
	"math"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/disk"
	"github.com/project-locks/gateway/internal/text/humanize"
	"github.com/project-locks/gateway/internal/transport/shares"
	"github.com/project-locks/gateway/internal/wait"
)

// Sizes in bytes.
const (
	PageSize      = 32 << 10  // unit in which memory is taken
	blockSize     = 256 << 10 // unit in which disk space is taken
	memoryPerBody = 1 << 20
	memoryBudget  = 32 << 20
)

// Reasons why a body can't be stored.
var (
	ErrTooLarge     = errors.New("the request body is too large for the volume") // even if the volume were empty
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

	// Upstream is where the bodies go, or nil if there is only one upstream. Complete bodies count only against the share
	// for their own upstream, so one that hangs doesn't block uploads to the others. Arriving bodies count against
	// every share, so that slow clients gain nothing by using several upstreams.
	Upstream *shares.Group
}

// arriving returns the account for o's incomplete bodies.
func (o Owner) arriving() Owner {
	o.Upstream = nil
	return o
}

// Spool holds the budgets for a set of bodies. It's safe for concurrent use.
type Spool struct {
	// Measure returns the space on the directory's volume. Tests replace it before the first body arrives.
	Measure func(dir string) (disk.Space, error)

	dir     string
	pages   *budget
	blocks  *budget
	files   *budget
	written atomic.Int64 // bytes in the files; lags behind blocks, which are taken in advance

	lastUnusable wait.LastTime // time of the latest ErrUnusable
	lastTooLarge wait.LastTime // time of the latest body that wouldn't have fit even alone
	lastLargest  atomic.Int64  // size limit that applied to that body, in bytes
}

// New returns a Spool that keeps up to maxFiles temporary files in dir. It doesn't touch dir until a body needs it.
func New(dir string, maxFiles int) *Spool {
	s := &Spool{Measure: disk.Measure, dir: dir}
	s.pages = newBudget(memoryBudget / PageSize)
	s.blocks = newBudget(0) // checkDisk sets the limit
	s.files = newBudget(maxFiles)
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

	if err := s.checkDisk(length - PageSize); err != nil { // the last page needs no disk space
		return s.noted(err)
	}
	if !s.blocks.allows(owner, blocksIn(onDisk-1)+1) {
		return ErrNoSpace
	}
	if !s.files.allows(owner, 1) {
		return ErrTooManyFiles
	}
	return nil
}

// noted returns err, and remembers it for Warnings if the directory is unusable.
func (s *Spool) noted(err error) error {
	if errors.Is(err, ErrUnusable) {
		s.lastUnusable.Note()
	}
	return err
}

// Warnings describes the recent refusals that only an operator can fix.
func (s *Spool) Warnings() (warnings []string) {
	const recently, prefix = 5 * time.Minute, "in the last five minutes, uploads were refused because "

	if s.lastUnusable.IsWithin(recently) {
		warnings = append(warnings, prefix+"their temporary files couldn't be written; "+Advice)
	}
	if s.lastTooLarge.IsWithin(recently) {
		warnings = append(warnings, fmt.Sprintf(prefix+"the free space in TMPDIR (%s) allowed at most %s for one body; "+
			"keep three times the size of your uploads free there, or set max_body to refuse them sooner", s.dir, humanize.BinarySize(s.lastLargest.Load())))
	}
	return warnings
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

// takeBlock takes one block of disk space for a body of which length bytes have arrived.
func (s *Spool) takeBlock(owner Owner, length int64) error {
	if err := s.checkDisk(length); err != nil {
		return err
	}
	if !s.blocks.take(owner) {
		return ErrNoSpace
	}
	return nil
}

// checkDisk updates the limit on disk space, which falls as other programs and gateways fill the volume. It returns an
// error if length bytes wouldn't fit even without the other bodies. Clients don't retry after ErrTooLarge, so it's only
// for a body that freeing space wouldn't help.
func (s *Spool) checkDisk(length int64) error {
	before := s.written.Load()
	space, err := s.Measure(s.dir)
	if err != nil {
		return unusable(err)
	}

	// Files may have grown or been closed in the meantime. The lower figure keeps any byte from counting as both free and written.
	free := space.Free + min(before, s.written.Load())
	s.blocks.setLimit(blockLimit(free))

	switch {
	case length > largestBody(space.Size):
		s.noteTooLarge(largestBody(space.Size))
		return ErrTooLarge
	case length > largestBody(free):
		s.noteTooLarge(largestBody(free))
		return ErrNoSpace
	}
	return nil
}

func (s *Spool) noteTooLarge(largest int64) {
	s.lastLargest.Store(largest)
	s.lastTooLarge.Note()
}

// blockLimit returns how many blocks the files may take if the volume has free bytes without them.
func blockLimit(free int64) int { return blocksIn(free / 2) }

// largestBody returns how many bytes of a lone body fit if the volume has free bytes.
func largestBody(free int64) int64 {
	return memoryPerBody + int64(shares.MostForOne(blockLimit(free)))*blockSize
}

// blocksIn returns the number of whole blocks in size bytes. The cap keeps the arithmetic on shares from overflowing.
func blocksIn(size int64) int { return int(min(size/blockSize, math.MaxInt/16)) }

func unusable(err error) error { return fmt.Errorf("%w: %w", ErrUnusable, err) }
