package gateway

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"net/netip"
	"net/url"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/admin/api"
	"github.com/project-locks/gateway/internal/admin/console"
	"github.com/project-locks/gateway/internal/admin/usageapi"
	"github.com/project-locks/gateway/internal/telemetry"
)

// Admin returns the handler for the console, the health checks and the metrics. It shows the locks of all
// projects, so keep it private. To serve it below a path, wrap it in [http.StripPrefix].
func (g *Gateway) Admin() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) { writeHealth(w, nil, nil) })
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, r *http.Request) {
		writeHealth(w, g.ready(r.Context()), errors.Join(g.room.warning(), g.audit.Err(), g.policyProblem(), g.issuerProblems()))
	})
	mux.HandleFunc("GET /readyz/forwarding", func(w http.ResponseWriter, _ *http.Request) { writeHealth(w, g.running(), nil) })
	mux.Handle("GET /metrics", telemetry.Handler(g.log, telemetry.NewRegistry(), g.metrics))
	mux.Handle("/", g.checkPassword(g.privateRoutes()))
	crossOrigin := http.NewCrossOriginProtection()
	crossOrigin.SetDenyHandler(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		refuse(w, "Refused: a page of another website sent this request.")
	}))
	return g.checkHost(crossOrigin.Handler(console.RedirectPrefix(mux)))
}

// privateRoutes returns all routes but those for probes and scrapers.
func (g *Gateway) privateRoutes() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /policy", func(w http.ResponseWriter, _ *http.Request) { writeJSON(w, http.StatusOK, g.policyStatus()) })
	mux.HandleFunc("GET /jwks", func(w http.ResponseWriter, _ *http.Request) { writeJSON(w, http.StatusOK, g.keySets()) })
	mux.HandleFunc("GET /audit", func(w http.ResponseWriter, r *http.Request) { g.auditSearch().ServeHTTP(w, r) })
	mux.Handle("GET /usage", usageapi.Handler{Meter: g.usage, Policy: g.policy.Current})
	mux.Handle("GET /gateways", g.fleet)
	mux.HandleFunc("GET /jobs", g.serveJobs)
	mux.HandleFunc("GET /openapi.yaml", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/yaml")
		_, _ = w.Write(api.Document) // the client may have left
	})
	g.console.AddRoutes(mux)
	mux.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		writeJSON(w, http.StatusNotFound, map[string]string{"error": "Not found. This is the admin address; for locks, use the one in GATEWAY_ADDR."})
	})
	return mux
}

// checkHost refuses requests for unknown hosts. Otherwise a web page could read this listener from a
// browser that can reach it, by pointing the page's own host name to the listener (DNS rebinding). That takes a
// name, so all IP addresses pass: behind a port mapping, health checks send one that isn't ours.
func (g *Gateway) checkHost(next http.Handler) http.Handler {
	bound, _, _ := net.SplitHostPort(g.settings.AdminAddr) // Load has checked it
	known := append(configs.Hosts{"", "localhost", bound}, g.settings.AdminHosts...)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host := (&url.URL{Host: r.Host}).Hostname() // some health checks send none, but browsers always do
		if _, err := netip.ParseAddr(host); err != nil && !known.Contains(host) {
			refuse(w, "This host name isn't accepted: use the IP address, or add the name to GATEWAY_ADMIN_HOSTS.")
			return
		}
		next.ServeHTTP(w, r)
	})
}

func refuse(w http.ResponseWriter, text string) {
	writeJSON(w, http.StatusForbidden, map[string]string{"error": text})
}

// running returns an error while the process shuts down.
func (g *Gateway) running() error {
	if g.shuttingDown.Load() {
		return errors.New("the gateway is shutting down")
	}
	return nil
}

// ready returns an error while lock requests would fail.
func (g *Gateway) ready(ctx context.Context) error {
	if err := cmp.Or(g.running(), g.keyURLProblem()); err != nil {
		return err
	}
	if err := g.audit.Err(); err != nil && g.settings.AuditRequired {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, g.settings.StoreTimeout)
	defer cancel()
	return g.store.Ping(ctx)
}

// writeHealth responds with 503 after an error. A warning is only shown.
func writeHealth(w http.ResponseWriter, err, warning error) {
	if err != nil {
		writeJSON(w, http.StatusServiceUnavailable, map[string]string{"status": "unavailable", "error": err.Error()})
		return
	}
	body := map[string]string{"status": "ok"}
	if warning != nil {
		body["warning"] = warning.Error()
	}
	writeJSON(w, http.StatusOK, body)
}

func writeJSON(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // the client may have left
}
