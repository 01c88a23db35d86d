package e2e

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
)

// output is what a process writes. It can be read while the process runs.
type output struct {
	mu  sync.Mutex
	buf bytes.Buffer
}

func (o *output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.buf.Write(p)
}

func (o *output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.buf.String()
}

func (o *output) lines() []string { return completeLines(o.String()) }

func completeLines(text string) []string {
	end := strings.LastIndexByte(text, '\n')
	if end < 0 {
		return nil
	}
	return strings.Split(text[:end], "\n")
}

// traffic records what clients have sent and received, to check the logs against it.
type traffic struct {
	mu       sync.Mutex
	secrets  map[string]bool    // credentials and signing secrets
	tokens   map[uuid.UUID]bool // lock tokens
	answered []answer           // to lock requests since the last start
}

// answer is a response.
type answer struct {
	requestID string
	at        time.Time
}

// addSecret adds a credential or a signing secret.
func (tr *traffic) addSecret(text string) {
	const shortest = 16 // a shorter text could appear anywhere
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if tr.secrets == nil {
		tr.secrets = map[string]bool{}
	}
	if len(text) >= shortest {
		tr.secrets[text] = true
	}
	// Logs may show the rest of a token, but never the signature that makes it valid.
	if parts := strings.Split(text, "."); len(parts) == 3 && len(parts[2]) >= shortest {
		tr.secrets[parts[2]] = true
	}
}

func (tr *traffic) addToken(token string) {
	id, err := uuid.Parse(token)
	if err != nil || id == uuid.Nil {
		return // not a lock token
	}
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if tr.tokens == nil {
		tr.tokens = map[uuid.UUID]bool{}
	}
	tr.tokens[id] = true
}

func (tr *traffic) addAnswered(requestID string) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.answered = append(tr.answered, answer{requestID, time.Now()})
}

func (tr *traffic) answeredSoFar() []answer {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	return slices.Clone(tr.answered)
}

func (tr *traffic) takeAnswered() (all []answer) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	all, tr.answered = tr.answered, nil
	return all
}

// findSecret returns the first secret in a text, or "".
func (tr *traffic) findSecret(text string) string {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	for secret := range tr.secrets {
		if strings.Contains(text, secret) {
			return secret
		}
	}
	// With the race detector, a regular expression would take seconds for a long log.
	const digits = 32
	text = strings.ReplaceAll(text, "-", "")
	inARow := 0
	for i := range len(text) {
		if inARow++; !isHexDigit(text[i]) {
			inARow = 0
		}
		if inARow < digits {
			continue
		}
		if id := uuid.MustParse(text[i+1-digits : i+1]); tr.tokens[id] {
			return id.String()
		}
	}
	return ""
}

func isHexDigit(c byte) bool { return strings.IndexByte("0123456789abcdefABCDEF", c) >= 0 }

func TestTraffic_FindsSecrets(t *testing.T) {
	tr := &traffic{}
	tr.addSecret("header.claims.signature-of-both")
	tr.addToken("0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22")
	for text, want := range map[string]bool{
		"a credential header.claims.signature-of-both":       true,
		"its signature: signature-of-both":                   true,
		"the rest: header.claims":                            false,
		"a lock token 0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22":  true,
		"in upper case 0B8A9F0E-6F1D-4B3F-8F0C-2F4F4A1C9D22": true,
		"without dashes 0b8a9f0e6f1d4b3f8f0c2f4f4a1c9d22":    true,
		"a request id 0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d23":  false,
	} {
		if found := tr.findSecret(text) != ""; found != want {
			t.Errorf("%q: found %v, want %v", text, found, want)
		}
	}
}

// checkLogs checks everything the process wrote: no data race, no panic, no secret, one JSON object
// per line, and an audit line for every lock request that got a response. A kill may cost the lines
// of the last moment.
func (g *gateway) checkLogs() {
	g.t.Helper()
	stdout, stderr := g.stdout.String(), g.stderr.String()
	for _, alarm := range []string{"DATA RACE", "panic", "goroutine "} {
		if strings.Contains(stderr, alarm) {
			g.t.Errorf("%s in the gateway:\n%s", alarm, stderr)
		}
	}
	if g.command[0] != "serve" {
		return // `gateway dev` prints text, and a key
	}
	for _, line := range completeLines(stderr) {
		if !json.Valid([]byte(line)) {
			g.t.Errorf("the service log has a line that isn't JSON: %s", line)
		}
	}
	for _, id := range g.unaudited(g.traffic.takeAnswered()) {
		g.t.Errorf("request %s got a response, but has no audit line", id)
	}
	if secret := g.traffic.findSecret(stdout + stderr); secret != "" {
		g.t.Errorf("the secret %q is in the logs:\n%s%s", secret, stdout, stderr)
	}
}

// unaudited returns the ids of the requests that lack an audit line, but for those of the last second before a kill.
func (g *gateway) unaudited(answered []answer) (ids []string) {
	g.t.Helper()
	if g.command[0] != "serve" {
		return nil
	}
	audited, summarized := map[string]bool{}, 0
	for _, line := range completeLines(g.stdout.String()) {
		if n := summarizedRequests(line); n > 0 {
			summarized += n
		} else {
			audited[auditedID(g.t, line)] = true
		}
	}

	for _, a := range answered {
		isCutShort := !g.killed.IsZero() && g.killed.Sub(a.at) < time.Second
		if g.settings["GATEWAY_AUDIT_LOG"] != "" || audited[a.requestID] || isCutShort {
			continue
		}
		if summarized--; summarized < 0 {
			ids = append(ids, a.requestID)
		}
	}
	return ids
}

// summarizedRequests returns the number of requests that an audit line summarizes, or 0 if it is about
// one request.
func summarizedRequests(line string) int {
	if !strings.Contains(line, `"requests"`) {
		return 0 // most lines, which needn't be parsed twice
	}
	r, _ := parseRecord(line)
	n, _ := r["requests"].(float64)
	return int(n)
}

// auditedID returns the request id of an audit line, which must be its first member.
func auditedID(t testing.TB, line string) string {
	t.Helper()
	var r struct {
		ID string `json:"request_id"`
	}
	err := json.Unmarshal([]byte(line), &r)
	id := r.ID
	if err != nil || uuid.Validate(id) != nil || !strings.HasPrefix(line, `{"request_id":"`) {
		t.Errorf("an audit line isn't an object that starts with the request id: %s", line)
	}
	return id
}
