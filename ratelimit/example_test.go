package ratelimit_test

import (
	"fmt"
	"time"

	"github.com/project-locks/gateway/ratelimit"
)

// With a limit of two, the third request has to wait for the next minute.
func ExampleTake() {
	charge := ratelimit.Charge{Limit: 2}
	var window ratelimit.Window
	for _, second := range []int64{10, 20, 45, 60} {
		var result ratelimit.Result
		window, result = ratelimit.Take(window, charge, false, time.Unix(second, 0))
		fmt.Printf("%ds admitted=%t remaining=%d\n", second, result.Admitted, result.Remaining())
	}
	// Output:
	// 10s admitted=true remaining=1
	// 20s admitted=true remaining=0
	// 45s admitted=false remaining=0
	// 60s admitted=true remaining=1
}
