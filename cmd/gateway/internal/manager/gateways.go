package manager

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"time"

	locks "github.com/project-locks/gateway/clients/go"
)

// failoverTimeout is the time limit for a read while there is another gateway to try.
const failoverTimeout = 5 * time.Second

// attempt sends a call to the current gateway. If there are several, it tries the others for as long as that is safe.
func (c *Client) attempt(ctx context.Context, r call) error {
	if len(c.urls) == 1 {
		return c.attemptAt(ctx, c.urls[0], r)
	}

	first := int(c.current.Load())
	var failures error
	for n := range c.urls {
		index := (first + n) % len(c.urls)
		gateway, _ := url.Parse(c.urls[index]) // newClient has checked it

		timeout := responseTimeout
		if r.method == http.MethodGet && n < len(c.urls)-1 {
			timeout = failoverTimeout
		}
		limited, cancel := context.WithTimeout(ctx, timeout)
		err := c.attemptAt(limited, c.urls[index], r)
		cancel()

		if !r.mayGoElsewhere(err) || ctx.Err() != nil {
			if index != first && ctx.Err() == nil && c.current.CompareAndSwap(int64(first), int64(index)) {
				c.onFailover(gateway.Host, failures)
			}
			return err
		}

		if err = fmt.Errorf("%s: %w", gateway.Host, err); failures != nil {
			err = fmt.Errorf("%w; %w", failures, err)
		}
		failures = err
	}
	return fmt.Errorf("no gateway is available: %w", failures)
}

// mayGoElsewhere reports whether to send a call to the next gateway after err. A write fails over only if it was never
// sent. That is enough, because commands read the registry before writing to it, and the read finds a working gateway.
func (r call) mayGoElsewhere(err error) bool {
	if r.method != http.MethodGet {
		failed, ok := errors.AsType[*net.OpError](err)
		return ok && failed.Op == "dial"
	}
	if refusal, ok := errors.AsType[*locks.Error](err); ok {
		return refusal.Status >= http.StatusInternalServerError
	}
	return err != nil
}
