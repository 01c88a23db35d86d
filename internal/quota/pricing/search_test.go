package pricing

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/project-locks/gateway/internal/policy/costrule"
)

const limit = 1_000_000_000

func newSearch(field string) *Search {
	sum, _ := costrule.Parse(field)
	return NewSearch(sum)
}

func search(field string, body []byte, partSize int) Numbers {
	s := newSearch(field)
	for part := range slices.Chunk(body, partSize) {
		s.Add(part)
		s.Add(nil) // a read may return nothing
	}
	return s.Numbers
}

func found(n int64) Numbers  { return Numbers{Highest: n, IsFound: true} }
func risen(n int64) Numbers  { return Numbers{Highest: n, IsFound: true, HasRisen: true} }
func fallen(n int64) Numbers { return Numbers{Highest: n, IsFound: true, HasFallen: true} }

var bodies = map[string]Numbers{
	`{"usage":{"prompt_tokens":9,"total_tokens":42}}`:                             found(42),
	`{"total_tokens":0}`:                                                          found(0),
	`{"total_tokens":1000000000,"a":1}`:                                           found(limit),
	"{\r\n\t\"total_tokens\"" + strings.Repeat(" ", 200) + ":\n 7\n}":             found(7),
	"data: {\"usage\":null}\n\ndata: {\"total_tokens\": 5}\n\ndata: [DONE]\n\n":   found(5),
	"{\"total_tokens\":1}\n{\"total_tokens\":30}\n{\"total_tokens\":2}\n":         risen(30),
	`[{"total_tokens":8},{"total_tokens":8},{"total_tokens":3}]`:                  found(8),
	`{"total_tokens":null,"total_tokens":4}`:                                      found(4),
	`{"total_tokens":{"total_tokens":6}}`:                                         found(6),
	`{"name":"total_tokens","total_tokens":2}`:                                    found(2),
	`{"total_tokens":1000000001}`:                                                 {HasInvalid: true},
	`{"total_tokens":3,"total_tokens":99999999999999999999999999}`:                {Highest: 3, IsFound: true, HasInvalid: true},
	`{"total_tokens":-5,"total_tokens":1.5,"total_tokens":1e3,"total_tokens":""}`: {},
	`{"total_tokens":"12"}`:                                                       {},
	`{"my_total_tokens":5,"total_tokens2":5,"Total_tokens":5}`:                    {},
	`{"text":"{\"total_tokens\":5}"}`:                                             {},
	`{"a\"total_tokens":5}`:                                                       {},
	`["total_tokens",5]`:                                                          {},
	`{"total_tokens":12`:                                                          {}, // more digits may have been cut off
}

func TestSearch_ResultIsIndependentOfChunkSize(t *testing.T) {
	for body, want := range bodies {
		for size := 1; size <= len(body); size++ {
			if got := search("total_tokens", []byte(body), size); got != want {
				t.Errorf("%q in parts of %d bytes: found %+v, want %+v", body, size, got, want)
				break
			}
		}
	}
}

// searchWhole is a slow but simple reference implementation that searches the whole body in one pass.
func searchWhole(pattern *regexp.Regexp, body []byte) (r Numbers) {
	for _, at := range pattern.FindAllSubmatchIndex(body, -1) {
		n, err := strconv.ParseInt(string(body[at[2]:at[3]]), 10, 64)
		switch {
		case bytes.HasSuffix(body[:at[0]], []byte(`\`)):
		case err != nil || n > limit:
			r.HasInvalid = true
		default:
			r.HasRisen = r.HasRisen || (r.IsFound && n > r.Highest)
			r.Highest = max(r.Highest, n)
			r.IsFound = true
		}
	}
	return r
}

func FuzzSearch(f *testing.F) {
	for body := range bodies {
		f.Add([]byte(strings.ReplaceAll(body, "total_tokens", "nn")), []byte{1, 7, 3})
	}
	pattern := regexp.MustCompile(`"nn"[ \t\r\n]*:[ \t\r\n]*([0-9]+)[ \t\r\n,}]`)

	f.Fuzz(func(t *testing.T, body, sizes []byte) {
		var got seenNumbers
		m := newFieldScanner("nn")
		rest := body
		for _, size := range sizes {
			n := min(int(size), len(rest))
			m.search(rest[:n], &got)
			rest = rest[n:]
		}
		m.search(rest, &got)
		if want := searchWhole(pattern, body); got.Numbers != want {
			t.Errorf("%q in parts of %d bytes: found %+v, want %+v", body, sizes, got.Numbers, want)
		}

		// A client can control text that the model echoes, and the keys of a map that it supplied. Neither may match.
		name := "x" + string(body)
		quoted, _ := json.Marshal(map[string]any{"text": string(body), name: 5}) // marshaling strings and numbers can't fail
		if got := search("nn", quoted, 3); got != (Numbers{}) {
			t.Errorf("%s has no such field, but the search found %+v", quoted, got)
		}
	})
}

func BenchmarkSearch(b *testing.B) {
	const event = `data: {"id":"c-1","object":"chat.completion.chunk","choices":[{"index":0,"delta":{"content":"the"}}],"usage":null}` + "\n\n"
	s := newSearch("total_tokens")
	part := []byte(event)

	b.SetBytes(int64(len(part)))
	b.ReportAllocs()
	for b.Loop() {
		s.Add(part)
	}
}
