// Package bench measures the built gateway, and tests it at scale. ../BENCHMARKS.md has the methods and the results.
//
// make compare and make sizing run the measurements, and make test-long runs the long tests at their smallest sizes.
package bench

import (
	"flag"
	"log"
	"os"
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

var (
	compare = flag.Bool("compare", false, "run the measurements, and the tests of scale at their full sizes")
	soak    = flag.Duration("soak", 0, "for how long TestSoak runs, for example 1h")
)

func TestMain(m *testing.M) {
	if stack := os.Getenv("APP_STACK"); stack != "" { // started by startApp
		log.Fatal(serveApp(stack))
	}
	flag.Parse()

	var suite harness.Suite
	if *compare || *soak > 0 {
		suite.Build = harness.BuildLikeRelease
	}
	suite.Run(m)
}
