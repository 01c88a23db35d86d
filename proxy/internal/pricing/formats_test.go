package pricing

import (
	"os"
	"testing"
)

// The files in testdata are made-up responses in the formats of common model servers.
func TestSearch_ReadsTheFormatsOfModelServers(t *testing.T) {
	const messages = "input_tokens + cache_creation_input_tokens + cache_read_input_tokens + 5*output_tokens"
	for _, c := range []struct {
		file, field string
		want        Numbers
	}{
		{"chat.sse", "total_tokens", found(14)},
		{"chat-without-usage.sse", "total_tokens", Numbers{}},
		{"responses.sse", "total_tokens", found(31)},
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

		for _, size := range []int{1, 7, len(body)} {
			if got := search(c.field, body, size); got != c.want {
				t.Errorf("%s in parts of %d bytes: found %+v, want %+v", c.file, size, got, c.want)
			}
		}
	}
}
