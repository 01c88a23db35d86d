package redisstore

import (
	"strings"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/storage/backend"
	"github.com/project-locks/gateway/ratelimit"
)

var quotaKeys = [...]string{ratelimit.Locks: ":quota", ratelimit.Requests: ":requests"}

// primaryKey returns the key under which a primary stores its epoch, in the given probe project's slot.
func primaryKey(probe uuid.UUID) string { return hashTag(probe) + ":primary" }

// replicasKey returns the key of replicas.lua, in the given probe project's slot.
func replicasKey(probe uuid.UUID) string { return hashTag(probe) + ":replicas" }

// epochKeys returns the keys of epoch.lua.
func epochKeys(probe uuid.UUID) []string {
	return []string{primaryKey(probe), hashTag(probe) + ":lineage"}
}

// onlyPrimaryKey is the primaryKey of a Redis that isn't a cluster.
var onlyPrimaryKey = primaryKey(uuid.Nil)

// writeKeys returns the keys that write.lua needs, followed by the lease keys of the given locks.
func writeKeys(project uuid.UUID, locks ...string) []string {
	tag := hashTag(project)
	all := []string{tag + ":fence", tag + ":leases", tag + ":names"}
	for _, lock := range locks {
		all = append(all, tag+":lease:"+lock)
	}
	return all
}

// hashTag returns the prefix of a project's keys. The braces put them all in the same cluster slot.
func hashTag(project uuid.UUID) string { return "{" + project.String() + "}" }

func parseLeaseKey(key string) (lock backend.LockID, ok bool) {
	id, name, ok := strings.Cut(strings.TrimPrefix(key, "{"), "}:lease:")
	project, err := uuid.Parse(id)
	return backend.LockID{Project: project, Key: name}, ok && err == nil
}
