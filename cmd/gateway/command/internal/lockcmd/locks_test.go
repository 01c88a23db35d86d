package lockcmd

import (
	"bytes"
	"strings"
	"testing"

	locks "github.com/project-locks/gateway/clients/go"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/credential/mask"
)

func TestLocks_ListShowAndFree(t *testing.T) {
	g := clitest.StartGateway(t, nil)
	url := "http://" + g.PublicListener.Addr().String()
	client := locks.New(url, g.Key)
	for _, name := range []string{"import", "report:7", "nightly.done", "build.slot-2", "build.slot-10", "build.slot-x"} {
		lease, err := client.Acquire(t.Context(), name, locks.Holder("cron-3"))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = lease.Release(t.Context()) })
	}
	for _, c := range []struct {
		args, stdin string
		want        []string // substrings of the output or the error
		not         string
	}{
		{"locks", "", []string{"LOCK ", "import ", "report:7 ", " cron-3 "}, "No locks"},
		{"locks --prefix rep", "", []string{"report:7"}, "import"},
		{"locks --older-than 1d", "", []string{"No locks are held."}, "import"},
		{"locks --json", "", []string{`{"key":"import","held":true,"holder":"cron-3",`, "}\n{"}, "LOCK"},
		{"locks --prefix n", "", []string{"No locks are held.\n\nnightly.done  done by cron-3 at "}, ""},
		{"locks --prefix n --older-than 1ns", "", []string{"No locks are held."}, "nightly"},
		{"locks --prefix n --json", "", []string{`"done_by":"cron-3"`}, ""},
		{"locks show nightly.done", "", []string{"done by cron-3 at "}, "held"},
		{"locks free nightly.done", "y\n", []string{"done by cron-3 at ", "will run the next time it's started"}, "Held"},
		{"locks import", "", []string{cli.ErrUsage.Error()}, ""},
		{"locks show import", "", []string{"import is held by cron-3\n", "fencing token  "}, ""},
		{"locks show import --json", "", []string{`"holder":"cron-3"`}, ""},
		{"locks show build", "", []string{"slots of build are held", "\nbuild.slot-2 ", "\nbuild.slot-10 "}, "slot-x"},
		{"locks show build --json", "", []string{`{"key":"build","held":false}`}, "slot"},
		{"locks free build --yes", "", []string{"Nothing was freed", "\nbuild.slot-2 "}, "is free"},
		{"locks show", "", []string{cli.ErrUsage.Error()}, ""},
		{"locks free import", "\n", []string{"Held by cron-3 for ", "this holder keeps working. Free it? [y/N] ", "not freed"}, "Freed"},
		{"locks free import", "", []string{"use --yes in scripts"}, "Freed"},
		{"locks free import --yes --token 1", "", []string{"lock_changed"}, "Freed"},
		{"locks free import", "y\n", []string{"Freed. If its holder is still running, it keeps working"}, ""},
		{"locks free --yes import", "", []string{"import is already free."}, "Freed"},
		{"locks free --yes report:7", "", []string{"Freed. "}, "[y/N]"},
		{"locks show report:7", "", []string{"report:7 is free\n"}, ""},
	} {
		var out, stderr bytes.Buffer
		env := cli.Env{Environ: map[string]string{"LOCKS_URL": url, "LOCKS_KEY": g.Key}, Stdin: strings.NewReader(c.stdin), Stdout: &out, Stderr: &stderr}
		if err := app.Run(t.Context(), env, strings.Fields(c.args)); err != nil {
			out.WriteString(err.Error())
		}
		for _, word := range c.want {
			if !strings.Contains(out.String(), word) {
				t.Errorf("gateway %s: got %q, want %q", c.args, out.String(), word)
			}
		}
		if c.not != "" && strings.Contains(out.String(), c.not) {
			t.Errorf("gateway %s: got %q, want it without %q", c.args, out.String(), c.not)
		}
	}
}

func TestLocks_MasksAPIKeyInLockName(t *testing.T) {
	g := clitest.StartGateway(t, nil)
	url := "http://" + g.PublicListener.Addr().String()
	key := issuedkey.New("sk-")
	expand := strings.NewReplacer("KEY", key, "MASKED", mask.Name(key)).Replace

	for _, name := range []string{"sync:KEY", "sync:KEY.done", "build:KEY.slot-1"} {
		lease, err := locks.New(url, g.Key).Acquire(t.Context(), expand(name), locks.Holder(key))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = lease.Release(t.Context()) })
	}

	for _, c := range []struct{ args, want string }{
		{"locks", "sync:KEY"},
		{"locks show sync:KEY --json", `"sync:KEY"`},
		{"locks show sync:KEY", "sync:MASKED is held by MASKED"},
		{"locks show sync:KEY.done", "sync:MASKED.done: done by MASKED"},
		{"locks show build:KEY", "build:MASKED.slot-1"},
		{"locks free build:KEY", "build:MASKED.slot-1"},
		{"locks free build:MASKED.slot-1", "the real name, which gateway locks shows"},
		{"jobs forget sync:MASKED", "the real name, which gateway jobs shows"},
		{"locks free sync:KEY", "Held by MASKED"},
		{"locks free sync:KEY", "sync:MASKED is already free"},
	} {
		var out bytes.Buffer
		env := cli.Env{Environ: map[string]string{"LOCKS_URL": url, "LOCKS_KEY": g.Key}, Stdin: strings.NewReader("y\n"), Stdout: &out, Stderr: &out}
		app.Execute(t.Context(), env, strings.Fields(expand(c.args)))

		got, want := out.String(), expand(c.want)
		if !strings.Contains(got, want) {
			t.Errorf("gateway %s: got %q, want %q", c.args, got, want)
		}
		if strings.Contains(got, key) && !strings.Contains(want, key) {
			t.Errorf("gateway %s: got %q, want no key", c.args, got)
		}
	}
}

func TestLocks_ExplainsMissingSettings(t *testing.T) {
	for _, c := range []struct {
		environ map[string]string
		want    string
	}{
		{map[string]string{"LOCKS_URL": "http://localhost", "LOCKS_KEY": "${KEY}"}, "LOCKS_KEY: "},
		{map[string]string{"LOCKS_URL": "http://localhost", "LOCKS_KEY_FILE": "missing"}, "LOCKS_KEY_FILE: no such file"},
		{nil, "source gateway-data/env"},
		{map[string]string{"LOCKS_KEY": "sk-key"}, "LOCKS_URL"},
		{map[string]string{"LOCKS_URL": "http://localhost", "LOCK_FENCING_TOKEN": "1"}, "gateway run doesn't pass it on"},
	} {
		if err := locksList(t.Context(), cli.Env{Environ: c.environ}, listFlags{}, nil); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("gateway locks with %v: got %v, want an error with %q", c.environ, err, c.want)
		}
	}
}
