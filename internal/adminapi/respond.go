package adminapi

import (
	"net/http"

	"github.com/project-locks/gateway/internal/text/jsonline"
)

// SetHeaders marks a response as JSON that must not be cached.
func SetHeaders(w http.ResponseWriter) {
	header := w.Header()
	header.Set("Content-Type", "application/json")
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Cache-Control", "no-store")
}

// Respond writes a response with a JSON body.
func Respond(w http.ResponseWriter, status int, body any) {
	SetHeaders(w)
	w.WriteHeader(status)
	_, _ = w.Write(jsonline.Encode(body)) // the client may have disconnected
}

// Refuse writes an error response with a human-readable sentence and a machine-readable code. An empty code is omitted.
func Refuse(w http.ResponseWriter, status int, code, text string) {
	body := map[string]string{"error": text}
	if code != "" {
		body["code"] = code
	}
	Respond(w, status, body)
}

// RefuseQuery writes a 400 response explaining what is wrong with the query.
func RefuseQuery(w http.ResponseWriter, problem error) {
	Refuse(w, http.StatusBadRequest, "invalid_request", "Invalid query: "+problem.Error()+".")
}
