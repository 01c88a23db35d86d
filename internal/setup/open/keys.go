// Package open opens the resources specified in the settings. It's shared by the gateway and its diagnostic commands.
package open

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/configs"
)

// KeyURL starts fetching the key set in GATEWAY_JWKS_URL. It returns nil if that isn't set.
func KeyURL(settings configs.Settings, log *slog.Logger) (*auth.KeyURL, error) {
	if !settings.JWKSURL.IsSet() {
		return nil, nil
	}
	keys, err := auth.OpenKeyURL(string(settings.JWKSURL.Bytes()), log)
	if err != nil {
		return nil, fmt.Errorf("GATEWAY_JWKS_URL: %w", err)
	}
	return keys, nil
}

// Verifier returns a verifier that uses all configured keys.
func Verifier(settings configs.Settings, keys *auth.KeyURL, issuers *auth.Issuers) (*auth.Verifier, error) {
	verifier, err := auth.NewVerifier(auth.Config{
		Secrets:  settings.SecretBytes(),
		JWKS:     settings.JWKS.Bytes(),
		KeyURL:   keys,
		Issuers:  issuers,
		Issuer:   settings.JWTIssuer,
		Audience: settings.JWTAudience,
	})
	if err != nil && settings.JWKSFile != "" { // configs.Load validates only the file's structure, not its keys
		return nil, fmt.Errorf("GATEWAY_JWKS_FILE: %s: %w", settings.JWKSFile, err)
	}
	return verifier, err
}

// CheckKeys validates the configured keys and fetches each key set once.
func CheckKeys(ctx context.Context, settings configs.Settings) error {
	var fetchErr error
	var fetch sync.WaitGroup
	if settings.JWKSURL.IsSet() {
		fetch.Go(func() {
			if err := auth.CheckKeyURL(ctx, string(settings.JWKSURL.Bytes())); err != nil {
				fetchErr = fmt.Errorf("GATEWAY_JWKS_URL: %s: %w", settings.JWKSURL, err)
			}
		})
	}

	issuersErr := checkIssuers(ctx, settings.Policy.Issuers())
	fetch.Wait()
	return errors.Join(checkOwnKeys(settings), fetchErr, issuersErr)
}

// CheckKeyFiles is like [CheckKeys], but fetches nothing. These are the keys that a gateway needs in order to start.
func CheckKeyFiles(ctx context.Context, settings configs.Settings) error {
	withFiles := slices.DeleteFunc(slices.Clone(settings.Policy.Issuers()), func(i auth.Issuer) bool { return i.JWKSFile == "" })
	return errors.Join(checkOwnKeys(settings), checkIssuers(ctx, withFiles))
}

func checkIssuers(ctx context.Context, issuers []auth.Issuer) error {
	errs := make([]error, len(issuers))
	var fetches sync.WaitGroup
	for i, issuer := range issuers {
		fetches.Go(func() {
			if err := issuer.CheckKeys(ctx); err != nil {
				errs[i] = fmt.Errorf("GATEWAY_POLICY_FILE: issuer %s: %w", issuer.Name, err)
			}
		})
	}

	fetches.Wait()
	return errors.Join(errs...)
}

// checkOwnKeys validates the signing keys that come from the settings rather than from the policy's issuers. It builds
// the verifier with an empty auth.KeyURL or auth.Issuers, to mimic a gateway that has just started and fetched no keys
// yet.
func checkOwnKeys(settings configs.Settings) error {
	var keysAtURL *auth.KeyURL
	if settings.JWKSURL.IsSet() {
		keysAtURL = new(auth.KeyURL)
	}
	_, err := Verifier(settings, keysAtURL, new(auth.Issuers))
	return err
}
