package server

import (
	"errors"

	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/edge/browser"
	"github.com/project-locks/gateway/internal/edge/hooks"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// refuseForwarded writes the response for an error returned by the proxy.
func refuseForwarded(c *fasthttp.RequestCtx, err error) {
	byHook, isByHook := errors.AsType[*hooks.Error](err)
	switch {
	case !isByHook:
		browser.AllowOrigin(c)
		request.WriteErrorResponse(c, request.ForwardingError(c, err))
		return
	case byHook.IsWritten: // the proxy already set the status and headers
		c.Response.SetBodyRaw(byHook.Body)
	default:
		browser.AllowOrigin(c)
		request.WriteErrorResponse(c, &request.ErrorResponse{Status: byHook.Status, Code: request.CodeOf(byHook), Text: byHook.Text, Cause: byHook.Cause})
	}

	r := request.RecordOf(c)
	r.SetHookError(byHook)
	r.TrafficInfo.IsByFindCredential = hooks.Of(c).CredentialResult().HasStopped
}
