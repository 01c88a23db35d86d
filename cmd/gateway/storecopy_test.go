package main

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/testkit"
)

func TestStoreCopy_NamesTheWrongArgument(t *testing.T) {
	dir := t.TempDir()
	for args, want := range map[string]string{
		"bolt://DIR/a": "name two stores",
		"bolt://DIR/a bolt://DIR/b redis://:hunter2@host":    "name two stores",
		"bolt://DIR/a bolt://DIR/b":                          "FROM: use the store of the gateway",
		"bolt://DIR/a env:SAME":                              "the same store",
		"env:UNSET bolt://DIR/b":                             "FROM: the variable after env: is empty",
		"bolt://DIR/a redis://:hunter2#@host":                "TO: invalid URL",
		"bolt://DIR/a --to-redis-mode sentinel redis://host": "master_name",
	} {
		var stderr testkit.Log
		environ := map[string]string{"SAME": "bolt://" + dir + "/a", "GATEWAY_REDIS_MODE": "cluster"}
		err := process{stdout: io.Discard, stderr: &stderr, environ: environ}.storeCopy(t.Context(), strings.Fields(strings.ReplaceAll(args, "DIR", dir)))
		if got := fmt.Sprint(err, &stderr); err == nil || !strings.Contains(got, want) || strings.Contains(got, "hunter2") {
			t.Errorf("%s: %q, want %q and no password", args, got, want)
		}
	}
	if files, err := os.ReadDir(dir); err != nil || len(files) > 0 {
		t.Errorf("created %v, %v", files, err)
	}
}
