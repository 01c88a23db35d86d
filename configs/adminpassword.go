package configs

import (
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/project-locks/gateway/internal/credential/password"
	"github.com/project-locks/gateway/internal/setup/input"
)

const passwordCommand = "openssl rand -base64 24" //nolint:gosec // generates a password

// checkAdminPassword checks the admin password or its file. It must be called after the signing keys are loaded.
func (v *validator) checkAdminPassword(s *Settings) {
	if !s.AdminPassword.IsSet() {
		v.checkAdminPasswordFile(s)
		return
	}

	const name = "GATEWAY_ADMIN_PASSWORD"
	switch text := string(s.AdminPassword.Bytes()); {
	case s.AdminPasswordFile != "":
		v.add(name, "set together with GATEWAY_ADMIN_PASSWORD_FILE; keep the one with the current password, and unset the other")
	case input.IsUnexpanded(text):
		v.add(name, "is a variable or command that was not expanded, so anyone could guess it; use the output of: %s", passwordCommand)
	case filepath.IsAbs(text) && exists(text):
		v.add(name, "is a file path, so anyone could guess it; to read the password from that file, set GATEWAY_ADMIN_PASSWORD_FILE instead")
	case strings.ContainsFunc(text, unicode.IsControl):
		v.add(name, "has a line break or another control character; to accept several passwords, use GATEWAY_ADMIN_PASSWORD_FILE")
	default:
		v.checkPasswordReuse(s, name, []string{text})
	}
}

func (v *validator) checkAdminPasswordFile(s *Settings) {
	const name = "GATEWAY_ADMIN_PASSWORD_FILE"
	passwords := parseFile(v, name, s.AdminPasswordFile, func(file []byte) ([]string, error) {
		passwords, err := password.Parse(file)
		if err == nil {
			v.warnings = append(v.warnings, password.Warnings(file)...)
		}
		return passwords, err
	})
	v.checkPasswordReuse(s, name, passwords)
}

// checkPasswordReuse warns if an admin password from the named setting is also one of the gateway's secrets.
func (v *validator) checkPasswordReuse(s *Settings, name string, passwords []string) {
	const advice = "generate a separate password with: " + passwordCommand
	isPassword := func(secret Secret) bool { return slices.Contains(passwords, string(secret.Bytes())) }

	if slices.ContainsFunc(s.Secrets, isPassword) {
		v.warn(name, "an admin password is also a signing secret, so anyone who knows it or sees a login could create keys; %s", advice)
	}
	if isPassword(s.UpstreamSecret) {
		v.warn(name, "an admin password is the same as GATEWAY_UPSTREAM_SECRET, so anyone who knows it could bypass the gateway; %s", advice)
	}
}
