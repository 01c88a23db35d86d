package console

import "net/http"

// Start is what the start page shows.
type Start struct {
	URL     string // of the public listener
	Key     string // a service-role key
	Program string // path of the gateway, quoted for a shell
}

// start shows the key only to browsers on the same machine: there's no login.
func (c *Console) start(w http.ResponseWriter, r *http.Request) {
	if c.Start == nil {
		c.notFound(w, r, "Not found", "Only gateway dev has this page, because it shows a key.")
		return
	}
	if !clientOf(r).IP.IsLoopback() {
		c.notFound(w, r, "Only on the gateway's machine", "This page shows a key, so open it in a browser on the machine that runs the gateway.")
		return
	}
	c.render(w, r, http.StatusOK, "start", c.Start)
}
