package testkit

import (
	"os"
	"runtime"
	"strings"
	"testing"
)

// Long marks a test as too slow for `make test` and skips it unless TEST_LONG is set. `make test-long` finds these
// tests by searching for the line testkit.Long(t), so the test function must call it directly.
func Long(t *testing.T) {
	t.Helper()
	caller, _, _, _ := runtime.Caller(1)
	if !strings.HasSuffix(runtime.FuncForPC(caller).Name(), "."+t.Name()) {
		t.Fatal("make test-long wouldn't find this test: call testkit.Long(t) in the test function, not in a helper or a subtest")
	}

	if os.Getenv("TEST_LONG") == "" {
		t.Skip("a long test: run it with make test-long, or with TEST_LONG=1")
	}
}
