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

// requiredTexts returns texts that the line of each matching event contains. Most filters have no index, and looking
// for their text is much faster than parsing each line.
func requiredTexts(q audit.Query) (texts [][]byte) {
	starts := []string{
		q.ProxyRequestID, q.UserID, mask.CommonStart(q.LockKey), mask.CommonStart(q.LockPrefix), q.PathPrefix, q.KeyID, q.ProjectID,
		q.Client, q.Upstream, q.Plan, q.Route, q.Operation,
	}

	for _, start := range starts {
		if end := strings.IndexFunc(start, jsonline.HidesLine); end >= 0 { // 0.11.0 didn't escape these, so lines differ from here on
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

// startText returns the JSON of a string that begins like this.
func startText(start string) []byte { return bytes.TrimSuffix(jsonline.Encode(start), []byte("\"\n")) }

// statusTexts returns texts of which the line of each matching event contains one.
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

// containsAny reports whether a line contains one of the texts, or there are none.
func containsAny(line []byte, texts [][]byte) bool {
	return len(texts) == 0 || slices.ContainsFunc(texts, func(text []byte) bool { return bytes.Contains(line, text) })
}
