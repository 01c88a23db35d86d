package middleware

import (
	"fmt"
	"strconv"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/auth"
)

// These headers tell the API about a verified credential.
const (
	HeaderProjectID = "X-Volcano-Project-Id"
	HeaderRole      = "X-Volcano-Role"
	HeaderKeyID     = "X-Volcano-Key-Id"
	HeaderUserID    = "X-Volcano-User-Id"

	HeaderIssuer      = "X-Volcano-Issuer"             // the token's issuer, from the policy; user ids are unique only per issuer
	HeaderPermissions = "X-Volcano-Permissions"        // a comma-separated list; * stands for all permissions
	HeaderExpires     = "X-Volcano-Credential-Expires" // a time in RFC 3339 format
	HeaderSuspended   = "X-Volcano-Project-Suspended"  // "true" for a suspended project, otherwise absent
	HeaderPlan        = "X-Volcano-Plan"               // the project's plan, if it has one and the policy has send_plan: true

	HeaderFenceExpires = "X-Volcano-Fence-Expires" // expiry time of the lease in HeaderFence
)

// AppendIdentity appends the header lines that tell the API what the gateway has verified: the caller, its lease and
// the request's id. headerrules.IsIdentityHeader must list every name, so that a client can't send its own.
func (r *Record) AppendIdentity(b []byte, sendsPlan bool) []byte {
	b = r.appendCaller(b, sendsPlan)
	if !r.FencedUntil.IsZero() {
		b = appendHeader(b, HeaderFence, r.LockKey+"="+strconv.FormatInt(r.FencingToken, 10))
		b = appendHeader(b, HeaderFenceExpires, string(r.ExpiresAt))
	}
	return appendHeader(b, HeaderRequestID, r.RequestID)
}

// appendCaller appends the headers that describe the caller's identity and restrictions.
func (r *Record) appendCaller(b []byte, sendsPlan bool) []byte {
	caller := &r.Caller
	if caller.Project == uuid.Nil {
		return b
	}

	b = appendHeader(b, HeaderProjectID, r.ProjectID)
	b = appendHeader(b, HeaderRole, string(caller.Kind))
	if caller.KeyID != "" {
		b = appendHeader(b, HeaderKeyID, caller.KeyID)
	}
	if caller.UserID != "" {
		b = appendHeader(b, HeaderUserID, caller.UserID)
	}
	if caller.Issuer != "" {
		b = appendHeader(b, HeaderIssuer, caller.Issuer)
	}

	if len(caller.Permissions) > 0 || caller.Kind == auth.ServiceRole {
		b = appendPermissions(b, caller.Permissions)
	}
	if !caller.ExpiresAt.IsZero() {
		b = append(b, HeaderExpires+": "...)
		b = caller.ExpiresAt.UTC().AppendFormat(b, time.RFC3339)
		b = append(b, "\r\n"...)
	}
	if caller.Policy.Suspended {
		b = appendHeader(b, HeaderSuspended, "true")
	}
	if sendsPlan && caller.Policy.Plan != "" {
		b = append(b, HeaderPlan+": "...)
		b = appendEncoded(b, caller.Policy.Plan)
		b = append(b, "\r\n"...)
	}

	return b
}

func appendPermissions(b []byte, permissions []string) []byte {
	b = append(b, HeaderPermissions+": "...)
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
