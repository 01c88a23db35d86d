package redisstore

import "context"

// inUseKey holds a set of names, and never expires.
const inUseKey = "{gateways}:in_use"

// InUse implements nameset.Storage.
func (s *redisStore) InUse(ctx context.Context) ([]string, error) {
	names, err := s.client.SMembers(ctx, inUseKey).Result()
	return names, s.explain(err)
}

// AddInUse implements nameset.Storage.
func (s *redisStore) AddInUse(ctx context.Context, names ...string) error {
	return s.explain(s.client.SAdd(ctx, inUseKey, names).Err())
}
