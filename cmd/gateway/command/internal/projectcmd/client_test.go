package projectcmd

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/cmd/gateway/command/internal/clitest"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/cmd/gateway/internal/devdata"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/testkit/redistest"
)

var managerCommands = []string{
	"project add acme --id " + cli.ExampleProject, "project set " + cli.ExampleProject + " plan=pro", "project suspend " + cli.ExampleProject,
	"project resume " + cli.ExampleProject, "project remove " + cli.ExampleProject, "project show " + cli.ExampleProject, "project changes",
	"project restore " + cli.ExampleProject,
	"key issue " + cli.ExampleProject, "key revoke " + cli.ExampleProject + " key_1", "key revoke " + cli.ExampleProject + " key_1 --in 1h",
}

func TestManager_SendsNoWritesUpstreamIfGatewayHasNoRegistry(t *testing.T) {
	for _, status := range []int{http.StatusOK, http.StatusNoContent, http.StatusNotFound} {
		api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Method != http.MethodGet {
				t.Errorf("the API received %s %s, want only GET requests", r.Method, r.URL)
			}
			w.WriteHeader(status)
			fmt.Fprint(w, `{"projects":[{"id":7}],"next_cursor":""}`)
		}))
		defer api.Close()
		g := clitest.StartGateway(t, map[string]string{"GATEWAY_UPSTREAM": api.URL})

		s := clitest.Terminal{T: t, App: app, Environ: map[string]string{"LOCKS_URL": "http://" + g.PublicListener.Addr().String(), "LOCKS_KEY": g.Key}}
		for _, line := range append([]string{"project list", "project remove acme"}, managerCommands...) {
			if out := s.Fails(line, "GATEWAY_REGISTRY"); out != "" {
				t.Errorf("with an API that responds %d, gateway %s prints %q, want nothing on stdout", status, line, out)
			}
		}
	}
}

func TestManager_NamesTheSettingThatAnAppLacks(t *testing.T) {
	for status, body := range map[int]string{
		http.StatusForbidden: `{"code":"forbidden","error":"This project is not in the policy."}`,
		http.StatusNotFound:  "Cannot GET /registry/projects",
	} {
		s := clitest.TerminalAt(t, app, func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
			fmt.Fprint(w, body)
		})
		s.Fails("project list", "GATEWAY_REGISTRY_MANAGERS")
	}
}

func TestManager_ReportsThatItsOwnProjectIsBlocked(t *testing.T) {
	_, s := clitest.StartRegistry(t, app, map[string]string{"GATEWAY_POLICY_FILE": clitest.WritePolicy(t, "projects: {"+devdata.Project.String()+": {suspended: fully}}")})
	s.FailsWithout("needs a registry", "project show acme", "This project is suspended")
}

// Behind a load balancer, the change may reach a gateway without GATEWAY_REGISTRY, even if the previous request reached one with it.
func TestManager_RejectsSuccessResponseWithUnexpectedBody(t *testing.T) {
	other := uuid.NewString()
	for _, body := range []string{
		"", "<html>", "{}", "null", `{"project_id":"` + cli.ExampleProject + `","key_id":"key_1","key":"sk-1"}`,
		`{"project_id":"` + other + `","suspended":false,"key_id":"key_1","revoked":true,"key":"` + issuedkey.New("sk-") + `"}`,
	} {
		s := clitest.TerminalAt(t, app, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/registry/projects" {
				fmt.Fprint(w, clitest.EmptyList)
			} else {
				fmt.Fprint(w, body)
			}
		})
		for _, line := range managerCommands {
			if out := s.Fails(line, "isn't from a registry"); out != "" {
				t.Errorf("after the response %q, gateway %s prints %q, want nothing on stdout", body, line, out)
			}
		}
	}
}

func TestManager_NeitherSendsNorPrintsAKeyInAnArgument(t *testing.T) {
	s := clitest.TerminalAt(t, app, func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("the command sent %s %s, want no request", r.Method, r.URL)
	})
	issued := issuedkey.New(issuedkey.ServicePrefix)
	signed, err := auth.Mint(bytes.Repeat([]byte("k"), 32), auth.Grant{Kind: auth.ServiceRole, Project: uuid.New(), IssuedAt: time.Now(), Permissions: []string{"*"}})
	if err != nil {
		t.Fatal(err)
	}

	for _, key := range []string{issued, issued[3:], issued[:40], signed, signed[:60]} {
		for _, line := range []string{
			"key revoke acme KEY", "key revoke KEY", "key revoke acme KEY --signed", "key revoke acme key_1 --in=KEY", "key revoke acme key_1 KEY",
			"key issue acme --label KEY", "project show KEY", "project set acme name=KEY",
		} {
			got := s.Run(strings.Fields(strings.Replace(line, "KEY", key, 1))...)
			if got.Err == nil || !strings.Contains(got.Err.Error(), "pass its id") || strings.Contains(got.String(), key[12:30]) {
				t.Errorf("gateway %s with %s: want an error that asks for the id and has no part of the key, got\n%s", line, key, got)
			}
		}
	}
	s.Fails("key revoke acme "+issued, issuedkey.HashOf([]byte(issued)).ID())
}

func TestManager_RefusesInvalidArguments(t *testing.T) {
	s := clitest.TerminalAt(t, app, func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			t.Errorf("the command sent %s %s, want only GET requests", r.Method, r.URL)
		}
		fmt.Fprint(w, clitest.EmptyList)
	})

	for line, want := range map[string]string{
		"project add":                            "the project name is missing",
		"project add plan=free":                  "name first",
		"project add " + cli.ExampleProject:      "--id",
		"project add acme --id 7":                "not a UUID",
		"project add Acme Inc":                   "quote names",
		"project add acme name=other":            "more than once",
		"project add acme\xff":                   "UTF-8",
		"project set acme":                       "is missing",
		"project set acme plan=a plan=b":         "more than once",
		"project remove acme other":              `unexpected argument "other"`,
		"project remove acme":                    `no project named "acme"`,
		"key issue acme --expires 2001-01-01":    "already expired",
		"key issue acme":                         "If the project is in the policy file, sign a key instead: gateway key create",
		"key revoke acme":                        "an argument is missing",
		"key revoke acme key_1":                  "If the project is in the policy file, add the key's id",
		"key revoke acme key_1 --in 0":           "a positive duration",
		"key revoke acme key_1 --in 1h --signed": "can't be changed",

		// A load balancer may normalize these to the project's own path, so the DELETE would remove the project.
		"key revoke " + cli.ExampleProject + " ..":      "can't be part of a URL",
		"key revoke " + cli.ExampleProject + " a/../..": "can't be part of a URL",
	} {
		s.Fails(line, want)
	}

	if got := s.Run("key", "revoke", cli.ExampleProject, ""); !errors.Is(got.Err, cli.ErrUsage) {
		t.Errorf("gateway key revoke with an empty id: want a usage error, got\n%s", got)
	}
}

func TestManager_SanitizesControlCharactersInErrors(t *testing.T) {
	s := clitest.TerminalAt(t, app, func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusConflict)
		fmt.Fprint(w, `{"code":"conflict","error":"a\u001b[2Jb"}`)
	})
	s.Fails("project list", "a?[2Jb (409 conflict)")
}

func TestProjectList_ReadsAllPagesOrSaysThatItIsIncomplete(t *testing.T) {
	var isBroken atomic.Bool
	s := clitest.TerminalAt(t, app, func(w http.ResponseWriter, r *http.Request) {
		const page = `{"projects":[{"project_id":"%s","name":"%s","suspended":false}],"next_cursor":"%s"}`
		switch {
		case r.URL.Query().Get("cursor") == "":
			fmt.Fprintf(w, page, uuid.New(), "first", "a&b")
		case r.URL.Query().Get("cursor") == "a&b" && !isBroken.Load():
			fmt.Fprintf(w, page, uuid.New(), "second", "")
		default:
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	})

	s.Succeeds("project list", "first", "second")
	isBroken.Store(true)
	s.Fails("project list --json", `"name":"first"`, "the list is incomplete")
}

func TestManager_ReadsTheKeyFromAFile(t *testing.T) {
	s := clitest.TerminalAt(t, app, func(w http.ResponseWriter, r *http.Request) {
		if got := r.Header.Get("Authorization"); got != "Bearer sk-file" {
			t.Errorf("Authorization header: got %q, want the key in the file", got)
		}
		fmt.Fprint(w, clitest.EmptyList)
	})
	s.Environ["LOCKS_KEY"] = ""

	s.Environ["LOCKS_KEY_FILE"] = clitest.WritePolicy(t, "\ufeff#manager\r\n\r\n\"sk-file\" # since May\r\n")
	s.Succeeds("project list", "No projects")
	s.Environ["LOCKS_KEY_FILE"] = clitest.WritePolicy(t, "sk-file\nsk-other\n")
	s.Fails("project list", "not a key")
	s.Environ["LOCKS_KEY_FILE"] = clitest.WritePolicy(t, "s\x00k\x00")
	s.Fails("project list", "save the whole file as UTF-8")
}

func TestProjectCommands_SayThatTheyNeedARegistry(t *testing.T) {
	g := clitest.StartGateway(t, nil)
	for _, environ := range []map[string]string{nil, {"LOCKS_URL": "http://" + g.PublicListener.Addr().String(), "LOCKS_KEY": g.Key}} {
		clitest.Terminal{T: t, App: app, Environ: environ}.Fails("project show acme", "this command needs a registry", "gateway policy explain --project")
	}
}

func TestManager_UsesTheNextGatewayOfAList(t *testing.T) {
	_, s := clitest.StartRegistry(t, app, nil)
	cutOff := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) }))
	defer cutOff.Close()
	down := redistest.FreeAddr(t)
	failing := "http://" + down + "," + cutOff.URL

	s.Environ["LOCKS_URL"] = failing + "," + s.Environ["LOCKS_URL"]
	if got := s.Run("project", "add", "acme"); got.Err != nil || strings.Count(got.Stderr, "changed to the gateway") != 1 {
		t.Errorf("gateway project add with two of three gateways failing: want success and one warning, got\n%s", got)
	}

	s.Environ["LOCKS_URL"] = failing
	s.Fails("project list", "no gateway is available", down, cutOff.Listener.Addr().String())
}

func TestManager_DoesNotSendAChangeToASecondGateway(t *testing.T) {
	s := clitest.TerminalAt(t, app, func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			panic(http.ErrAbortHandler)
		}
		fmt.Fprint(w, clitest.EmptyList)
	})
	second := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("the second gateway received %s %s, want no request", r.Method, r.URL)
	}))
	defer second.Close()

	s.Environ["LOCKS_URL"] += "," + second.URL
	s.Fails("key issue "+cli.ExampleProject, "no response from")
}
