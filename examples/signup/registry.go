package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/clients/go/dialer"
)

// client uses dialer.Proxy to bypass HTTP_PROXY when LOCKS_URL is a wildcard address such as http://0.0.0.0:8080. Go's
// default client would send those requests, and the manager's key, to the proxy.
var client = &http.Client{Transport: &http.Transport{Proxy: dialer.Proxy, IdleConnTimeout: 90 * time.Second}}

// registry is a client for the API described in docs/reference/registry-api.md.
type registry struct {
	url string // address of the gateway
	key string // a manager's key
}

// Registry errors that the shop handles.
var (
	errInvalid  = errors.New("invalid request")
	errNotFound = errors.New("not found")
	errConflict = errors.New("conflict")
)

var refusals = map[string]error{
	"invalid_request": errInvalid, "payload_too_large": errInvalid, "not_found": errNotFound, "conflict": errConflict,
}

type project struct {
	Name   string `json:"name"`
	Plan   string `json:"plan"`
	Limits struct {
		PerMonth *int64 `json:"credits_per_month"` // nil if there is no limit
	} `json:"limits"`
	Usage *struct {
		Credits     int64     `json:"credits_this_month"`
		MonthEndsAt time.Time `json:"month_ends_at"`
	} `json:"usage"` // nil while usage is unavailable
}

type key struct {
	ID       string `json:"key_id"`
	LastFour string `json:"last_four"`
	Revoked  bool   `json:"revoked"`
}

func (r registry) create(ctx context.Context, id uuid.UUID, name, plan string) error {
	return r.call(ctx, http.MethodPut, id, "", map[string]string{"name": name, "plan": plan}, nil)
}

func (r registry) project(ctx context.Context, id uuid.UUID) (found project, err error) {
	err = r.call(ctx, http.MethodGet, id, "", nil, &found)
	return found, err
}

// knows reports whether the project was ever registered, even if it has been removed since.
func (r registry) knows(ctx context.Context, id uuid.UUID) (bool, error) {
	var page struct {
		Changes []json.RawMessage `json:"changes"`
	}
	err := r.callAt(ctx, http.MethodGet, id, "/registry/changes?limit=1&project="+id.String(), nil, &page)
	return len(page.Changes) > 0, err
}

func (r registry) setPlan(ctx context.Context, id uuid.UUID, plan string) error {
	return r.call(ctx, http.MethodPatch, id, "", map[string]string{"plan": plan}, nil)
}

// issue creates and returns a new key. The key can't be retrieved again later.
func (r registry) issue(ctx context.Context, id uuid.UUID, permissions ...string) (string, error) {
	var issued struct {
		Key string `json:"key"`
	}
	err := r.call(ctx, http.MethodPost, id, "/keys", map[string]any{"label": "from the shop", "permissions": permissions}, &issued)
	return issued.Key, err
}

// keys returns the keys that haven't been revoked. It reads only one page, since the shop's projects have few keys.
func (r registry) keys(ctx context.Context, id uuid.UUID) ([]key, error) {
	var page struct {
		Keys []key `json:"keys"`
	}
	err := r.call(ctx, http.MethodGet, id, "/keys?limit=1000", nil, &page)
	return slices.DeleteFunc(page.Keys, func(k key) bool { return k.Revoked }), err
}

func (r registry) revoke(ctx context.Context, id uuid.UUID, keyID string) error {
	return r.call(ctx, http.MethodDelete, id, "/keys/"+url.PathEscape(keyID), nil, nil)
}

// call is like callAt, but path is relative to the project's URL.
func (r registry) call(ctx context.Context, method string, id uuid.UUID, path string, body, result any) error {
	return r.callAt(ctx, method, id, "/registry/projects/"+id.String()+path, body, result)
}

// callAt sends a request for a project and decodes the response into result. Both body and result may be nil.
func (r registry) callAt(ctx context.Context, method string, id uuid.UUID, path string, body, result any) error {
	status, response, err := r.send(ctx, method, path, body)
	if err != nil {
		return err
	}

	var head struct {
		Error, Code string
		Project     uuid.UUID `json:"project_id"`
		NextCursor  *string   `json:"next_cursor"`
	}
	isJSON := json.Unmarshal(response, &head) == nil
	isFromRegistry := isJSON && (head.Project == id || head.NextCursor != nil)

	switch {
	case refusals[head.Code] != nil:
		return fmt.Errorf("%w: %s", refusals[head.Code], head.Error)
	case status >= http.StatusBadRequest:
		return fmt.Errorf("the gateway responded with %d: %s", status, head.Error)
	case !isFromRegistry: // a gateway without a registry forwards the call, and the API behind it may respond with 200
		return errors.New("the response isn't from a registry; set GATEWAY_REGISTRY at the gateway")
	case result == nil:
		return nil
	}
	return json.Unmarshal(response, result)
}

func (r registry) send(ctx context.Context, method, path string, body any) (status int, response []byte, err error) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()

	var text []byte
	if body != nil {
		text, _ = json.Marshal(body) // can't fail: the bodies contain only strings
	}
	request, err := http.NewRequestWithContext(ctx, method, r.url+path, bytes.NewReader(text)) //nolint:gosec // the host comes from LOCKS_URL
	if err != nil {
		return 0, nil, err
	}
	request.Header.Set("Authorization", "Bearer "+r.key)
	request.Header.Set("Content-Type", "application/json")

	got, err := client.Do(request) //nolint:gosec // as above
	if err != nil {
		return 0, nil, err
	}
	defer got.Body.Close() //nolint:errcheck // it's only read

	response, err = io.ReadAll(io.LimitReader(got.Body, 1<<20))
	return got.StatusCode, response, err
}
