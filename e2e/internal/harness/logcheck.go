package harness

import (
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
)

// AddSecret registers a string that must not appear in the logs. Clients register their credentials and lock tokens
// automatically.
func (g *Gateway) AddSecret(secret string) { g.traffic.addSecret(secret) }

// FindSecret returns a registered secret that appears in text, or "" if there is none.
func (g *Gateway) FindSecret(text string) string { return g.traffic.findSecret(text) }

// AnsweredIDs returns the IDs of the lock requests that the current process has responded to.
func (g *Gateway) AnsweredIDs() (ids []string) {
	for _, a := range g.traffic.answeredSoFar() {
		ids = append(ids, a.requestID)
	}
	return ids
}

// WantNoCrash fails the test if a service log shows a data race, a panic or a stack trace.
func WantNoCrash(t testing.TB, log string) {
	t.Helper()
	for _, alarm := range []string{"DATA RACE", "panic", "goroutine "} {
		if strings.Contains(log, alarm) {
			t.Errorf("%s in the gateway:\n%s", alarm, log)
		}
	}
}

// checkLogs checks the process's output. Each line must be a JSON object, and no line may show a data race, panic or
// secret. Every lock request that got a response must have an audit line, unless the process was killed within a second
// of responding.
func (g *Gateway) checkLogs() {
	g.t.Helper()
	stdout, stderr := g.Stdout.String(), g.Stderr.String()
	WantNoCrash(g.t, stderr)
	if g.isDev {
		return // `gateway dev` prints plain text and an API key, so the checks below would fail
	}

	for _, line := range CompleteLines(stderr) {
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

// unaudited returns the IDs of requests with no audit line, ignoring those in the last second before a kill.
func (g *Gateway) unaudited(answered []lockResponse) (ids []string) {
	g.t.Helper()
	if g.isDev {
		return nil
	}
	audited, summarized := map[string]bool{}, 0
	for _, line := range CompleteLines(g.Stdout.String()) {
		if n := SummarizedRequests(line); n > 0 {
			summarized += n
		} else {
			audited[AuditedID(g.t, line)] = true
		}
	}

	for _, a := range answered {
		isJustBeforeKill := !g.killed.IsZero() && g.killed.Sub(a.at) < time.Second
		if g.Settings["GATEWAY_AUDIT_LOG"] != "" || audited[a.requestID] || isJustBeforeKill {
			continue
		}
		if summarized--; summarized < 0 {
			ids = append(ids, a.requestID)
		}
	}
	return ids
}

// SummarizedRequests returns the number of requests that a summary audit line covers, or 0 for an ordinary single-request line.
func SummarizedRequests(line string) int {
	if !strings.Contains(line, `"requests"`) {
		return 0 // common case: avoid parsing the line twice
	}
	r, _ := ParseRecord(line)
	n, _ := r["requests"].(float64)
	return int(n)
}

// traffic records what clients sent and received so that the logs can be checked against it.
type traffic struct {
	mu       sync.Mutex
	secrets  map[string]bool    // credentials and signing secrets
	tokens   map[uuid.UUID]bool // lock tokens
	answered []lockResponse     // responses to lock requests since the last start
}

// lockResponse records when a lock request got its response.
type lockResponse struct {
	requestID string
	at        time.Time
}

// addSecret adds a credential or a signing secret.
func (tr *traffic) addSecret(text string) {
	const shortest = 16 // shorter strings could match by accident
	tr.mu.Lock()
	defer tr.mu.Unlock()
	if tr.secrets == nil {
		tr.secrets = map[string]bool{}
	}
	if len(text) >= shortest {
		tr.secrets[text] = true
	}
	// Logs may show a JWT's header and payload, but never its signature.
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
	tr.answered = append(tr.answered, lockResponse{requestID, time.Now()})
}

func (tr *traffic) answeredSoFar() []lockResponse {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	return slices.Clone(tr.answered)
}

func (tr *traffic) takeAnswered() (all []lockResponse) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	all = tr.answered
	tr.answered = nil
	return all
}

// findSecret returns a secret or lock token that appears in text, or "" if there is none.
func (tr *traffic) findSecret(text string) string {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	for secret := range tr.secrets {
		if strings.Contains(text, secret) {
			return secret
		}
	}

	// Scan by hand: under the race detector, a regular expression would take seconds on a long log.
	const digits = 32
	text = strings.ReplaceAll(text, "-", "")
	consecutive := 0
	for i := range len(text) {
		if consecutive++; !isHexDigit(text[i]) {
			consecutive = 0
		}
		if consecutive < digits {
			continue
		}
		if id := uuid.MustParse(text[i+1-digits : i+1]); tr.tokens[id] {
			return id.String()
		}
	}
	return ""
}

func isHexDigit(c byte) bool { return strings.IndexByte("0123456789abcdefABCDEF", c) >= 0 }
