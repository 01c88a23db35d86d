// Progress runs go test with its arguments, and prints each package's result when it arrives. By itself, go test
// prints the results in the order of the packages, so one slow package keeps the terminal silent.
package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"time"
)

// longestSilence is the time without output after which the running packages are named.
const longestSilence = 30 * time.Second

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "go test:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	test := exec.CommandContext(context.Background(), "go", append([]string{"test", "-json"}, args...)...) //nolint:gosec // the Makefile's arguments
	test.Stderr = os.Stderr

	events, err := test.StdoutPipe()
	if err != nil {
		return err
	}
	if err := test.Start(); err != nil {
		return err
	}

	follow(events, os.Stdout)
	return test.Wait()
}

// follow prints a report on the events of go test -json, until they end.
func follow(events io.Reader, out io.Writer) {
	lines := make(chan []byte)
	go func() {
		defer close(lines)
		reader := bufio.NewReader(events)
		for line, _ := reader.ReadBytes('\n'); len(line) > 0; line, _ = reader.ReadBytes('\n') {
			lines <- line
		}
	}()

	r := report{}
	silence := time.NewTimer(longestSilence)
	for {
		var text string
		select {
		case line, isOpen := <-lines:
			if !isOpen {
				return
			}
			text = r.add(line)
		case <-silence.C:
			text = r.running()
		}

		if text != "" {
			fmt.Fprint(out, text)
			silence.Reset(longestSilence)
		}
	}
}
