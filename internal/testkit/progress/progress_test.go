package main

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestFollow_PrintsResultsWhenTheyArrive(t *testing.T) {
	const events = `{"Action":"start","Package":"slow"}
{"Action":"output","Package":"slow","Test":"TestGood","Output":"a harmless log line\n"}
{"Action":"pass","Package":"slow","Test":"TestGood"}
{"Action":"output","Package":"slow","Test":"TestBad","Output":"=== RUN   TestBad\n"}
{"Action":"output","Package":"slow","Test":"TestBad","Output":"got 1, want 2\n"}
{"Action":"fail","Package":"slow","Test":"TestBad"}
{"Action":"output","Package":"slow","Test":"TestHung","Output":"panic: test timed out\n"}
{"Action":"output","Package":"empty","Output":"? empty [no test files]\n"}
{"Action":"skip","Package":"empty"}
{"Action":"build-output","ImportPath":"broken","Output":"a.go:1: undefined: x\n"}
{"Action":"output","Package":"quick","Output":"PASS\n"}
{"Action":"output","Package":"quick","Output":"ok quick\n"}
{"Action":"pass","Package":"quick"}
no JSON
`
	const want = "a.go:1: undefined: x\nok quick\nno JSON\nStill testing slow\ngot 1, want 2\npanic: test timed out\n"

	synctest.Test(t, func(t *testing.T) {
		reader, writer := io.Pipe()
		go func() {
			fmt.Fprint(writer, events)
			time.Sleep(longestSilence + time.Second)
			fmt.Fprint(writer, `{"Action":"fail","Package":"slow"}`)
			_ = writer.Close()
		}()

		var got strings.Builder
		follow(reader, &got)
		if got.String() != want {
			t.Errorf("for the events\n%s\nit printed\n%s\nwant\n%s", events, &got, want)
		}
	})
}
