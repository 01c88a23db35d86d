package pgurl

import (
	"fmt"
	"regexp"
	"strings"
)

// options maps each driver option to a description of its valid values, or to "" if no advice is needed.
var options = map[string]string{
	"connect_timeout":      "a whole number of seconds, like connect_timeout=5",
	"port":                 "a number from 1 to 65535",
	"sslmode":              "disable, allow, prefer, require, verify-ca or verify-full",
	"sslcertmode":          "disable, allow or require",
	"channel_binding":      "disable, prefer or require",
	"target_session_attrs": "any, or leave it out: the gateway finds the primary automatically",
	"min_protocol_version": "3.0, 3.2 or latest",
	"max_protocol_version": "3.0, 3.2 or latest, and no less than min_protocol_version",

	"application_name": "", "dbname": "", "host": "", "options": "", "passfile": "", "password": "", "require_auth": "",
	"sslcert": "", "sslkey": "", "sslnegotiation": "", "sslpassword": "", "sslrootcert": "", "sslsni": "", "user": "",
}

// Spelling returns the option that differs from name only in case, dashes and underscores, or "" if there is none.
func Spelling(name string) string {
	plain := strings.NewReplacer("-", "", "_", "").Replace
	for known := range options {
		if strings.EqualFold(plain(known), plain(name)) {
			return known
		}
	}
	return ""
}

// rejection extracts the option's name from the driver's message about an invalid value.
var rejection = regexp.MustCompile(`(?:invalid|unknown|cannot parse) (\w+)|(\w+) (?:is invalid|too small)`)

// ExplainValue rewrites a driver error message about an invalid value to say what is allowed. Other messages are
// returned unchanged.
func ExplainValue(message string) string {
	found := rejection.FindStringSubmatch(message)
	if found == nil {
		return message
	}

	name := found[1] + found[2] // only one of the two groups matches
	switch {
	case options[name] != "":
		return fmt.Sprintf("%s is invalid; use %s", name, options[name])
	case strings.HasPrefix(name, "pool_"), strings.HasSuffix(name, "_capacity"), name == "default_query_exec_mode":
		return name + " is invalid; leave it out, because the gateway manages its connections itself"
	}
	return message
}

var (
	validOption = regexp.MustCompile(`^` + option + `$`)
	plainName   = regexp.MustCompile(`^[A-Za-z][\w-]{0,39}$`)
)

// optionMistake describes the first option that isn't a valid NAME=VALUE pair. If that option follows a password
// option, it may really be part of the password. In that case, the message includes its name only if it's a known
// option.
func optionMistake(query string) string {
	afterPassword := false
	for pair := range strings.SplitSeq(query, "&") {
		name, _, hasValue := strings.Cut(pair, "=")
		if validOption.MatchString(pair) {
			afterPassword = afterPassword || strings.Contains(strings.ToLower(name), "password")
			continue
		}

		known := Spelling(name)
		mayBeSecret := known == "" && (afterPassword || !plainName.MatchString(name))
		switch {
		case mayBeSecret:
			return "an option isn't in the form NAME=VALUE"
		case known != "" && known != name:
			return fmt.Sprintf("unknown option %s: use %s", name, known)
		case !hasValue:
			return fmt.Sprintf("the option %s has no value: use the form NAME=VALUE", name)
		case strings.Contains(name, "-"):
			return fmt.Sprintf("unknown option %s: write its name with _ instead of -, or leave it out", name)
		default:
			return fmt.Sprintf("= in the value of %s must be encoded as %%3D", name)
		}
	}
	return "an option isn't in the form NAME=VALUE"
}
