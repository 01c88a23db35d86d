package registry

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/credential/issuedkey"
	"github.com/project-locks/gateway/internal/policy/limitdef"
)

// UsageID returns the key's id in usage records and counters.
func (k Key) UsageID() uuid.UUID { return uuid.NewSHA1(k.Project, []byte(k.ID)) }

// LimitsByName returns the limits that the key has.
func (k Key) LimitsByName() map[string]int64 { return k.Limits.ByName() }

// setLimit sets one of the limitdef.KeyFields. Both null and "unlimited" remove the limit.
func (k *Key) setLimit(field string, value json.RawMessage) (err error) {
	if string(value) == "0" { // the policy's advice for 0 is about plans
		return refuse(Invalid, "The '%s' field must be at least 1. To stop the key, revoke it.", field)
	}

	var limit int64
	if !isNull(value) {
		if value, err = parseLimit(field, value); err != nil {
			return err
		}
		if json.Unmarshal(value, &limit) != nil {
			return refuse(Invalid, "The '%s' field must be a whole number, or null for no limit.", field)
		}
	}

	if limitdef.Of(field).IsLiftedBy(limit) {
		limit = 0
	}
	k.Limits[slices.Index(limitdef.KeyFields[:], field)] = limit
	return nil
}

// parseKeyMembers parses a request body that may have the known fields and a key's limits.
func parseKeyMembers(body []byte, others ...string) (members, error) {
	known := slices.Concat(others, limitdef.KeyFields[:])
	return parseObject(body, func(name string) error {
		switch {
		case slices.Contains(known, name):
			return nil
		case name == "limits" || slices.Contains(limitNames, name) || limitdef.Of(name).Name != "":
			return refuseField(Invalid, name, "A key can't have the '%s' field. Send its limits as these fields: %s.",
				name, strings.Join(limitdef.KeyFields[:], ", "))
		}
		return unknownMember(name, known)
	})
}

// decoyMark is the second half of every decoy.
const decoyMark = "a key has limits"

// decoyOf returns what is stored in place of a limited key's hash. Release 0.30.0 would ignore the limits, so it must
// not recognize the key. Nobody can find a key with this hash, and the first half keeps each decoy unique.
func decoyOf(hash issuedkey.Hash) issuedkey.Hash {
	copy(hash[len(hash)-len(decoyMark):], decoyMark)
	return hash
}
