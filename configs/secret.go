package configs

// Secret redacts itself when it's printed, logged or encoded.
type Secret struct {
	// text is a pointer to keep fmt from printing the secret. When a Secret is an unexported field of another struct,
	// fmt bypasses the String method and prints the raw fields. For a pointer, it prints only the address.
	text  *string
	shown string // printed in place of text
}

func newSecret(text string) Secret { return Secret{text: &text, shown: "[redacted]"} }

// Bytes returns a copy of the secret, or nil if it isn't set.
func (s Secret) Bytes() []byte {
	if s.text == nil {
		return nil
	}
	return []byte(*s.text)
}

// IsSet reports whether the secret is set, even if only to an empty value.
func (s Secret) IsSet() bool { return s.text != nil }

// UnmarshalText sets the secret.
func (s *Secret) UnmarshalText(text []byte) error {
	*s = newSecret(string(text))
	return nil
}

// MarshalText redacts the secret for JSON encoding and for slog's text and JSON handlers.
func (s Secret) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// GoString redacts the secret for %#v.
func (s Secret) GoString() string { return "configs.Secret(" + s.String() + ")" }

// String returns "[redacted]" or, for a URL, the parts that are safe to display. It returns "" if nothing is configured.
func (s Secret) String() string { return s.shown }
