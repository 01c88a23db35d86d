// Command worker holds a lock with the Go client. In the variant http2, it lets the client's transport speak only HTTP/2.
package main

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"os"
	"time"

	locks "github.com/project-locks/gateway/clients/go"
)

func main() {
	client := locks.New(os.Getenv("LOCKS_URL"), os.Getenv("LOCKS_KEY"))
	if os.Getenv("VARIANT") == "http2" {
		protocols := client.HTTPClient.Transport.(*http.Transport).Protocols
		protocols.SetHTTP1(false)
		protocols.SetHTTP2(true)
	}

	var err error
	if ttl := locks.TTL(seconds("TTL")); os.Getenv("VARIANT") == "job" {
		_, err = client.Every(context.Background(), os.Getenv("LOCK"), time.Hour, work, ttl)
	} else {
		err = client.WithLock(context.Background(), os.Getenv("LOCK"), work, ttl, locks.Wait(seconds("WAIT")))
	}
	if err != nil {
		log.Fatal(err)
	}
}

func seconds(variable string) time.Duration {
	d, err := time.ParseDuration(os.Getenv(variable) + "s")
	if err != nil {
		log.Fatal(err)
	}
	return d
}

func work(ctx context.Context, _ *locks.Lease) error {
	fmt.Println("holding")
	stop := context.AfterFunc(ctx, func() { fmt.Println("lost") })
	defer stop()

	_, err := fmt.Scanln()
	return err
}
