package redisrecords

import (
	"context"
	_ "embed"
	"slices"

	"github.com/redis/go-redis/v9"

	"github.com/project-locks/gateway/internal/storage/lists"
)

// listsPrefix is the prefix of the keys described in lists_swap.lua. It meets three requirements:
//
//   - The {audit} hash tag puts the keys on the same node as the history, so that one memory check covers both.
//   - The {lists} part keeps them from matching {audit}:*, the pattern that operators use to erase the history.
//   - The keys still match ~{*}:*, the key pattern in the documented ACL.
const listsPrefix = "{audit}{lists}:"

var (
	//go:embed lua/lists_swap.lua
	swapRowsSource string
	swapRows       = redis.NewScript(swapRowsSource)
)

// Lists implements history.UsageAndListsStorage.
func (s Storage) Lists() lists.Storage { return listKeys{s.client} }

// listKeys implements lists.Storage.
type listKeys struct{ client redis.UniversalClient }

func (l listKeys) Rows(ctx context.Context, list, group string) (rows []lists.Row, err error) {
	seen := map[string]bool{}
	err = scanHash(ctx, l.client, listsPrefix+list, func(page []string) {
		for pair := range slices.Chunk(page, 2) {
			key := lists.ParseKey(pair[0])
			isWanted := group == "" || key.Group == group
			if isWanted && !seen[pair[0]] {
				seen[pair[0]] = true
				rows = append(rows, lists.Row{Key: key, Value: []byte(pair[1])})
			}
		}
	})
	return rows, err
}

// Get implements lists.Storage. A list is a hash, with a field for each row.
func (l listKeys) Get(ctx context.Context, list string, keys []lists.Key) ([][]byte, error) {
	if len(keys) == 0 {
		return nil, nil
	}

	fields := make([]string, len(keys))
	for i, key := range keys {
		fields[i] = key.String()
	}

	replies, err := l.client.HMGet(ctx, listsPrefix+list, fields...).Result()
	values := make([][]byte, len(replies))
	for i, reply := range replies {
		if text, found := reply.(string); found {
			values[i] = []byte(text)
		}
	}
	return values, err
}

// Swap implements lists.Storage. lists_swap.lua applies the changes, and replies with the outcome of each.
func (l listKeys) Swap(ctx context.Context, list string, perGroup int, changes []lists.Change) ([]lists.Outcome, error) {
	args := []any{perGroup, lists.MaxRows, lists.IsEssential(list)}
	for _, c := range changes {
		args = append(args, c.String(), c.Old, c.New)
	}

	numbers, err := swapRows.Run(ctx, l.client, []string{listsPrefix + list, listsPrefix + list + ":sizes"}, args...).Int64Slice()
	outcomes := make([]lists.Outcome, len(numbers))
	for i, number := range numbers {
		outcomes[i] = lists.Outcome(number)
	}
	return outcomes, err
}

func (l listKeys) Put(ctx context.Context, list string, row lists.Row) error {
	return l.client.HSet(ctx, listsPrefix+list, row.String(), row.Value).Err()
}
