package faults

import (
	"context"
	cryptorand "crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/e2e/internal/harness"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
)

// importTime is the timeout for an import, so that a broken registry can't block the manager.
const importTime = 15 * time.Second

func randomBytes(n int) []byte {
	b := make([]byte, n)
	_, _ = cryptorand.Read(b) // never fails
	return b
}

// foreignKey returns a key in one of the formats that other systems issue.
func foreignKey() string {
	forms := []string{
		hex.EncodeToString(randomBytes(20)),
		hex.EncodeToString(randomBytes(32)), // like a platform token
		hex.EncodeToString(randomBytes(issuedkey.MinAdopted / 2)),
		"+/" + base64.StdEncoding.EncodeToString(randomBytes(20)),
		uuid.NewString(),
		"sk-" + cryptorand.Text(), // like a signed key
		"SG." + cryptorand.Text() + "." + cryptorand.Text(),
	}
	return forms[rand.IntN(len(forms))]
}

// encodeHash returns a key's hash in one of the encodings that the registry accepts.
func encodeHash(key string) string {
	hash := issuedkey.HashOf([]byte(key))
	encodings := []string{
		fmt.Sprintf("%x", hash), fmt.Sprintf("%X", hash), fmt.Sprintf(`\x%x`, hash),
		base64.StdEncoding.EncodeToString(hash[:]), base64.RawURLEncoding.EncodeToString(hash[:]),
	}
	return encodings[rand.IntN(len(encodings))]
}

// adoption returns the call that adopts a key, requesting the longest possible lifetime.
func adoption(project uuid.UUID, key string) call {
	body := fmt.Sprintf(`{"sha256": %q, "permissions": ["locks.manage"], "expires_at": null}`, encodeHash(key))
	return call{method: http.MethodPost, path: projectPath(project) + "/keys", body: body}
}

func (c customer) keyPath() string {
	return projectPath(c.project) + "/keys/" + issuedkey.HashOf([]byte(c.key)).ID()
}

// revocationByID returns a call that revokes an adopted key, even if the registry doesn't have it.
func (c customer) revocationByID() call {
	return call{method: http.MethodDelete, path: c.keyPath() + "?signed=true"}
}

// moveIn is like signUp, but for a customer that already has a key.
func (r *registryRound) moveIn(gateway int) (c customer, ok bool) {
	c = customer{project: uuid.New(), key: foreignKey(), isAdopted: true}
	r.secrets.add(c.key)
	if r.manage(gateway, register(c.project), nil) != http.StatusCreated || r.manage(gateway, adoption(c.project, c.key), nil) != http.StatusCreated {
		return c, false
	}
	r.exported = append(r.exported, c)

	c.end = []call{
		{method: http.MethodDelete, path: c.keyPath()},
		c.revocationByID(),
		{method: http.MethodPatch, path: c.keyPath(), body: `{"expires_at": "2020-01-01T00:00:00Z"}`},
		{method: http.MethodPatch, path: projectPath(c.project), body: `{"suspended": "fully"}`},
		{method: http.MethodDelete, path: projectPath(c.project)},
	}[rand.IntN(5)]
	return c, true
}

// tryToReviveKeys performs a random action that must neither reactivate a disabled key nor affect a valid one.
func (r *registryRound) tryToReviveKeys(gateway int) {
	switch rand.IntN(8) {
	case 0:
		_ = r.importExport(gateway, importTime) // it fails during most faults
	case 1:
		r.revokeBeforeImport(gateway)
	case 2, 3, 4:
		r.adoptOwnKey(gateway)
	default:
		ended := slices.DeleteFunc(r.endedSoFar(), func(c customer) bool { return !c.isAdopted })
		for _, c := range ended[max(0, len(ended)-2):] {
			r.adoptAgain(gateway, c)
		}
	}
}

// adoptAgain acts like a program replaying an export: it registers or restores the customer, and adopts its key.
func (r *registryRound) adoptAgain(gateway int, c customer) {
	if signUp := register(c.project); r.manage(gateway, signUp, nil) == http.StatusConflict {
		r.manage(gateway, call{method: http.MethodPost, path: signUp.path + "/restore", body: signUp.body}, nil)
	}
	r.manage(gateway, adoption(c.project, c.key), nil)
}

// revokeBeforeImport revokes a key by ID while the key exists only in the export.
func (r *registryRound) revokeBeforeImport(gateway int) {
	c := customer{project: uuid.New(), key: foreignKey(), isAdopted: true}
	c.end = c.revocationByID()
	r.secrets.add(c.key)

	if r.manage(gateway, register(c.project), nil) == http.StatusCreated && r.manage(gateway, c.end, nil) == http.StatusOK {
		r.noteEnded(c, gateway)
		r.exported = append(r.exported, c)
	}
}

// adoptOwnKey makes a new project adopt the hash of a signed or issued key, valid or disabled. If that took effect, a
// disabled key would be accepted, or a holder would move to another project and lose its lock.
func (r *registryRound) adoptOwnKey(gateway int) {
	var keys []string
	for _, c := range r.endedSoFar() {
		if !c.isAdopted {
			keys = append(keys, c.key)
		}
	}
	for _, h := range r.holdersSoFar() {
		if !h.isAdopted {
			keys = append(keys, h.key)
		}
	}
	r.adoptAgain(gateway, customer{project: uuid.New(), key: keys[rand.IntN(len(keys))]})
}

// importExport runs `gateway key import` with an old export in which every key is still valid.
func (r *registryRound) importExport(gateway int, limit time.Duration) error {
	column, encode := "key", func(key string) string { return key }
	if oneIn(2) {
		column, encode = "sha256", encodeHash
	}

	var export strings.Builder
	fmt.Fprintf(&export, "project,%s,permissions,expires_at,revoked\n", column)
	for _, c := range r.exported {
		fmt.Fprintf(&export, "%s,%s,locks.manage,2999-01-01 00:00:00+00,f\n", c.project, encode(c.key))
	}

	environ := []string{"LOCKS_URL=http://" + r.gateways[gateway].address, "LOCKS_KEY=" + r.sign(managerProject, "registry.manage")}
	return r.command(limit, environ, export.String(), "key", "import", "-")
}

// command runs the gateway binary and records its output for the leak check.
func (r *registryRound) command(limit time.Duration, environ []string, stdin string, args ...string) error {
	ctx, cancel := context.WithTimeout(r.t.Context(), limit)
	defer cancel()

	cmd := exec.CommandContext(ctx, harness.Binary(), args...) //nolint:gosec // the program under test
	cmd.Env = environ
	cmd.Stdin = strings.NewReader(stdin)
	out, err := cmd.CombinedOutput()
	r.secrets.show("a command's output", out)
	if err != nil {
		return fmt.Errorf("gateway %s %s: %w\n%s", args[0], args[1], err, out)
	}
	return nil
}

// replayAll replays the whole export, using both the command and API calls. Only the manager may call it.
func (r *registryRound) replayAll() {
	must(r.t, r.importExport(0, r.seen.Limit+time.Minute))
	for _, c := range r.exported {
		r.manageUntilDecided(0, adoption(c.project, c.key))
	}
}

// pileUpKeys adopts and revokes enough keys in one project to exceed the limit on how many revoked issued keys a gateway
// remembers.
func pileUpKeys(r *registryRound) (repair func()) {
	project := uuid.New()
	r.manageUntilDecided(0, register(project))

	r.betweenCalls(func() {
		for range 110 {
			c := customer{project: project, key: foreignKey(), isAdopted: true}
			c.end = call{method: http.MethodDelete, path: c.keyPath()}
			r.manageUntilDecided(0, adoption(project, c.key))
			r.manageUntilDecided(0, c.end)
			r.noteEnded(c, 0)
			r.exported = append(r.exported, c)
		}
	})
	return nil
}

// copyRegistry moves the registry as the manual describes, making no changes until every gateway uses the copy.
func (r *registryRound) copyRegistry(to string) {
	settings := maps.Clone(r.settings)
	settings["GATEWAY_REGISTRY"] = to

	r.betweenCalls(func() {
		for i, g := range r.gateways {
			r.restart(i, func() {
				if i == 0 { // a local file can't be read while its gateway runs
					must(r.t, r.command(time.Minute, []string{}, "", "registry", "copy", r.settings["GATEWAY_REGISTRY"], to))
				}
				g.settings = settings
			})
		}
	})
	r.untilEnded(4)
}
