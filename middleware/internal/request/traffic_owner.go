package request

import (
	"bytes"

	"github.com/gofiber/fiber/v2/utils"
	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/health/traffic"
)

// maxQueryScan is the maximum number of query bytes searched for a credential.
const maxQueryScan = 1 << 10

// findOwner works out which project sent a request that was refused without a verified credential. It returns uuid.Nil
// if it can't tell.
//
// It searches all headers and the query for a recently accepted API key. The key could be anywhere: after a policy
// change, the customer may still be using a header that the gateway no longer reads.
func (r *Record) findOwner(monitor *traffic.Monitor, header *fasthttp.RequestHeader) uuid.UUID {
	if r.SentCredential != nil {
		if owner := monitor.Owner(r.SentCredential); owner != uuid.Nil {
			return owner
		}
	}

	owner, credential := findRemembered(monitor, header)

	// The traffic monitor also remembers keys that have since been revoked. Don't attribute those to the customer,
	// because the sender may have stolen the key.
	if owner == uuid.Nil || r.admitter.IsRevokedOrExpired(credential) {
		return uuid.Nil
	}
	return owner
}

// findRemembered searches the headers and the query for a credential that the traffic monitor has seen before. It
// returns the credential and its project.
func findRemembered(monitor *traffic.Monitor, header *fasthttp.RequestHeader) (owner uuid.UUID, credential []byte) {
	isRemembered := func(value []byte) bool {
		if len(value) >= issuedkey.MinAdopted && len(value) <= auth.MaxLength {
			owner = monitor.Owner(value)
		}
		return owner != uuid.Nil
	}

	for _, value := range header.All() {
		if isRemembered(value) {
			return owner, value
		}
		if key := withoutScheme(value); isRemembered(key) {
			return owner, key
		}
	}

	_, query, _ := bytes.Cut(header.RequestURI(), []byte("?"))
	parameters := fasthttp.AcquireArgs()
	defer fasthttp.ReleaseArgs(parameters)
	parameters.ParseBytes(query[:min(len(query), maxQueryScan)])

	for _, value := range parameters.All() {
		if isRemembered(value) {
			return owner, bytes.Clone(value)
		}
	}
	return uuid.Nil, nil
}

// withoutScheme returns the key that follows a scheme such as Bearer or Basic in a header value, if any.
func withoutScheme(value []byte) []byte {
	scheme, rest, _ := bytes.Cut(value, []byte(" "))
	key, _ := AfterScheme(utils.UnsafeString(scheme), bytes.TrimLeft(rest, " ")) // a malformed value has no key
	return key
}
