package proxy_test

import (
	"flag"
	"io"
	"log"
	"os"
	"testing"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) {
	log.SetOutput(io.Discard)           // silence logs of failed requests (gateway) and broken connections (net/http)
	_ = flag.Set("test.parallel", "16") // most tests spend their time waiting; -parallel still overrides this
	if flag.Parse(); flag.Lookup("test.bench").Value.String() != "" {
		os.Exit(m.Run()) // skip the leak check, because the benchmark's client leaves goroutines behind
	}
	goleak.VerifyTestMain(m,
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.updateServerDate.func1"), // never ends
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.(*workerPool).Start.func2"),
	)
}
