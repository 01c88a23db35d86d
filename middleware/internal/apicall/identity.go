package apicall

import (
	"fmt"
	"strconv"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// AppendIdentity appends the header lines that tell the API what the gateway has verified: the caller, its lease and
// the request's id. headerrules.IsIdentityHeader must list every name, so that a client can't send its own.
func AppendIdentity(r *request.Record, b []byte, sendsPlan bool) []byte {
	b = appendCaller(r, b, sendsPlan)
	if !r.FencedUntil.IsZero() {
		b = appendHeader(b, protocol.HeaderFence, r.LockKey+"="+strconv.FormatInt(r.FencingToken, 10))
		b = appendHeader(b, protocol.HeaderFenceExpires, string(r.ExpiresAt))
	}
	return appendHeader(b, protocol.HeaderRequestID, r.RequestID)
}

// appendCaller appends the headers that describe the caller's identity and restrictions.
func appendCaller(r *request.Record, b []byte, sendsPlan bool) []byte {
	caller := &r.Caller
	if caller.Project == uuid.Nil {
		return b
	}

	b = appendHeader(b, protocol.HeaderProjectID, r.ProjectID)
	b = appendHeader(b, protocol.HeaderRole, string(caller.Kind))
	if caller.KeyID != "" {
		b = appendHeader(b, protocol.HeaderKeyID, caller.KeyID)
	}
	if caller.UserID != "" {
		b = appendHeader(b, protocol.HeaderUserID, caller.UserID)
	}
	if caller.Issuer != "" {
		b = appendHeader(b, protocol.HeaderIssuer, caller.Issuer)
	}

	if len(caller.Permissions) > 0 || caller.Kind == auth.ServiceRole {
		b = appendPermissions(b, caller.Permissions)
	}
	if !caller.ExpiresAt.IsZero() {
		b = append(b, protocol.HeaderExpires+": "...)
		b = caller.ExpiresAt.UTC().AppendFormat(b, time.RFC3339)
		b = append(b, "\r\n"...)
	}
	if caller.Policy.Suspended {
		b = appendHeader(b, protocol.HeaderSuspended, "true")
	}
	if sendsPlan && caller.Policy.Plan != "" {
		b = append(b, protocol.HeaderPlan+": "...)
		b = appendEncoded(b, caller.Policy.Plan)
		b = append(b, "\r\n"...)
	}

	return b
}

func appendPermissions(b []byte, permissions []string) []byte {
	b = append(b, protocol.HeaderPermissions+": "...)
	for i, permission := range permissions {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendEncoded(b, permission)
	}
	return append(b, "\r\n"...)
}

// appendEncoded appends name, percent-encoding characters that would break a list or a header. Otherwise the single
// permission "a,*" would be read as two, one of them the wildcard.
func appendEncoded(b []byte, name string) []byte {
	for _, c := range []byte(name) {
		if c <= ' ' || c > '~' || c == ',' || c == '%' {
			b = fmt.Appendf(b, "%%%02X", c)
		} else {
			b = append(b, c)
		}
	}
	return b
}

func appendHeader(b []byte, name, value string) []byte {
	b = append(b, name...)
	b = append(b, ": "...)
	b = append(b, value...)
	return append(b, "\r\n"...)
}
