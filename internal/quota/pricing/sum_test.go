package pricing

import (
	"bytes"
	"encoding/json"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
)

// sums maps response bodies to their cost under the rule in + 5*out.
var sums = map[string]Numbers{
	`{"in":30,"out":2}`:                  found(40),
	`{"out":2}`:                          found(10),
	`{"in":null,"out":2}`:                found(10),
	`{"in":1000000000,"out":1000000000}`: {Highest: limit, IsFound: true, IsCapped: true},
	`{"in":1000000001,"out":2}`:          {Highest: 10, IsFound: true, HasInvalid: true},

	// A running total repeats all fields.
	`{"in":30,"out":1} {"in":30,"out":2}`: risen(40),
	`{"in":30,"out":2} {"in":30,"out":2}`: found(40),
	`{"in":30,"out":1} {"out":2}`:         found(40),
	`{"in":10,"out":2} {"in":30}`:         found(40),
	`{"in":10} {"in":30}`:                 found(30),

	// A field inside an array counts only if no field of that name has a number outside an array.
	`{"calls":[{"out":900,"a":[1],"b":"]\\","in":900}],"in":0,"out":2}`: found(10),
	`{"out":2,"calls":[{"out":9000000000}]}`:                            found(10),
	`[{"a":[{"out":900}],"out":2}]`:                                     found(10),
	`{"in":30,"results":[{"out":2}]}`:                                   found(40),
	`{"a":[{"in":30,"out":1}]} {"a":[{"in":30,"out":2}]}`:               found(40),
	`{"out":[2]}`: {},
	"{\"calls\": [{\"a\": [\n\n], \"out\": 900}], \"out\": 2}": found(10), // how Ruby pretty-prints an empty array

	// These brackets must not start an array that would hide the real number.
	`{"out":1,"text":"\":[","out":2}`:                              found(10),
	"data: {\"out\":1,\"a\": [\"\r\n\r\ndata: {\"out\":2}\r\n\r\n": found(10),
}

func TestSearch_SumIsIndependentOfChunkSize(t *testing.T) {
	for body, want := range sums {
		for size := 1; size <= len(body); size++ {
			if got := search("in + 5*out", []byte(body), size); got != want {
				t.Errorf("%q in parts of %d bytes: found %+v, want %+v", body, size, got, want)
				break
			}
		}
	}
}

// Neither text nor a tool call can inflate or hide the usage that follows it.
func FuzzToolCalls(f *testing.F) {
	f.Add(`":[\`, uint8(3))
	f.Fuzz(func(t *testing.T, text string, size uint8) {
		call := map[string]any{text: []string{text}, "n": 900}
		response := map[string]any{"a": text, "calls": []any{text, call}, "usage": map[string]int{"n": 7}}
		flat, _ := json.Marshal(response)                    // marshaling strings and numbers can't fail
		indented, _ := json.MarshalIndent(response, "", " ") // likewise
		for _, body := range [][]byte{flat, indented} {
			if got := search("n", body, int(size)+1); got != found(7) {
				t.Errorf("searching %s: found %+v, want 7", body, got)
			}
		}
	})
}

// In any valid JSON, the search finds what encoding/json finds, even if the JSON is in a server-sent event.
func FuzzSum(f *testing.F) {
	for body := range sums {
		f.Add([]byte(body), uint8(2))
	}

	f.Fuzz(func(t *testing.T, body []byte, size uint8) {
		if !json.Valid(body) || bytes.Contains(body, []byte(`\u`)) { // no API escapes the letters in its field names
			return
		}
		compareWithDecoding(t, body, int(size)+1)
	})
}

func TestSearch_AgreesWithEncodingJSON(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	for range 2000 {
		compareWithDecoding(t, []byte(randomJSON(random, 4)), 1+random.IntN(20))
	}
}

// randomJSON returns a random JSON value nested up to levels deep, with keys and strings chosen to confuse the search.
func randomJSON(random *rand.Rand, levels int) string {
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
		item := space() + randomJSON(random, levels-1) + space()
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

// compareWithDecoding checks the search against encoding/json, for body alone and in an event. body must be valid JSON.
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

// place identifies where a number appears: its field name and whether it's inside an array.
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

// decodeValue reads one value and records the highest valid number in each place.
func decodeValue(decoder *json.Decoder, at place, isField bool, highest map[place]int64) {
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
			decodeValue(decoder, place{isInList: at.isInList || isField}, false, highest)
		}
		_, _ = decoder.Token()
	default:
		text, _ := token.(json.Number)
		if number, err := strconv.ParseUint(string(text), 10, 63); err == nil && number <= limit {
			highest[at] = max(highest[at], int64(number))
		}
	}
}
