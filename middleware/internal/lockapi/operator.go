package lockapi

import (
	"encoding/json"
	"net"
	"net/url"
	"strconv"

	"github.com/gofiber/fiber/v2"
	"github.com/google/uuid"
	"github.com/valyala/fasthttp"

	"github.com/project-locks/gateway/internal/protocol"
	"github.com/project-locks/gateway/middleware/internal/admission"
	"github.com/project-locks/gateway/middleware/internal/request"
)

// Freeing is an operator's request to force-release one lease.
type Freeing struct {
	Project      uuid.UUID
	Key          string // lock key
	FencingToken int64  // fencing token of the lease to free
	Credential   string // service-role key for the project
	Client       net.Addr
}

// Free force-releases a lease by calling the public API in-process. The request is checked and audited like a client's,
// except that an exhausted quota doesn't block it. Any error is an *ErrorResponse.
func Free(app *fiber.App, f Freeing) (requestID string, err error) {
	conn, other := net.Pipe() // the handler needs a connection to set deadlines on, but sends nothing over it
	defer conn.Close()        //nolint:errcheck // a pipe
	defer other.Close()       //nolint:errcheck // a pipe

	var c fasthttp.RequestCtx
	c.Init2(operatorConn{conn, f.Client}, nil, false)
	c.Request.Header.SetMethod(fiber.MethodDelete)
	c.Request.Header.SetHost("console")
	c.Request.SetRequestURI("/locks/" + url.PathEscape(f.Key))
	c.Request.Header.Set(fiber.HeaderAuthorization, "Bearer "+f.Credential)
	c.Request.Header.Set(fiber.HeaderIfMatch, `"`+strconv.FormatInt(f.FencingToken, 10)+`"`)
	c.SetUserValue(admission.OperatorKey{}, f.Project)

	app.Handler() // builds the routing tree; an embedded gateway never calls Listen, which normally does that
	app.Server().Handler(&c)
	defer c.ResetUserValues() // calls Record.Close, as fasthttp does after a real request

	requestID = string(c.Response.Header.Peek(protocol.HeaderRequestID))
	if c.Response.StatusCode() == fiber.StatusNoContent {
		return requestID, nil
	}

	refusal := &request.ErrorResponse{Status: c.Response.StatusCode()}
	_ = json.Unmarshal(c.Response.Body(), refusal) // can't fail: the gateway wrote this JSON
	return requestID, refusal
}

// operatorConn is a connection whose remote address is the operator's.
type operatorConn struct {
	net.Conn
	client net.Addr
}

func (c operatorConn) RemoteAddr() net.Addr { return c.client }

// checkOperator reports whether an operator sent the request. It returns an error if the operator's API key belongs to
// a different project than the lock. The request could otherwise free that other project's lock of the same name.
func checkOperator(c *fiber.Ctx, caller request.Caller) (bool, error) {
	project, ok := c.Context().UserValue(admission.OperatorKey{}).(uuid.UUID)
	if ok && project != caller.Project {
		return true, request.Forbidden("This key belongs to another project.")
	}
	return ok, nil
}
