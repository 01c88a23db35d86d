package configs

import "github.com/project-locks/gateway/auth"

// KeySetURL is the URL of a JSON Web Key Set. Its printed form omits the path and query, which may contain a token.
type KeySetURL struct{ Secret }

// UnmarshalText parses the URL. Its errors never quote it.
func (u *KeySetURL) UnmarshalText(text []byte) error {
	address := string(text)
	parsed, err := auth.ParseKeyURL(address)
	if err != nil {
		return err
	}
	u.Secret = Secret{text: &address, shown: parsed.Scheme + "://" + parsed.Host}
	return nil
}
