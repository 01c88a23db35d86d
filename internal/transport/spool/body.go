package spool

import (
	"errors"
	"io"
	"os"
	"sync"

	"github.com/project-locks/gateway/internal/storage/disk"
)

type page [PageSize]byte

var pagePool = sync.Pool{New: func() any { return new(page) }}

func newPage() *page { return pagePool.Get().(*page) } //nolint:errcheck,forcetypeassert // the pool has nothing else

// Body is one request body. Call ReadFrom once, then Read or WriteTo, and always Close. Only one goroutine at a time may
// use it.
//
// Its bytes are in three places, in this order: full pages in memory, full pages in the file, and the tail.
type Body struct {
	spool      *Spool
	owner      Owner
	account    Owner      // where the budgets count the body; see budget
	descriptor Descriptor // nil if only the spool limits the files

	pages []*page

	file       *os.File // nil until the body spills, and after the file has been read
	fileSize   int64
	fileOffset int64 // bytes already read from the file
	blocks     int   // disk space taken for the file

	tail     *page // the page that is being filled
	tailSize int

	current *page  // the page that is being read
	unread  []byte // the rest of current
	length  int64  // bytes not yet read
}

// Descriptor is the file descriptor for one body, if it comes from a limit that the caller shares with other uses.
type Descriptor interface {
	Take() bool // reports whether the body may open its file
	Release()   // called after a successful Take, once the file is closed
}

// NewBody returns an empty body that draws on owner's shares. The descriptor may be nil.
func (s *Spool) NewBody(owner Owner, descriptor Descriptor) *Body {
	return &Body{spool: s, owner: owner, account: owner.arriving(), descriptor: descriptor}
}

// Len returns the number of bytes that have yet to be read.
func (b *Body) Len() int64 { return b.length }

// ReadFrom stores everything that r returns until io.EOF. It returns r's error, [ErrTooLarge], [ErrNoSpace],
// [ErrTooManyFiles] or [ErrUnusable]. After an error, the body is empty and holds no resources.
func (b *Body) ReadFrom(r io.Reader) (int64, error) {
	b.tail = newPage()
	for {
		n, err := r.Read(b.tail[b.tailSize:])
		b.tailSize += n
		b.length += int64(n)
		if errors.Is(err, io.EOF) {
			b.complete()
			return b.length, nil
		}

		if err == nil && b.tailSize == PageSize {
			err = b.spool.noted(b.storeTail())
		}
		if err != nil {
			received := b.length
			b.release() // right away, so that other bodies don't fail too
			return received, err
		}
	}
}

// complete moves the body's resources to its upstream's account, because the upstream now determines how long they're held.
func (b *Body) complete() {
	b.account = b.owner
	b.spool.pages.complete(b.owner, len(b.pages))
	b.spool.blocks.complete(b.owner, b.blocks)
	if b.file != nil {
		b.spool.files.complete(b.owner, 1)
	}
}

// storeTail moves the full tail to memory or to the file, and leaves an empty one.
func (b *Body) storeTail() error {
	b.tailSize = 0

	mayUseMemory := b.file == nil && len(b.pages)*PageSize < memoryPerBody
	if !mayUseMemory || !b.spool.pages.take(b.owner) {
		return b.writeToFile(b.tail[:])
	}

	b.pages = append(b.pages, b.tail)
	b.tail = newPage()
	return nil
}

func (b *Body) writeToFile(part []byte) error {
	if b.fileSize == int64(b.blocks)*blockSize {
		if err := b.spool.takeBlock(b.owner, b.length); err != nil {
			return err
		}
		b.blocks++
	}
	if b.file == nil {
		if err := b.openFile(); err != nil {
			return err
		}
	}

	if _, err := b.file.Write(part); err != nil {
		return unusable(err)
	}
	b.fileSize += int64(len(part))
	b.spool.written.Add(int64(len(part)))
	return nil
}

func (b *Body) openFile() (err error) {
	if !b.spool.files.take(b.owner) {
		return ErrTooManyFiles
	}
	if b.descriptor != nil && !b.descriptor.Take() {
		b.spool.files.release(b.account, 1)
		return ErrTooManyFiles
	}

	if b.file, err = disk.TempFile(b.spool.dir); err != nil {
		b.releaseDescriptor()
		return unusable(err)
	}
	return nil
}

func (b *Body) releaseDescriptor() {
	if b.descriptor != nil {
		b.descriptor.Release()
	}
	b.spool.files.release(b.account, 1)
}

// Read implements io.Reader. Like WriteTo, it frees the body as it goes, because the response may take much longer than
// the upload.
func (b *Body) Read(p []byte) (int, error) {
	if err := b.load(); err != nil {
		return 0, err
	}

	n := copy(p, b.unread)
	b.consume(n)
	return n, nil
}

// WriteTo implements io.WriterTo. It returns w's error or [ErrUnusable].
func (b *Body) WriteTo(w io.Writer) (written int64, err error) {
	for b.length > 0 {
		if err := b.load(); err != nil {
			return written, err
		}

		n, err := w.Write(b.unread)
		b.consume(n)
		written += int64(n)
		if err != nil {
			return written, err
		}
	}
	return written, nil
}

// load makes sure that b.unread isn't empty, or returns io.EOF.
func (b *Body) load() error {
	switch {
	case b.length == 0:
		return io.EOF
	case len(b.unread) > 0:
	case len(b.pages) > 0:
		b.setCurrent(b.pages[0], PageSize)
		b.pages[0] = nil
		b.pages = b.pages[1:]
		b.spool.pages.release(b.account, 1)
	case b.file != nil:
		return b.loadFromFile()
	default:
		b.setCurrent(b.tail, b.tailSize)
		b.tail = nil
	}
	return nil
}

func (b *Body) loadFromFile() error {
	if b.current == nil {
		b.current = newPage()
	}
	if _, err := b.file.ReadAt(b.current[:], b.fileOffset); err != nil {
		return unusable(err)
	}
	b.unread = b.current[:]

	b.fileOffset += PageSize
	if b.fileOffset == b.fileSize {
		b.releaseFile()
	}
	return nil
}

// setCurrent frees the page that has been read, and continues with the first size bytes of next.
func (b *Body) setCurrent(next *page, size int) {
	freePages(b.current)
	b.current = next
	b.unread = next[:size]
}

func (b *Body) consume(n int) {
	b.unread = b.unread[n:]
	b.length -= int64(n)
	if b.length == 0 {
		b.release()
	}
}

// Close frees whatever the body still holds. It never fails, and is safe to call repeatedly.
func (b *Body) Close() error {
	b.release()
	return nil
}

func (b *Body) release() {
	b.releaseFile()
	if len(b.pages) > 0 {
		b.spool.pages.release(b.account, len(b.pages))
	}

	freePages(b.pages...)
	freePages(b.tail, b.current)
	*b = Body{}
}

func (b *Body) releaseFile() {
	if b.file != nil {
		b.spool.written.Add(-b.fileSize) // before the space becomes free, so that it never counts twice
		_ = b.file.Close()               // the content is no longer needed
		b.file = nil
		b.releaseDescriptor()
	}

	if b.blocks > 0 {
		b.spool.blocks.release(b.account, b.blocks)
		b.blocks = 0
	}
}

func freePages(pages ...*page) {
	for _, p := range pages {
		if p != nil {
			pagePool.Put(p)
		}
	}
}
