package configs

import (
	"strings"
	"testing"
)

func TestLoad_AsksForASecretOnlyIfAValidPolicyHasNoIssuers(t *testing.T) {
	for text, wantsSecret := range map[string]bool{"{}": true, "issuers: {ci: {audiense: a}}": false, "isuers: {ci: {}}": false} {
		_, err := Load(map[string]string{"GATEWAY_POLICY_FILE": file(t, "policy.yaml", text)})
		if err == nil || strings.Contains(err.Error(), noKey) != wantsSecret {
			t.Errorf("policy %s: got %v, want an error (asking for a secret: %t)", text, err, wantsSecret)
		}
	}
}
