package stamp

import (
	"encoding/binary"
	"slices"
)

// A stamp's flags. The bits from auditShift on hold its AuditLevel.
const (
	flagBilled = 1 << iota
	flagPriced
	flagSealed // always set, because a 0.30.0 app doesn't look for the seal without it
	flagMetered
	flagWantsAck

	auditShift = iota
)

const (
	senderSize    = 8
	limitIDSize   = 4
	costSize      = 4  // enough for policy.MaxCost
	signatureSize = 16 // also the size of the seal's GMAC

	sealSize       = costSize + signatureSize
	paddedSealSize = sealSize / limitIDSize * (limitIDSize + 1)
)

func flagIf(isSet bool, flag byte) byte {
	if isSet {
		return flag
	}
	return 0
}

// appendFields appends the fields that precede the seal.
func appendFields(b []byte, s *Stamp) []byte {
	b = binary.BigEndian.AppendUint64(b, s.origin.sender)
	b = binary.AppendUvarint(b, s.origin.sequence)
	b = binary.AppendVarint(b, s.origin.time)

	flags := flagSealed | byte(s.Audits)<<auditShift
	flags |= flagIf(s.IsBilled, flagBilled) | flagIf(s.IsPriced, flagPriced)
	flags |= flagIf(s.IsMetered, flagMetered) | flagIf(s.WantsAck, flagWantsAck)
	b = append(b, flags)

	for _, count := range s.Counts {
		b = binary.BigEndian.AppendUint32(b, count.Limit)
		b = binary.AppendVarint(b, count.Used)
	}
	return b
}

// readHead reads the fields up to the flags, and returns the rest.
func readHead(b []byte, s *Stamp) (rest []byte, ok bool) {
	if len(b) < senderSize {
		return nil, false
	}
	s.origin.sender, b = binary.BigEndian.Uint64(b), b[senderSize:]

	var size int
	if s.origin.sequence, size = binary.Uvarint(b); size <= 0 {
		return nil, false
	}
	b = b[size:]
	if s.origin.time, size = binary.Varint(b); size <= 0 || size == len(b) {
		return nil, false
	}

	flags := b[size]
	s.IsBilled = flags&flagBilled != 0
	s.IsPriced = flags&flagPriced != 0
	s.IsMetered = flags&flagMetered != 0
	s.WantsAck = flags&flagWantsAck != 0
	s.Audits = AuditLevel(flags >> auditShift)
	return b[size+1:], true
}

// appendCounts appends the counts in b. It trusts its input, so verify the stamp first.
func appendCounts(counts []Count, b []byte) []Count {
	for len(b) > 0 {
		used, size := binary.Varint(b[limitIDSize:])
		counts = append(counts, Count{Limit: binary.BigEndian.Uint32(b), Used: used})
		b = b[limitIDSize+size:]
	}
	return counts
}

// appendPadded appends a seal as it's sent, with a zero byte after every four bytes.
func appendPadded(b, seal []byte) []byte {
	for ; len(seal) > 0; seal = seal[limitIDSize:] {
		b = append(b, seal[0], seal[1], seal[2], seal[3], 0)
	}
	return b
}

// appendUnpadded is the inverse of appendPadded.
func appendUnpadded(b, padded []byte) []byte {
	for group := range slices.Chunk(padded, limitIDSize+1) {
		b = append(b, group[:limitIDSize]...)
	}
	return b
}

func appendWithLength[T string | []byte](b []byte, part T) []byte {
	return append(binary.AppendUvarint(b, uint64(len(part))), part...)
}
