package proxy

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/project-locks/gateway/middleware"
)

// refusedUpload describes an upload that runs out of buffer memory.
type refusedUpload struct {
	length  int           // Content-Length, or -1 for a chunked body
	fits    int64         // bytes of free memory
	delay   time.Duration // pause before the first byte
	perPage time.Duration // time taken to send each page
}

// send fills a buffer until it returns an error.
func (u refusedUpload) send() error {
	b := bodyBuffer{total: new(atomic.Int64), length: u.length}
	b.total.Store(maxBufferedBytes - u.fits)

	for {
		space, err := b.freeSpace()
		if err != nil {
			return err
		}

		if b.size == 0 {
			time.Sleep(u.delay)
		}
		time.Sleep(u.perPage)
		b.size += len(space)
	}
}

func TestBodyBuffer_RetryAfterEstimatesTheUploadTime(t *testing.T) {
	t.Parallel()
	const (
		mib       = 1 << 20
		fast      = time.Millisecond       // about 30 MiB per second
		slow      = 16 * time.Millisecond  // about 2 MiB per second
		roundTrip = 200 * time.Millisecond // delays each of a distant client's first pages
	)

	for name, c := range map[string]struct {
		upload refusedUpload
		want   int64
	}{
		"fast":                    {upload: refusedUpload{length: 30 * mib, fits: 8 * mib, perPage: fast}, want: 1},
		"fast and chunked":        {upload: refusedUpload{length: -1, fits: 8 * mib, perPage: fast}, want: 1},
		"fast after a delay":      {upload: refusedUpload{length: 30 * mib, fits: mib, delay: 9 * time.Second, perPage: fast}, want: 1},
		"refused after one page":  {upload: refusedUpload{length: 30 * mib, perPage: roundTrip}, want: 1},
		"refused after two pages": {upload: refusedUpload{length: 30 * mib, fits: 2 * maxPart, perPage: roundTrip}, want: 1},
		"slow":                    {upload: refusedUpload{length: 20 * mib, fits: 8 * mib, perPage: slow}, want: 10},
		"slow and chunked":        {upload: refusedUpload{length: -1, fits: 8 * mib, perPage: slow}, want: 16},
		"very slow":               {upload: refusedUpload{length: 30 * mib, fits: mib, perPage: time.Minute}, want: 30},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				err := c.upload.send()
				problem, ok := errors.AsType[*middleware.Problem](err)
				if !ok {
					t.Fatalf("refusing %+v: got %v, want a problem with Retry-After", c.upload, err)
				}
				if problem.RetryAfter != c.want {
					t.Errorf("refusing %+v: got Retry-After %d, want %d", c.upload, problem.RetryAfter, c.want)
				}
			})
		})
	}
}
