package pricing

import (
	"os"
	"strings"
	"testing"
)

// The files in testdata are made-up responses in the formats of common model servers.
func TestSearch_ReadsModelServerFormats(t *testing.T) {
	const messages = "input_tokens + cache_creation_input_tokens + cache_read_input_tokens + 5*output_tokens"
	for _, c := range []struct {
		file, field string
		want        Numbers
	}{
		{"chat.sse", "total_tokens", found(14)},
		{"chat-without-usage.sse", "total_tokens", Numbers{}},
		{"responses.sse", "total_tokens", found(31)},
		{"responses-start-with-a-schema.sse", "total_tokens", found(2)},
		{"messages-with-a-guess.sse", messages, fallen(500 + 5*4)},
		{"messages.sse", messages, found(10 + 200 + 3000 + 5*40)},
		{"messages-with-a-tool-call.json", messages, found(50 + 5*22)},
		{"llama-server-chat.sse", "cache_n + prompt_n + predicted_n", risen(8 + 4 + 2)},
		{"ollama-chat-with-a-tool-call.ndjson", "prompt_eval_count + eval_count", found(72)},
		{"gemini.json", "totalTokenCount", risen(19)},
	} {
		body, err := os.ReadFile("testdata/" + c.file)
		if err != nil {
			t.Fatal(err)
		}

		wantInAnyForm(t, c.field, string(body), c.want)
	}
}

func TestSearch_TakesOneNumberFromEachEvent(t *testing.T) {
	events := func(data ...string) string { return "data: " + strings.Join(data, "\n\ndata: ") + "\n\n" }

	for name, c := range map[string]struct {
		body string
		want Numbers
	}{
		"a rise between events":   {events(`{"n":1}`, `{"n":2}`), risen(2)},
		"a rise within an event":  {events(`{"n":1,"a":[],"b":{"n":2}}`), found(2)},
		"a rise after a comment":  {": hello\n" + events(`{"n":1,"b":{"n":2}}`), found(2)},
		"a rise between lines":    {events("{\"n\":1,\ndata: \"b\":{\"n\":2}}"), found(2)},
		"a rise in half an event": {events(`{"n":1}`) + `data: {"n":2,`, found(2)},

		"a fall between events":       {events(`{"n":9}`, `{"n":2}`, `{"n":0}`), fallen(9)},
		"a fall without a blank line": {events(`{"n":9}`) + `data: {"n":2}`, fallen(9)},
		"a fall within an event":      {events(`{"n":9}`, `{"a":{"n":2},"n":9,"b":{"n":2}}`), found(9)},
		"a fall to 0":                 {events(`{"n":9}`, `{"n":0}`), found(9)},
		"a fall in a list":            {events(`{"n":9}`, `{"a":[{"n":2}]}`), found(9)},
		"a fall before the total":     {events(`{"n":9}`, `{"n":2}`, `{"n":11}`), risen(11)},

		"an invalid number": {events(`{"n":1000000001}`, `{}`), Numbers{HasInvalid: true}},
	} {
		t.Run(name, func(t *testing.T) { wantInAnyForm(t, "n", c.body, c.want) })
	}
}

// wantInAnyForm searches a body with each kind of line break, split into chunks of every size.
func wantInAnyForm(t *testing.T, field, body string, want Numbers) {
	t.Helper()
	for _, lineBreak := range []string{"\n", "\r\n", "\r"} {
		text := []byte(strings.ReplaceAll(body, "\n", lineBreak))
		for size := 1; size <= len(text); size++ {
			if got := search(field, text, size); got != want {
				t.Errorf("%q in parts of %d bytes: found %+v, want %+v", text, size, got, want)
				return
			}
		}
	}
}
