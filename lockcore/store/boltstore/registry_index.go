package boltstore

import (
	"slices"
	"sync"

	"github.com/google/uuid"
	"go.etcd.io/bbolt"
)

// projectIndex holds the numbers of each project's changes, so that reading one project's history doesn't scan the
// file. It's built in memory on first use. It can't go stale, because changes are only appended and no other process
// can have the file open.
type projectIndex struct {
	mu      sync.Mutex
	last    int64 // number of the last change that was indexed
	numbers map[uuid.UUID][]int64
}

// numbersOf returns the numbers of a project's changes in order, starting at from. It may include changes that were
// committed after the bucket's transaction began.
func (x *projectIndex) numbersOf(bucket *bbolt.Bucket, project uuid.UUID, from int64) ([]int64, error) {
	x.mu.Lock()
	defer x.mu.Unlock()

	if x.numbers == nil {
		x.numbers = map[uuid.UUID][]int64{}
	}
	for key, record := range recordsFrom(bucket, x.last+1) {
		number, owner, err := decodeChangeHead(key, record)
		if err != nil {
			return nil, err
		}
		x.numbers[owner] = append(x.numbers[owner], number)
		x.last = number
	}

	all := x.numbers[project]
	start, _ := slices.BinarySearch(all, from)
	return slices.Clip(all[start:]), nil
}
