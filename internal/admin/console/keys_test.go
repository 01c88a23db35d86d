package console

import (
	"errors"
	"net/http"
	"strconv"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/records/keys"
)

func TestProject_ListsMostRecentlyUsedKeysFirst(t *testing.T) {
	f := newFixture(t)
	path := projectPath(f.project)
	f.keysErr = errors.New("no connection")
	f.want(path, http.StatusOK, "Couldn't load the key list")

	used := func(project uuid.UUID, id string, ago time.Duration) keys.Row {
		at := new(time.Now().Add(-ago))
		return keys.Row{Project: keys.Project{ProjectID: project}, KeyID: id, FirstUsed: at, LastUsed: at, ExpiresAt: new(at.Add(time.Second)), OldSecret: true}
	}
	f.keysErr = nil
	f.keys = keys.List{Since: time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC), Rows: []keys.Row{
		used(f.project, "earlier", time.Hour),
		used(f.project, "latest", time.Minute),
		used(uuid.New(), "foreign", 0),
		{Project: keys.Project{ProjectID: f.project}, KeyID: "typo", Revoked: true},
	}}
	for i := range maxKeys {
		f.keys.Rows = append(f.keys.Rows, keys.Row{Project: keys.Project{ProjectID: f.project}, KeyID: strconv.Itoa(i), Revoked: true})
	}

	f.wantOrder(path, ">latest<", "expired, old secret", ">earlier<", ">typo<", "revoked, but never used", "since 2026-03-01", "There are 3 more", "!foreign")
}
