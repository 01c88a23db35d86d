package locks

import (
	"encoding/json"
	"fmt"
	"net/http"
	"sync"
	"time"
)

// FakeGateway is an in-memory lock server that follows the gateway's rules. Its zero value is ready to use.
type FakeGateway struct {
	mu     sync.Mutex
	leases map[string]fakeLease
	tokens int64
}

type fakeLease struct {
	Lock
	owner string
}

// phase reports whether the lock is taken and whether its owner can still renew it.
func (l fakeLease) phase() (taken, renewable bool) {
	left := time.Until(l.ExpiresAt)
	return left > -time.Second, left > time.Second
}

// ServeHTTP implements http.Handler.
func (g *FakeGateway) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.leases == nil {
		g.leases = map[string]fakeLease{}
	}
	mux := http.NewServeMux()
	mux.HandleFunc("POST /locks/{key}/lease", g.acquire)
	mux.HandleFunc("PATCH /locks/{key}/lease", g.renew)
	mux.HandleFunc("DELETE /locks/{key}/lease", g.release)
	mux.HandleFunc("GET /locks/{key}", func(w http.ResponseWriter, r *http.Request) {
		lease := g.leases[r.PathValue("key")]
		lease.Held, _ = lease.phase()
		reply(w, http.StatusOK, lease.Lock)
	})
	mux.HandleFunc("DELETE /locks/{key}", func(w http.ResponseWriter, r *http.Request) {
		if key := r.PathValue("key"); r.Header.Get("If-Match") == fmt.Sprintf(`"%d"`, g.leases[key].FencingToken) {
			delete(g.leases, key)
			reply(w, http.StatusNoContent, nil)
			return
		}
		reply(w, http.StatusPreconditionFailed, map[string]any{"code": "lock_changed"})
	})
	mux.ServeHTTP(w, r)
}

func (g *FakeGateway) acquire(w http.ResponseWriter, r *http.Request) {
	key, owner := r.PathValue("key"), r.Header.Get("X-Volcano-Lock-Token")
	lease := g.leases[key]
	taken, _ := lease.phase()
	switch {
	case taken && lease.owner == owner:
		g.renew(w, r)
		return
	case taken:
		w.Header().Set("Retry-After", "1")
		reply(w, http.StatusConflict, map[string]any{
			"code": codeHeld, "holder": lease.Holder, "acquired_at": lease.AcquiredAt, "available_at": lease.ExpiresAt.Add(time.Second),
		})
		return
	}
	g.tokens++
	lease = fakeLease{owner: owner, Lock: Lock{
		Holder: r.Header.Get("X-Volcano-Lock-Holder"), AcquiredAt: time.Now(), FencingToken: g.tokens,
	}}
	g.extend(w, r, lease)
}

func (g *FakeGateway) renew(w http.ResponseWriter, r *http.Request) {
	lease := g.leases[r.PathValue("key")]
	if _, renewable := lease.phase(); !renewable || lease.owner != r.Header.Get("X-Volcano-Lock-Token") {
		reply(w, http.StatusConflict, map[string]any{"code": codeLost})
		return
	}
	g.extend(w, r, lease)
}

func (g *FakeGateway) extend(w http.ResponseWriter, r *http.Request, lease fakeLease) {
	var body struct {
		TTL int64 `json:"ttl_seconds"`
	}
	if err := json.NewDecoder(r.Body).Decode(&body); err != nil {
		reply(w, http.StatusBadRequest, map[string]any{"code": "invalid_request"})
		return
	}
	lease.ExpiresAt = time.Now().Add(time.Duration(body.TTL) * time.Second)
	g.leases[r.PathValue("key")] = lease
	reply(w, http.StatusOK, lease.Lock)
}

func (g *FakeGateway) release(w http.ResponseWriter, r *http.Request) {
	key := r.PathValue("key")
	lease := g.leases[key]
	if taken, _ := lease.phase(); taken && lease.owner != r.Header.Get("X-Volcano-Lock-Token") {
		reply(w, http.StatusConflict, map[string]any{"code": codeLost})
		return
	}
	delete(g.leases, key)
	reply(w, http.StatusNoContent, nil)
}

func reply(w http.ResponseWriter, status int, body any) {
	w.WriteHeader(status)
	if status != http.StatusNoContent {
		_ = json.NewEncoder(w).Encode(body)
	}
}
