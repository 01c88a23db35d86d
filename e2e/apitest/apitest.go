// Package apitest checks requests and responses against the OpenAPI document.
package apitest

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/getkin/kin-openapi/routers"
	"github.com/getkin/kin-openapi/routers/legacy"

	"github.com/project-locks/gateway/internal/admin/api"
)

// Document is the parsed and validated OpenAPI document.
type Document struct {
	Spec       *openapi3.T
	router     routers.Router
	operations map[string]*openapi3.Operation // keyed by operationId
}

// Open parses the document.
func Open(t testing.TB) *Document {
	t.Helper()
	spec, err := openapi3.NewLoader().LoadFromData(api.Document)
	if err != nil {
		t.Fatal(err)
	}
	if err := spec.Validate(context.Background()); err != nil {
		t.Fatal(err)
	}

	spec.Servers = nil // otherwise the router only matches the listed server URLs
	d := &Document{Spec: spec, operations: map[string]*openapi3.Operation{}}
	for _, path := range spec.Paths.Map() {
		for _, operation := range path.Operations() {
			d.operations[operation.OperationID] = operation
		}
	}

	if d.router, err = legacy.NewRouter(spec); err != nil {
		t.Fatal(err)
	}
	d.operations[Forwarded] = forwarded(t, spec)
	return d
}

// Forwarded is the operation ID for all non-lock requests.
const Forwarded = "forwarded"

// forwarded builds an operation from the responses in the x-forwarded extension.
func forwarded(t testing.TB, spec *openapi3.T) *openapi3.Operation {
	t.Helper()
	extension, _ := spec.Extensions["x-forwarded"].(map[string]any)
	statuses, ok := extension["responses"].(map[string]any)
	if !ok {
		t.Fatalf("x-forwarded is missing or malformed: %v", spec.Extensions)
	}

	responses := openapi3.NewResponsesWithCapacity(len(statuses))
	for status, name := range statuses {
		response := spec.Components.Responses[fmt.Sprint(name)]
		if response == nil {
			t.Fatalf("x-forwarded: unknown response %v", name)
		}
		responses.Set(status, response)
	}
	return &openapi3.Operation{OperationID: Forwarded, Responses: responses}
}

// Responses returns the documented responses of an operation.
func (d *Document) Responses(operation string) *openapi3.Responses {
	return d.operations[operation].Responses
}

// Operations returns the documented statuses of each operation.
func (d *Document) Operations() map[string][]string {
	all := map[string][]string{}
	for id, operation := range d.operations {
		all[id] = slices.Sorted(slices.Values(operation.Responses.Keys()))
	}
	return all
}

// Response is a gateway response to be checked.
type Response struct {
	Operation string // the request's operation ID
	Status    int
	Header    http.Header
	Body      string
}

// Check returns an error if r doesn't conform to the document. Undocumented headers are allowed.
func (d *Document) Check(r Response) error {
	documented := d.Responses(r.Operation).Status(r.Status)
	if documented == nil {
		return fmt.Errorf("%s: status %d is not documented", r.Operation, r.Status)
	}

	var errs []error
	for name := range documented.Value.Headers {
		if values := r.Header.Values(name); len(values) > 1 {
			errs = append(errs, fmt.Errorf("header %s occurs %d times", name, len(values)))
		}
	}
	if r.Body != "" && len(documented.Value.Content) == 0 {
		errs = append(errs, errors.New("a body is not documented"))
	}

	if err := errors.Join(append(errs, d.validate(r))...); err != nil {
		return fmt.Errorf("%s, %d: %w", r.Operation, r.Status, err)
	}
	return nil
}

// validate checks that the required headers are present and that the headers and body match their schemas.
func (d *Document) validate(r Response) error {
	input := &openapi3filter.ResponseValidationInput{
		RequestValidationInput: &openapi3filter.RequestValidationInput{
			Request: &http.Request{Method: http.MethodGet}, // any method but HEAD, which would skip the body check
			Route:   &routers.Route{Spec: d.Spec, Operation: d.operations[r.Operation]},
		},
		Status: r.Status, Header: r.Header,
		Body:    io.NopCloser(strings.NewReader(r.Body)),
		Options: &openapi3filter.Options{IncludeResponseStatus: true},
	}
	return openapi3filter.ValidateResponse(context.Background(), input)
}

// CheckRequest returns an error if the document doesn't allow the request. It reads the body.
func (d *Document) CheckRequest(r *http.Request) error {
	route, params, err := d.router.FindRoute(r)
	if err != nil {
		return err
	}
	return openapi3filter.ValidateRequest(context.Background(), &openapi3filter.RequestValidationInput{
		Request: r, PathParams: params, Route: route,
		Options: &openapi3filter.Options{AuthenticationFunc: bearer},
	})
}

// bearer accepts any credential in the documented header.
func bearer(_ context.Context, input *openapi3filter.AuthenticationInput) error {
	scheme := input.SecurityScheme
	credential, found := strings.CutPrefix(input.RequestValidationInput.Request.Header.Get("Authorization"), "Bearer ")
	if scheme.Type != "http" || scheme.Scheme != "bearer" || !found || credential == "" {
		return errors.New("no bearer credential")
	}
	return nil
}
