// Package clientenv reads LOCKS_URL, LOCKS_KEY and LOCKS_KEY_FILE for the commands that call a gateway's lock or
// registry endpoints.
package clientenv

import (
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"regexp"
	"strings"

	"github.com/project-locks/gateway/clients/go/urllist"
	"github.com/project-locks/gateway/cmd/gateway/internal/cli"
	"github.com/project-locks/gateway/internal/setup/input"
)

// ErrUnset means that the URL or the key is missing.
var ErrUnset = errors.New("LOCKS_URL or LOCKS_KEY is not set. " +
	"Set LOCKS_URL to the gateway's address and LOCKS_KEY to a key from gateway key create. " +
	"To read the key from a file, set LOCKS_KEY_FILE instead. If you use gateway dev, just run: source gateway-data/env")

// httpScheme matches the start of a valid LOCKS_URL.
var httpScheme = regexp.MustCompile(`(?i)^https?://`)

// Read returns the gateway's URL, which may be a list, and either a key or the path of a key file.
func Read(env cli.Env) (url, key, keyFile string, err error) {
	for _, name := range []string{"LOCKS_URL", cli.KeyVariable, "LOCKS_KEY_FILE"} {
		if err := input.CheckLiteral(input.Clean(env.Environ[name])); err != nil {
			return "", "", "", fmt.Errorf("%s: %w", name, err)
		}
	}

	log.SetOutput(io.Discard) // keeps net/http's own log lines out of the command's output
	url = input.Clean(env.Environ["LOCKS_URL"])
	key = input.Clean(env.Environ[cli.KeyVariable])
	keyFile = input.Clean(env.Environ["LOCKS_KEY_FILE"])

	if err := checkURL(url); url != "" && err != nil {
		return "", "", "", fmt.Errorf("LOCKS_URL: %w", err)
	}

	switch {
	case url != "" && key != "":
		return url, key, "", nil
	case url != "" && keyFile != "":
		if _, err := os.Stat(keyFile); err != nil {
			return "", "", "", fmt.Errorf("LOCKS_KEY_FILE: %w", errors.Unwrap(err)) // omit the path, in case it's actually the API key
		}
		return url, "", keyFile, nil
	case url != "" && env.Environ["LOCK_FENCING_TOKEN"] != "":
		return "", "", "", errors.New("LOCKS_KEY is not set: gateway run doesn't pass it on to its command, so the command must set it")
	}
	return "", "", "", ErrUnset
}

// checkURL validates a URL or a list of them. It doesn't echo the value, in case it's an API key set by mistake.
func checkURL(text string) error {
	if !strings.Contains(text, ",") && !httpScheme.MatchString(text) {
		return errors.New("must start with http:// or https://, as in http://localhost:8080")
	}
	_, err := urllist.Parse(text)
	return err
}

// Failover returns the message for a switch to another gateway in LOCKS_URL.
func Failover(host string, reason error) string {
	return fmt.Sprintf("changed to the gateway %s: %v", host, reason)
}
