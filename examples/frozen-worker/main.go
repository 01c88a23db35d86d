// Command frozen-worker is the API used by demo.sh. It knows nothing about locks: it accepts every write and serves the
// latest one.
package main

import (
	"fmt"
	"log"
	"net"
	"net/http"
	"sync/atomic"
	"time"
)

func main() {
	var report atomic.Value
	report.Store("nothing yet")

	http.HandleFunc("PUT /report", func(w http.ResponseWriter, r *http.Request) {
		report.Store(r.FormValue("text"))
		fmt.Fprint(w, "saved")
	})
	http.HandleFunc("GET /report", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/plain")
		fmt.Fprint(w, report.Load())
	})

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("http://%s\n", listener.Addr())

	server := http.Server{ReadHeaderTimeout: 10 * time.Second}
	log.Fatal(server.Serve(listener))
}
