package redisstore

import (
	"strings"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/lockcore/store"
	"github.com/project-locks/gateway/ratelimit"
)

var quotaKeys = [...]string{ratelimit.Locks: ":quota", ratelimit.Requests: ":requests"}

// primaryKey returns the key of the record in which a primary keeps its epoch. The key is in the slot of a probe
// project.
func primaryKey(probe uuid.UUID) string { return hashTag(probe) + ":primary" }

// epochKeys returns the keys of epoch.lua.
func epochKeys(probe uuid.UUID) []string {
	return []string{primaryKey(probe), hashTag(probe) + ":lineage"}
}

// onlyPrimaryKey is the primaryKey of a Redis that isn't a cluster.
var onlyPrimaryKey = primaryKey(uuid.Nil)

// writeKeys returns the keys that write.lua needs, and then those of the leases of some locks.
func writeKeys(project uuid.UUID, locks ...string) []string {
	tag := hashTag(project)
	all := []string{tag + ":fence", tag + ":leases", tag + ":names"}
	for _, lock := range locks {
		all = append(all, tag+":lease:"+lock)
	}
	return all
}

// hashTag returns the start of a project's keys. The braces put them all into the same cluster slot.
func hashTag(project uuid.UUID) string { return "{" + project.String() + "}" }

func parseLeaseKey(key string) (lock store.LockID, ok bool) {
	id, name, ok := strings.Cut(strings.TrimPrefix(key, "{"), "}:lease:")
	project, err := uuid.Parse(id)
	return store.LockID{Project: project, Key: name}, ok && err == nil
}
