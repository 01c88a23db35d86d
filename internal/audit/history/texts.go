package history

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"github.com/project-locks/gateway/audit"
	"github.com/project-locks/gateway/internal/credential/mask"
	"github.com/project-locks/gateway/internal/text/jsonline"
)

// requiredTexts returns substrings that every matching line must contain. Most filters have no index, and a substring
// search is much faster than parsing each line.
func requiredTexts(q audit.Query) (texts [][]byte) {
	starts := []string{
		q.ProxyRequestID, q.UserID, mask.PrefixBeforeCredential(q.LockKey), mask.PrefixBeforeCredential(q.LockPrefix), q.PathPrefix, q.KeyID, q.ProjectID,
		q.Client, q.Upstream, q.Plan, q.Route, q.Operation,
	}

	for _, start := range starts {
		if end := strings.IndexFunc(start, jsonline.HidesLine); end >= 0 { // 0.11.0 didn't escape these characters, so match only what precedes them
			start = start[:end]
		}
		if start != "" {
			texts = append(texts, startText(start))
		}
	}
	if q.Status != 0 {
		texts = append(texts, statusText(q.Status))
	}
	return texts
}

// startText returns start as a JSON string without the closing quote, for prefix matching.
func startText(start string) []byte { return bytes.TrimSuffix(jsonline.Encode(start), []byte("\"\n")) }

// statusTexts returns one substring per status in q.AnyStatus. A matching line must contain one of them.
func statusTexts(q audit.Query) (texts [][]byte) {
	for _, status := range q.AnyStatus {
		texts = append(texts, statusText(status))
	}
	return texts
}

func statusText(status int) []byte { return []byte(`"status":` + strconv.Itoa(status)) }

func containsAll(line []byte, texts [][]byte) bool {
	for _, text := range texts {
		if !bytes.Contains(line, text) {
			return false
		}
	}
	return true
}

// containsAny reports whether line contains any of texts. It returns true if texts is empty.
func containsAny(line []byte, texts [][]byte) bool {
	return len(texts) == 0 || slices.ContainsFunc(texts, func(text []byte) bool { return bytes.Contains(line, text) })
}
