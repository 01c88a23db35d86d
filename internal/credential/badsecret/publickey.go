package badsecret

import (
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"regexp"
	"strings"
)

// colon follows the name of a JSON field. A shell or an env file may have escaped or removed the quotes.
const colon = `[\\"']*\s*:[\s\\"']*`

var (
	publicPEM   = regexp.MustCompile(`-----BEGIN ((RSA )?PUBLIC KEY|CERTIFICATE)-----`)
	publicJWK   = regexp.MustCompile(`[{,][\s\\"']*kty` + colon + `(RSA|EC|OKP)\b`)
	privatePart = regexp.MustCompile(`PRIVATE KEY-----|[{,][\s\\"']*[dk]` + colon + `[\w+/-]`)

	// keyInfo matches the start of a SubjectPublicKeyInfo (RFC 5280) in hex: two nested sequences, and the object
	// identifier of RSA, ECDSA or EdDSA. The start is enough, because each line of a PEM body is a secret of its own.
	keyInfo = regexp.MustCompile(`^30(..|81..|82....)30..06(092a864886f70d0101|072a8648ce3d0201|032b657[01])`)
)

// IsPublicKey reports whether a text has a public key or a certificate, and no private part. It knows JWK, PEM, the body
// of PEM, and the first two in base64.
func IsPublicKey(text string) bool {
	decoded, _ := base64.RawStdEncoding.DecodeString(strings.TrimRight(text, "=")) // after an error, it has the valid start
	return isPublicText(text) || isPublicText(string(decoded)) || isPublicDER(decoded)
}

// BeginsPublicKey reports whether a line is the BEGIN line of a public key or a certificate in PEM.
func BeginsPublicKey(line string) bool { return line != "" && publicPEM.FindString(line) == line }

func isPublicText(text string) bool {
	hasKey := publicPEM.MatchString(text) || publicJWK.MatchString(text)
	return hasKey && !privatePart.MatchString(text)
}

func isPublicDER(der []byte) bool {
	_, err := x509.ParseCertificate(der)
	return err == nil || keyInfo.MatchString(hex.EncodeToString(der))
}
