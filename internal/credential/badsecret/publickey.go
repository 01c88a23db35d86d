package badsecret

import (
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"regexp"
	"strings"
)

// colon matches the separator after a JSON field name. A shell or an env file may have escaped or stripped the quotes.
const colon = `[\\"']*\s*:[\s\\"']*`

var (
	publicPEM   = regexp.MustCompile(`-----BEGIN ((RSA )?PUBLIC KEY|CERTIFICATE)-----`)
	publicJWK   = regexp.MustCompile(`[{,][\s\\"']*kty` + colon + `(RSA|EC|OKP)\b`)
	publicSSH   = regexp.MustCompile(`^(ssh-(rsa|ed25519)|ecdsa-sha2-nistp\d+) AAAA`)
	privatePart = regexp.MustCompile(`PRIVATE KEY-----|[{,][\s\\"']*[dk]` + colon + `[\w+/-]`)

	// keyInfo matches the start of a hex-encoded SubjectPublicKeyInfo (RFC 5280): two nested sequences followed by the
	// OID for RSA, ECDSA or EdDSA. The rest of the key may be missing from the input, because each line of a PEM body
	// is treated as a separate secret.
	keyInfo = regexp.MustCompile(`^30(..|81..|82....)30..06(092a864886f70d0101|072a8648ce3d0201|032b657[01])`)

	// rsaKey matches the start of a hex-encoded RSAPublicKey (RFC 8017): a sequence that begins with the modulus.
	rsaKey = regexp.MustCompile(`^30820...02820...00`)
)

// IsPublicKey reports whether text contains a public key or certificate and no private key material. It recognizes JWK,
// PEM and OpenSSH keys, any of which may be base64-encoded, as well as a bare PEM body.
func IsPublicKey(text string) bool {
	decoded, _ := base64.RawStdEncoding.DecodeString(strings.TrimRight(text, "=")) // on error, decoded holds the valid prefix
	return isPublicText(text) || isPublicText(string(decoded)) || isPublicDER(decoded)
}

// BeginsPublicKey reports whether line is the BEGIN line of a PEM public key or certificate.
func BeginsPublicKey(line string) bool { return line != "" && publicPEM.FindString(line) == line }

func isPublicText(text string) bool {
	hasKey := publicPEM.MatchString(text) || publicJWK.MatchString(text) || publicSSH.MatchString(text)
	return hasKey && !privatePart.MatchString(text)
}

func isPublicDER(der []byte) bool {
	_, err := x509.ParseCertificate(der)
	encoded := hex.EncodeToString(der)
	return err == nil || keyInfo.MatchString(encoded) || rsaKey.MatchString(encoded)
}
