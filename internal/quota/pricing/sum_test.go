package pricing

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
)

// sums has bodies, and what they cost as in + 5*out.
var sums = map[string]Numbers{
	`{"in":30,"out":2}`:                  found(40),
	`{"out":2}`:                          found(10),
	`{"in":null,"out":2}`:                found(10),
	`{"in":1000000000,"out":1000000000}`: {Highest: limit, IsFound: true, IsCapped: true},
	`{"in":1000000001,"out":2}`:          {Highest: 10, IsFound: true, HasInvalid: true},

	// A running total repeats all members.
	`{"in":30,"out":1} {"in":30,"out":2}`: risen(40),
	`{"in":30,"out":2} {"in":30,"out":2}`: found(40),
	`{"in":30,"out":1} {"out":2}`:         found(40),
	`{"in":10,"out":2} {"in":30}`:         found(40),
	`{"in":10} {"in":30}`:                 found(30),

	// A number in a list counts only if its name has none outside.
	`{"calls":[{"out":900,"a":[1],"b":"]\\","in":900}],"in":0,"out":2}`: found(10),
	`{"out":2,"calls":[{"out":9000000000}]}`:                            found(10),
	`[{"a":[{"out":900}],"out":2}]`:                                     found(10),
	`{"in":30,"results":[{"out":2}]}`:                                   found(40),
	`{"a":[{"in":30,"out":1}]} {"a":[{"in":30,"out":2}]}`:               found(40),
	`{"out":[2]}`: {},
	"{\"calls\": [{\"a\": [\n\n], \"out\": 900}], \"out\": 2}": found(10), // as Ruby indents an empty list

	// None of these begins a list that would hide the true number.
	`{"out":1,"text":"\":[","out":2}`:                              found(10),
	"data: {\"out\":1,\"a\": [\"\r\n\r\ndata: {\"out\":2}\r\n\r\n": found(10),
}

func TestSearch_AddsUpInPartsOfAnySize(t *testing.T) {
	for body, want := range sums {
		for size := 1; size <= len(body); size++ {
			if got := search("in + 5*out", []byte(body), size); got != want {
				t.Errorf("%q in parts of %d bytes: found %+v, want %+v", body, size, got, want)
				break
			}
		}
	}
}

// No text, and no tool call, can raise or hide the usage that follows it.
func FuzzToolCalls(f *testing.F) {
	f.Add(`":[\`, uint8(3))
	f.Fuzz(func(t *testing.T, text string, size uint8) {
		call := map[string]any{text: []string{text}, "n": 900}
		answer := map[string]any{"a": text, "calls": []any{text, call}, "usage": map[string]int{"n": 7}}
		flat, _ := json.Marshal(answer)                    // strings and numbers can't fail
		indented, _ := json.MarshalIndent(answer, "", " ") // likewise
		for _, body := range [][]byte{flat, indented} {
			if got := search("n", body, int(size)+1); got != found(7) {
				t.Errorf("%s: found %+v", body, got)
			}
		}
	})
}

// In any valid JSON, the search finds what encoding/json finds, also if that JSON is an event.
func FuzzSum(f *testing.F) {
	for body := range sums {
		f.Add([]byte(body), uint8(2))
	}

	f.Fuzz(func(t *testing.T, body []byte, size uint8) {
		if !json.Valid(body) || bytes.Contains(body, []byte(`\u`)) { // no API escapes the letters of its names
			return
		}
		compareWithDecoding(t, body, int(size)+1)
	})
}

func TestSearch_AgreesWithEncodingJSON(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	for range 2000 {
		compareWithDecoding(t, []byte(drawJSON(random, 4)), 1+random.IntN(20))
	}
}

// drawJSON returns a value with up to this many levels, whose names and texts are easy to confuse.
func drawJSON(random *rand.Rand, levels int) string {
	oneOf := func(choices ...string) string { return choices[random.IntN(len(choices))] }
	space := func() string { return oneOf("", "", "", " ", "\n", "\r\n\r\n") }
	text := func() string {
		return oneOf(`"in"`, `"out"`, `"out"`, `"\"out"`, `"\\"`, `"\":["`, `"]"`, `"\"in\":9,"`)
	}

	if levels == 0 || random.IntN(5) == 0 {
		return oneOf(text(), strconv.Itoa(random.IntN(1000)), strconv.Itoa(random.IntN(1000)), oneOf("null", "true", "-1", "1.5", "1e3"))
	}

	isList := random.IntN(3) == 0
	var items []string
	for range random.IntN(4) {
		item := space() + drawJSON(random, levels-1) + space()
		if !isList {
			item = space() + text() + space() + ":" + item
		}
		items = append(items, item)
	}

	if isList {
		return "[" + strings.Join(items, ",") + space() + "]"
	}
	return "{" + strings.Join(items, ",") + space() + "}"
}

// compareWithDecoding takes valid JSON.
func compareWithDecoding(t *testing.T, body []byte, partSize int) {
	want := costByDecoding(body)
	event := "data: \"a\": [[\n\nevent: usage\ndata: " + string(body) + "\n\ndata: [DONE]\n\n"

	for _, text := range []string{string(body), event} {
		got := search("in + 5*out", []byte(text), partSize)
		if got.Highest != want.Highest || got.IsFound != want.IsFound {
			t.Fatalf("%q in parts of %d bytes: found %+v, want %+v", text, partSize, got, want)
		}
	}
}

// place is where a number is.
type place struct {
	name     string
	isInList bool
}

// costByDecoding returns in + 5*out for valid JSON.
func costByDecoding(body []byte) (sum Numbers) {
	decoder := json.NewDecoder(bytes.NewReader(body))
	decoder.UseNumber()
	highest := map[place]int64{}
	decodeValue(decoder, place{}, false, highest)

	for name, factor := range map[string]int64{"in": 1, "out": 5} {
		number, isFound := highest[place{name: name}]
		if !isFound {
			number, isFound = highest[place{name: name, isInList: true}]
		}
		sum.Highest = min(sum.Highest+factor*number, limit)
		sum.IsFound = sum.IsFound || isFound
	}
	return sum
}

// decodeValue reads one value, and notes the highest valid number in each place.
func decodeValue(decoder *json.Decoder, at place, isMember bool, highest map[place]int64) {
	token, _ := decoder.Token() // the JSON is valid
	switch token {
	case json.Delim('{'):
		for decoder.More() {
			key, _ := decoder.Token()
			name, _ := key.(string)
			decodeValue(decoder, place{name, at.isInList}, true, highest)
		}
		_, _ = decoder.Token()
	case json.Delim('['):
		for decoder.More() {
			decodeValue(decoder, place{isInList: at.isInList || isMember}, false, highest)
		}
		_, _ = decoder.Token()
	default:
		text, _ := token.(json.Number)
		if number, err := strconv.ParseUint(string(text), 10, 63); err == nil && number <= limit {
			highest[at] = max(highest[at], int64(number))
		}
	}
}
