package boltstore

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"
	"go.etcd.io/bbolt"

	"github.com/project-locks/gateway/internal/registry/changes"
	"github.com/project-locks/gateway/internal/storage/storeerr"
)

// registryFormat is the version of the layout below. Increment it for any change that an older gateway would misread.
const registryFormat = 1

// A registry file has two buckets. registryBucket stores the format version under formatKey. changesBucket stores one
// record per change, keyed by change number:
//
//	project (16 bytes), stamp (16), time in Unix milliseconds (8), request ID, author, key ID, state
//
// Each of the three strings has a varint length prefix. The state takes up the rest of the record.
var (
	registryBucket = []byte("registry")
	changesBucket  = []byte("changes")
)

const changeHeader = 16 + 16 + 8

var errDamagedChange = fmt.Errorf("%w (a change is truncated)", errRegistryDamaged)

// checkRegistryFormat returns an error unless the file is either new or a registry in a supported format.
func checkRegistryFormat(tx *bbolt.Tx) error {
	if first, _ := tx.Cursor().First(); first == nil {
		return nil
	}

	registry := tx.Bucket(registryBucket)
	if registry == nil {
		return errors.New("it isn't a registry: give the registry its own file; " + storeerr.StartsEmpty)
	}
	return checkFormatVersion(registry.Get(formatKey), registryFormat, errRegistryDamaged)
}

// prepareRegistry creates any missing buckets and records the format version.
func prepareRegistry(tx *bbolt.Tx) error {
	for _, name := range [][]byte{registryBucket, changesBucket} {
		if _, err := tx.CreateBucketIfNotExists(name); err != nil {
			return err
		}
	}
	return tx.Bucket(registryBucket).Put(formatKey, appendInts(nil, registryFormat))
}

func encodeChange(c changes.Change) []byte {
	record := slices.Concat(c.Project[:], c.Stamp[:])
	record = appendInts(record, c.Time.UnixMilli())
	for _, text := range []string{c.RequestID, c.By, c.KeyID} {
		record = binary.AppendUvarint(record, uint64(len(text)))
		record = append(record, text...)
	}
	return append(record, c.State...)
}

// decodeChange decodes a record. It copies the data, so the result remains valid after the transaction ends.
func decodeChange(key, record []byte) (c changes.Change, err error) {
	if c.Number, c.Project, err = decodeChangeHead(key, record); err != nil {
		return c, err
	}
	c.Stamp = uuid.UUID(record[16:32])
	c.Time = time.UnixMilli(decodeInt(record[32:])).UTC()

	rest := record[changeHeader:]
	for _, text := range []*string{&c.RequestID, &c.By, &c.KeyID} {
		length, size := binary.Uvarint(rest)
		if size <= 0 || length > uint64(len(rest[size:])) {
			return c, errDamagedChange
		}
		*text = string(rest[size:][:length])
		rest = rest[size:][length:]
	}
	c.State = bytes.Clone(rest)
	return c, nil
}

// decodeChangeHead returns a change's number and project, without fully decoding it.
func decodeChangeHead(key, record []byte) (number int64, project uuid.UUID, err error) {
	if len(key) != 8 || len(record) < changeHeader {
		return 0, uuid.Nil, errDamagedChange
	}
	return decodeInt(key), uuid.UUID(record[:16]), nil
}
