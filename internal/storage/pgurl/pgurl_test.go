package pgurl

import (
	"strings"
	"testing"
)

func TestRedact_RemovesCredentialsOrRejectsTheURL(t *testing.T) {
	for url, want := range map[string]string{ // an empty want means that the URL is invalid
		"postgres://db": "postgres://db",
		"postgresql://me:secret@db:5432/locks?sslmode=verify-full": "postgresql://db:5432/locks",
		"postgres://me:secret@db-1:5432,[::1]:5433,db-3/locks":     "postgres://db-1:5432,[::1]:5433,db-3/locks",
		"postgres:///locks?host=/run/postgresql&password=secret":   "postgres:///locks",
		"postgres://%2Frun%2Fpostgresql/locks":                     "postgres://%2Frun%2Fpostgresql/locks",
		"postgres://me%40corp:a#b:secret@db/":                      "postgres://db/",
		"postgres://me:1/secret@db/locks":                          "",
		"postgres://me:a@secret@db/locks":                          "",
		"postgres://me:1?secret=a@db/locks":                        "",
		"postgres://me:secret/locks":                               "",
		"postgres://db/locks&password=secret":                      "",
		"postgres://db/locks?sslmode=require?password=secret":      "",
		"postgres://db/locks?password=a&secret":                    "",
		"postgres://db/locks?password=a&my-secret=b":               "",
		"postgres://db?password=a@secret":                          "",
		"host=db password=secret":                                  "",
		"":                                                         "",
	} {
		got, err := Redact(url)
		if got != want || (err == nil) != (want != "") || err != nil && strings.Contains(err.Error(), "secret") {
			t.Errorf("Redact(%q) = %q, %v; want %q, and no secret in any error", url, got, err, want)
		}
	}
}

func TestRedact_NamesTheMistake(t *testing.T) {
	for url, want := range map[string]string{
		"postgres://me:secret@db/locks/":                   "followed by a slash",
		"postgres://db/locks/?sslmode=require":             "followed by a slash",
		"postgres://db/locks&password=secret":              "must follow ?, not &",
		"postgres://db/locks?sslmode=require?password=a":   "separated by &, not ?",
		"postgres://me:a@secret@db/locks":                  "must be encoded as %40",
		"postgres://db/locks?sslmode":                      "sslmode has no value: use the form NAME=VALUE",
		"postgres://me:1/secret@db/locks":                  "invalid URL; use",
		"postgres://db/locks?ssl-mode=disable":             "unknown option ssl-mode: use sslmode",
		"postgres://db/locks?password=a&Connect-Timeout=5": "unknown option Connect-Timeout: use connect_timeout",
		"postgres://db/locks?lock-timeout=5":               "unknown option lock-timeout: write its name with _",
		"postgres://db/locks?options=-c%20a=b":             "= in the value of options must be encoded as %3D",
	} {
		if _, err := Redact(url); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Redact(%q): got the error %v, want one containing %q", url, err, want)
		}
	}
}

func TestSetsSearchPath(t *testing.T) {
	for query, want := range map[string]bool{
		"?search_path=staging": true, "?sslmode=require&options=-c%20search_path%3Dprod": true, "?options=--SEARCH_PATH%3Dprod": true,
		"": false, "?application_name=search_path": false,
	} {
		if got := SetsSearchPath("postgres://db/locks" + query); got != want {
			t.Errorf("SetsSearchPath with the query %q = %t, want %t", query, got, want)
		}
	}
}
