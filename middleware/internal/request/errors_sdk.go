package request

import (
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/audit/requestid"
	"github.com/project-locks/gateway/internal/telemetry"
)

// This file makes the gateway's errors for forwarded requests compatible with the SDKs that API customers use.

// sdkHeaders are the request id headers read by the OpenAI and Anthropic SDKs, respectively.
var sdkHeaders = [...]string{requestid.Header, "Request-Id"}

// setSDKHeaders copies the request id into each of sdkHeaders, unless a hook already set that header.
func (r *Record) setSDKHeaders(h *fasthttp.ResponseHeader) {
	for _, name := range sdkHeaders {
		if len(h.Peek(name)) == 0 {
			h.Set(name, r.RequestID)
		}
	}
}

// KeepHostIDs keeps a guard's error response from overwriting the host app's request ids. It drops each of sdkHeaders
// that the host has already set. It scans the host's headers instead of using Peek, because their names might not be
// normalized.
func KeepHostIDs(ours, hosts *fasthttp.ResponseHeader) {
	for set := range hosts.All() {
		for _, name := range sdkHeaders {
			if IsHeader(set, name) {
				ours.Del(name)
			}
		}
	}
}

// nestedError is the value of the "error" field when error_format is nested.
type nestedError struct {
	Message string `json:"message"`
	Type    string `json:"type"`
	Code    string `json:"code"`
}

// errorField returns the "error" field of a response body: either the error's text or a nestedError.
func (r *Record) errorField(p *ErrorResponse) any {
	if r.Operation == telemetry.Forward && r.admitter != nil && r.admitter.CurrentPolicy().NestsErrors() {
		return nestedError{Message: p.Text, Type: p.Code, Code: p.Code}
	}
	return p.Text
}
