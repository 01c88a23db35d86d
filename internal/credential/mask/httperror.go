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

// HTTPError makes an error of net/http safe to log. It keeps errors that can't quote the URL or the response: network and
// TLS errors, those in safeErrors, and those in known. Any other error becomes "invalid HTTP response". A *url.Error is
// first replaced by its cause.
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
