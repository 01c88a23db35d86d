// Package keyinspect verifies a credential as a gateway with the same settings would, without calling a gateway.
package keyinspect

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/cmd/gateway/internal/projectlookup"
	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/setup/open"
	"github.com/project-locks/gateway/internal/text/spelling"
)

// Result is the JSON output of "gateway key inspect".
type Result struct {
	Valid  bool   `json:"valid"`
	Reason string `json:"reason,omitempty"` // why the credential is invalid
	auth.Principal
	ManageLocks bool `json:"can_manage_locks"`
	Suspended   bool `json:"project_suspended,omitempty"`
	Denied      bool `json:"project_denied,omitempty"` // the project is fully suspended or unlisted, so requests get 403

	Limits map[string]int64 `json:"limits,omitempty"` // an issued or adopted key's own limits

	// RegistryUnseen is true if the registry couldn't be read, so the result may miss a revocation or suspension.
	RegistryUnseen bool `json:"registry_unseen,omitempty"`

	// StoreUnseen is true if the key is otherwise valid but the store wasn't read, so the result may miss a revocation.
	StoreUnseen bool `json:"store_unseen,omitempty"`

	// ClaimedSubject is the "sub" claim of a refused token. It's set only if the policy lists the token's issuer, so
	// that users can compare the claim with that issuer's rules. The claim is unverified and may be forged.
	ClaimedSubject string `json:"claimed_subject,omitempty"`
}

// Inspect verifies a credential as a gateway with these settings would. An invalid credential isn't an error: the
// result says why it was refused.
func Inspect(settings configs.Settings, projects projectlookup.Projects, credential string) (Result, error) {
	if projects.Registry.Handles([]byte(credential)) {
		return inspectKey(projects, []byte(credential))
	}

	keys, err := open.KeyURL(settings, slog.Default())
	if err != nil {
		return Result{}, err
	}
	defer keys.Close() //nolint:errcheck // never fails

	issuers := auth.NewIssuers(slog.Default())
	defer issuers.Close() //nolint:errcheck // never fails
	verifier, err := open.Verifier(settings, keys, issuers)
	if err = errors.Join(err, issuers.Set(settings.Policy.Issuers())); err != nil {
		return Result{}, err
	}

	// If an issuer is slow, its signing keys may not have been fetched yet. A gateway would refuse the request in that
	// case. This command instead retries for as long as a fetch might still return the token's signing key.
	for start := time.Now(); ; time.Sleep(50 * time.Millisecond) {
		fetching := isFirstFetch(keys, issuers)
		principal, err := verifier.Verify(credential)
		if err == nil {
			return applyPolicy(projects.Policy, principal), nil
		}

		refusal, _ := errors.AsType[*auth.Refusal](err)
		fetchingAgain := refusal.NewKey && time.Since(start) < maxKeyWait
		mayChange := refusal.Unavailable && (fetching || fetchingAgain)
		if !mayChange {
			return Result{Reason: refusal.Reason, ClaimedSubject: claimedSubject(refusal, credential)}, nil
		}
	}
}

// claimedSubject returns a refused token's subject if the policy lists its issuer, and "" otherwise.
func claimedSubject(refusal *auth.Refusal, token string) string {
	claims := jwt.MapClaims{}
	if _, _, err := jwt.NewParser().ParseUnverified(token, claims); err != nil || refusal.Issuer == "" {
		return ""
	}

	subject, _ := claims["sub"].(string)
	return spelling.Printable(subject)
}

// inspectKey looks up an issued or adopted key. If the registry is unavailable, it returns an error. An "invalid"
// result could mislead the user into thinking that a leaked key no longer works.
func inspectKey(projects projectlookup.Projects, key []byte) (Result, error) {
	id := issuedkey.HashOf(key).ID()
	switch {
	case issuedkey.Is(key) && !issuedkey.IsWellFormed(key):
		return Result{Reason: issuedkey.MalformedReason}, nil
	case projects.RegistryErr != nil:
		return Result{}, fmt.Errorf("this is an issued key with the id %s, but this command %w; "+
			"to list a project's keys, run gateway project show", id, projects.RegistryErr)
	case projects.Registry == nil:
		return Result{}, fmt.Errorf("this is an issued key with the id %s; to look it up, set GATEWAY_REGISTRY to the same value as on your gateway", id)
	}

	// The result includes the project even for an expired key. It includes the key ID even for an unknown key.
	principal, _ := projects.Registry.Principal(key)
	principal.KeyID = cmp.Or(principal.KeyID, id)
	_, _, err := projects.Registry.Verify(key)
	if refusal, isRefused := errors.AsType[*auth.Refusal](err); isRefused {
		return Result{Reason: refusal.Reason, Principal: principal}, nil
	}
	return applyPolicy(projects.Policy, principal), err
}

// AdoptedKeyWarnings returns a warning if credential could be an adopted key but the registry either doesn't contain it
// or wasn't read.
func AdoptedKeyWarnings(projects projectlookup.Projects, credential []byte) []string {
	if issuedkey.FormOf(credential) != issuedkey.Adoptable || projects.Registry.Handles(credential) {
		return nil
	}

	id := strings.Join(PossibleIDs(credential), " or ")
	switch {
	case bytes.ContainsRune(credential, ' '): // probably a whole header line, so id was computed from more than the key
		return []string{"the input contains a space, so a working adopted key may be reported as invalid; " +
			"pass only the key, without a header name or a scheme like Token"}
	case projects.Registry != nil:
		return []string{"this isn't one of the registry's adopted keys; if it were adopted, its id would be " + id}
	case projects.RegistryErr != nil:
		return []string{"the registry couldn't be read, so the result is wrong if this is an adopted key; " +
			"to check, run gateway project show and look for the id " + id}
	}
	return []string{"no registry was checked, so the result is wrong if this is an adopted key (its id would be " + id + "); " +
		"to look it up, set GATEWAY_REGISTRY to the same value as on your gateway"}
}

// PossibleIDs returns the IDs that credential could have as an adopted key, in the order a gateway tries them.
func PossibleIDs(credential []byte) (ids []string) {
	for hash := range issuedkey.CandidateHashes(credential) {
		ids = append(ids, hash.ID())
	}
	return ids
}

// maxKeyWait is how long to wait for a signing key that is missing from the key set. It allows time for two fetches. A
// fetch that was already running may predate the key, so only the next one can prove that the key doesn't exist.
const maxKeyWait = 20 * time.Second

// isFirstFetch reports whether any key set is still waiting for its first fetch to finish.
func isFirstFetch(keys *auth.KeyURL, issuers *auth.Issuers) bool {
	for _, status := range issuers.Status() {
		if status.Fetches == 0 {
			return true
		}
	}
	return keys != nil && keys.Status().Fetches == 0
}

// applyPolicy returns the inspection of a verified credential, with the policy's revocations and suspensions applied.
func applyPolicy(policy *policy.Policy, principal auth.Principal) Result {
	project := policy.Project(principal.Project)
	i := Result{Valid: true, Principal: principal, Suspended: project.Suspended, Denied: project.Denied}

	if project.Revoked(principal.KeyID) {
		i.Valid = false
		i.Reason = "this key was revoked"
	}

	if key := project.Key(principal.KeyID); key != nil {
		i.Limits = key.Limits.ByName()
	}

	i.ManageLocks = i.Valid && !project.Blocked() && principal.CanManageLocks()
	return i
}

// IsRevocable reports whether the credential is valid and has an id, which the store could list as revoked.
func (r *Result) IsRevocable() bool { return r.Valid && r.KeyID != "" }

// UnseenStoreWarning returns the warning for an error from [projectlookup.Projects.AddStoredRevocations].
func UnseenStoreWarning(err error) string {
	warning := err.Error() + ", so the result is wrong if another version of the policy file revoked this key"
	if errors.Is(err, projectlookup.ErrNoStore) {
		return warning + "; to check, set GATEWAY_STORE to the same value as on your gateway"
	}
	return warning + "; to check, send a request with the key"
}
