package assembly

import (
	"net/http"
	"sync"

	"github.com/project-locks/gateway/configs"
	"github.com/project-locks/gateway/internal/autotls"
	"github.com/project-locks/gateway/internal/policy"
	"github.com/project-locks/gateway/internal/policy/routing"
)

// routeKeyCheck wraps the redirect listener's handler, and refuses requests that carry a key in their route's key_header
// or key_query.
type routeKeyCheck struct {
	next     http.Handler
	settings configs.Settings
	current  func() *policy.Policy

	mu        sync.Mutex
	builtFrom *policy.Policy
	table     *routing.Table
}

func (k *routeKeyCheck) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	route := k.routes().Covering(r.URL.Path)
	inHeader := route.KeyHeader != "" && r.Header.Get(route.KeyHeader) != ""
	inQuery := route.KeyQuery != "" && r.URL.Query().Get(route.KeyQuery) != ""
	if inHeader || inQuery {
		autotls.RefuseCredential(w)
		return
	}
	k.next.ServeHTTP(w, r)
}

func (k *routeKeyCheck) routes() *routing.Table {
	k.mu.Lock()
	defer k.mu.Unlock()

	if current := k.current(); k.table == nil || current != k.builtFrom {
		k.builtFrom = current
		k.table = routing.New(k.settings, current)
	}
	return k.table
}
