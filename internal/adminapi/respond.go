package adminapi

import (
	"net/http"

	"github.com/project-locks/gateway/internal/jsonline"
)

// SetHeaders marks a response as JSON that must not be cached.
func SetHeaders(w http.ResponseWriter) {
	header := w.Header()
	header.Set("Content-Type", "application/json")
	header.Set("X-Content-Type-Options", "nosniff")
	header.Set("Cache-Control", "no-store")
}

// Refuse writes an error response. code is for programs, and text is a sentence for people.
func Refuse(w http.ResponseWriter, status int, code, text string) {
	SetHeaders(w)
	w.WriteHeader(status)
	_, _ = w.Write(jsonline.Encode(map[string]string{"error": text, "code": code})) // the client may have left
}

// RefuseQuery responds with 400, and says what is wrong with the query.
func RefuseQuery(w http.ResponseWriter, problem error) {
	Refuse(w, http.StatusBadRequest, "invalid_request", "Invalid query: "+problem.Error()+".")
}
