package mask

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
)

var (
	errInvalidResponse = errors.New("invalid HTTP response")

	safeErrors = []error{io.EOF, io.ErrUnexpectedEOF, context.Canceled, http.ErrSchemeMismatch}
)

// HTTPError makes a net/http error safe to log. It first removes the *url.Error wrapper, if any. Errors that can't
// contain the URL or the response are then returned unchanged: network errors, TLS errors, and those listed in
// safeErrors or in the known argument. Any other error becomes "invalid HTTP response".
func HTTPError(err error, known ...error) error {
	if quotesURL, ok := errors.AsType[*url.Error](err); ok {
		err = quotesURL.Err
	}

	_, network := errors.AsType[net.Error](err)
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	_, noTLS := errors.AsType[tls.RecordHeaderError](err)
	is := func(target error) bool { return errors.Is(err, target) }
	if network || untrusted || noTLS || slices.ContainsFunc(known, is) || slices.ContainsFunc(safeErrors, is) {
		return err
	}
	return errInvalidResponse
}
