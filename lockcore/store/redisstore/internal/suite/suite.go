// Package suite provides package-wide checks shared by the redisstore and redisrecords tests.
package suite

import (
	"flag"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/redis/go-redis/v9/logging"
	"go.uber.org/goleak"
)

// Main runs the tests and exits. It fails if they leak goroutines.
func Main(m *testing.M) {
	logging.Disable()                  // go-redis logs every failed connection
	_ = flag.Set("test.parallel", "6") // tests mostly wait for servers; the command line overrides this

	code := m.Run()
	if err := findLeaks(); err != nil {
		fmt.Fprintln(os.Stderr, "goroutines are left after closing all stores:", err)
		code = 1
	}
	os.Exit(code)
}

// findLeaks checks for leaked goroutines. It retries because go-redis checks for a closed pool only once per second.
func findLeaks() (err error) {
	for deadline := time.Now().Add(30 * time.Second); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		if err = goleak.Find(); err == nil {
			return nil
		}
	}
	return err
}
