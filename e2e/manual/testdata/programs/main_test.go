package main

import (
	"os"
	"slices"
	"testing"
)

// TestMain lets the binary double as the program in hooks.md.
func TestMain(m *testing.M) {
	if slices.Contains(os.Args, "serve") {
		main()
		return
	}
	m.Run()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
