package request

import (
	"bytes"
	"encoding/base64"
	"strings"

	"github.com/project-locks/gateway/internal/credential/issuedkey"
)

// CutBearer extracts the credential from the Authorization header values. The result is empty unless there is exactly
// one value and it uses the Bearer scheme.
func CutBearer(values [][]byte) []byte {
	if len(values) != 1 {
		return nil
	}

	scheme, credential, _ := bytes.Cut(values[0], []byte(" "))
	if !bytes.EqualFold(scheme, []byte("Bearer")) {
		return nil
	}
	return bytes.TrimLeft(credential, " ") // HTTP allows several spaces after a scheme
}

// AfterScheme extracts the key from value, the text that follows an authentication scheme. With Basic authentication,
// the key is normally the user name. The password is used instead if it is long enough to be a key and the user name
// isn't.
func AfterScheme(scheme string, value []byte) ([]byte, error) {
	if !strings.EqualFold(scheme, "Basic") {
		return value, nil
	}

	login, err := base64.RawStdEncoding.AppendDecode(nil, bytes.TrimRight(value, "="))
	user, password, _ := bytes.Cut(login, []byte(":"))
	isPlatformToken := bytes.HasPrefix(user, []byte("pk-")) || bytes.HasPrefix(user, []byte("pt-")) // these can be short
	userMayBeKey := len(user) >= issuedkey.MinAdopted || isPlatformToken

	switch {
	case err != nil:
		return nil, Unauthorized("The Basic credentials in the Authorization header aren't valid base64. Base64-encode your key followed by a colon.")
	case !userMayBeKey && len(password) >= issuedkey.MinAdopted:
		return password, nil
	case len(user) == 0:
		return nil, Unauthorized("The Basic credentials in the Authorization header don't contain a key. Send your key as the username or password.")
	}
	return user, nil
}
