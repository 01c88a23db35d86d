package auth

import (
	"bytes"
	"crypto/rsa"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/go-jose/go-jose/v4"
)

const (
	minRSABits = 2048
	maxRSABits = 8192 // bounds the CPU cost per token: a signature check at this size takes a few milliseconds
)

// Values of a key's kty field.
const (
	ktyOct = "oct"
	ktyRSA = "RSA"
	ktyEC  = "EC"
	ktyOKP = "OKP"
)

// jsonWebKey holds the fields of a JSON Web Key (RFC 7517) that the gateway reads. Certificates are ignored.
type jsonWebKey struct {
	ID         string   `json:"kid,omitempty"`
	Type       string   `json:"kty,omitempty"`
	Curve      string   `json:"crv,omitempty"`
	Algorithm  string   `json:"alg,omitempty"`
	Use        string   `json:"use,omitempty"`
	Operations []string `json:"key_ops,omitempty"`

	K string `json:"k,omitempty"` // oct
	N string `json:"n,omitempty"` // RSA
	E string `json:"e,omitempty"` // RSA
	X string `json:"x,omitempty"` // EC and OKP
	Y string `json:"y,omitempty"` // EC

	// The private parts are read only to refuse the key.
	D           string            `json:"d,omitempty"`
	P           string            `json:"p,omitempty"`
	Q           string            `json:"q,omitempty"`
	DP          string            `json:"dp,omitempty"`
	DQ          string            `json:"dq,omitempty"`
	QI          string            `json:"qi,omitempty"`
	OtherPrimes []json.RawMessage `json:"oth,omitempty"`
}

// jwkOf converts a key to a JSON Web Key.
func jwkOf(key any) (jwk jsonWebKey, err error) {
	data, err := jose.JSONWebKey{Key: key}.MarshalJSON()
	if err != nil {
		return jwk, withoutLibraryName(err)
	}
	err = json.Unmarshal(data, &jwk)
	return jwk, err
}

func (k jsonWebKey) isPrivate() bool {
	return k.D+k.P+k.Q+k.DP+k.DQ+k.QI != "" || len(k.OtherPrimes) > 0
}

func (k jsonWebKey) verifiesSignatures() bool {
	return (k.Use == "" || k.Use == "sig") && (len(k.Operations) == 0 || slices.Contains(k.Operations, "verify"))
}

// verificationKey returns the secret or the public key. It reads only the fields of the key's own type, and its errors
// never quote them.
func (k jsonWebKey) verificationKey() (any, error) {
	switch k.Type {
	case ktyOct:
		return decodeField("k", k.K)
	case ktyRSA:
		return k.rsaKey()
	}
	return k.curveKey()
}

// rsaKey doesn't use go-jose, which refuses keys over 4,096 bits. That limit is a global variable, so raising it would
// also raise it for an app's own use of the library.
func (k jsonWebKey) rsaKey() (*rsa.PublicKey, error) {
	modulus, err := decodeField("n", k.N)
	if err != nil {
		return nil, err
	}
	exponent, err := decodeField("e", k.E)
	if err != nil {
		return nil, err
	}

	n, e := new(big.Int).SetBytes(modulus), new(big.Int).SetBytes(exponent)
	switch bits := n.BitLen(); {
	case bits < minRSABits:
		return nil, fmt.Errorf("the key is too short (%d bits); %s needs at least %d", bits, rs256, minRSABits)
	case bits > maxRSABits:
		return nil, fmt.Errorf("the key is too long (%d bits) and would be slow to verify; use at most %d", bits, maxRSABits)
	case n.Bit(0) == 0 || e.Bit(0) == 0 || e.BitLen() < 2 || e.BitLen() > 31:
		return nil, errors.New("not a valid RSA key: the modulus and exponent must be odd, and the exponent must be between 3 and 2^31")
	}
	return &rsa.PublicKey{N: n, E: int(e.Int64())}, nil
}

// coordinateBytes maps each EC curve to the length of its coordinates.
var coordinateBytes = map[string]int{"P-256": 32, "P-384": 48, "P-521": 66}

// curveKey returns an EC or OKP key. go-jose checks the point, but accepts only the RFC's exact encoding, while some
// issuers pad their base64, or add or drop a coordinate's leading zeros.
func (k jsonWebKey) curveKey() (any, error) {
	x, err := decodeField("x", k.X)
	if err != nil {
		return nil, err
	}

	encode := base64.RawURLEncoding.EncodeToString
	exact := jsonWebKey{Type: k.Type, Curve: k.Curve, X: encode(x)}
	if k.Type == ktyEC {
		y, err := decodeField("y", k.Y)
		if err != nil {
			return nil, err
		}
		exact.X = encode(padNumber(x, coordinateBytes[k.Curve]))
		exact.Y = encode(padNumber(y, coordinateBytes[k.Curve]))
	}

	data, _ := json.Marshal(exact) // can't fail: it has only strings
	var parsed jose.JSONWebKey
	if err := parsed.UnmarshalJSON(data); err != nil {
		return nil, withoutLibraryName(err)
	}
	return parsed.Key, nil
}

// decodeField decodes a required base64url field, with or without padding.
func decodeField(name, value string) ([]byte, error) {
	data, err := base64.RawURLEncoding.DecodeString(strings.TrimRight(value, "="))
	if err != nil || len(data) == 0 {
		return nil, fmt.Errorf("the '%s' field is missing or isn't in base64url", name)
	}
	return data, nil
}

// padNumber returns a big-endian number in size bytes, or in more if it doesn't fit.
func padNumber(number []byte, size int) []byte {
	number = bytes.TrimLeft(number, "\x00")
	return append(make([]byte, max(0, size-len(number))), number...)
}

func withoutLibraryName(err error) error {
	return errors.New(strings.TrimPrefix(err.Error(), "go-jose/go-jose: "))
}
