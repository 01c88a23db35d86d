package console

import "net/http"

// Start is what the start page shows.
type Start struct {
	URL     string // URL of the public listener
	Key     string // a service-role key
	Program string // shell-quoted path of the gateway binary
}

// start serves the start page. The page shows an API key without requiring a login, so it's served only to browsers on
// the same machine.
func (c *Console) start(w http.ResponseWriter, r *http.Request) {
	if c.Start == nil {
		c.notFound(w, r, "Not found", "This page shows a key, so it is only available with gateway dev.")
		return
	}
	if !clientOf(r).IP.IsLoopback() {
		c.notFound(w, r, "Local access only", "This page shows a key, so open it in a browser on the machine that runs the gateway.")
		return
	}
	c.render(w, r, http.StatusOK, "start", c.Start)
}
