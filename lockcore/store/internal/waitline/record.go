package waitline

import (
	"encoding/binary"
	"math"
)

// Every store uses the same record format for a queue. Numbers are big-endian. Tickets and times are floats, because
// that is Lua's only number type.
//
//	header   format (1 byte), overflowed (1), number of gateways (2)
//	gateway  id (4), seen (8), waiters (4)
//	place    waiter (16), state (1), until (8), ticket (8), gateway (4), first slot (1), last slot (1)
const (
	format      = 1
	headerSize  = 4
	gatewaySize = 16
	waiterSize  = 16
	placeSize   = waiterSize + 23
)

// decode parses a queue record. If the record is missing or corrupt, it returns an empty queue, and each waiter
// restores its place with its next command.
func decode(record string) line {
	if len(record) < headerSize || record[0] != format {
		return line{}
	}

	b := []byte(record)
	placesStart := headerSize + gatewaySize*int(binary.BigEndian.Uint16(b[2:]))
	if placesStart > len(b) || (len(b)-placesStart)%placeSize != 0 {
		return line{}
	}

	l := line{overflowed: b[1] == 1, places: make([]place, 0, (len(b)-placesStart)/placeSize+1)}
	for i := headerSize; i < placesStart; i += gatewaySize {
		l.gateways = append(l.gateways, gateway{
			id:      binary.BigEndian.Uint32(b[i:]),
			seen:    readNumber(b[i+4:]),
			waiters: binary.BigEndian.Uint32(b[i+12:]),
		})
	}

	for i := placesStart; i < len(b); i += placeSize {
		rest := b[i+waiterSize:]
		p := place{
			waiter:  record[i : i+waiterSize],
			state:   pollState(rest[0]),
			until:   readNumber(rest[1:]),
			ticket:  readNumber(rest[9:]),
			gateway: binary.BigEndian.Uint32(rest[17:]),
			first:   rest[21],
			last:    rest[22],
		}
		if !isFingerprint(p.waiter) || p.ticket == 0 {
			return line{}
		}
		l.places = append(l.places, p)
	}
	return l
}

// encode serializes the queue. It returns "" if the queue is empty.
func (l *line) encode() string {
	if len(l.places) == 0 {
		return ""
	}

	b := make([]byte, 2, headerSize+gatewaySize*len(l.gateways)+placeSize*len(l.places))
	b[0] = format
	if l.overflowed {
		b[1] = 1
	}

	b = binary.BigEndian.AppendUint16(b, uint16(len(l.gateways))) //nolint:gosec // few gateways are seen within two seconds
	for _, g := range l.gateways {
		b = binary.BigEndian.AppendUint32(b, g.id)
		b = appendNumber(b, g.seen)
		b = binary.BigEndian.AppendUint32(b, g.waiters)
	}

	for _, p := range l.places {
		b = append(b, p.waiter...)
		b = append(b, byte(p.state))
		b = appendNumber(b, p.until)
		b = appendNumber(b, p.ticket)
		b = binary.BigEndian.AppendUint32(b, p.gateway)
		b = append(b, p.first, p.last)
	}
	return string(b)
}

// readNumber reads a time or a ticket. It returns 0 if the value is out of range.
func readNumber(b []byte) int64 {
	if n := math.Float64frombits(binary.BigEndian.Uint64(b)); n >= 1 && n < 1<<53-maxEntries {
		return int64(n)
	}
	return 0
}

func appendNumber(b []byte, n int64) []byte {
	return binary.BigEndian.AppendUint64(b, math.Float64bits(float64(n)))
}

// isHexDigit is a table because every poll checks the fingerprints of a whole line.
var isHexDigit = func() (table [256]bool) {
	for _, digit := range "0123456789abcdef" {
		table[digit] = true
	}
	return table
}()

func isFingerprint(text string) bool {
	for i := range len(text) {
		if !isHexDigit[text[i]] {
			return false
		}
	}
	return len(text) == waiterSize
}
