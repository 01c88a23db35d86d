package manager

import (
	"encoding/json"
	"testing"
)

func TestMembers_StringQuotesANameReadably(t *testing.T) {
	var m Members
	if err := json.Unmarshal([]byte(`{"name": "AT\u0026T plan=\"pro\""}`), &m); err != nil {
		t.Fatal(err)
	}
	if got, want := m.String(), `name="AT&T plan=\"pro\""`; got != want {
		t.Errorf("String() = %s, want %s", got, want)
	}
}
