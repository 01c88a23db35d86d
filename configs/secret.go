package configs

// Secret redacts itself when it's printed, logged or encoded.
type Secret struct {
	// text is a pointer, so that it stays hidden even where fmt doesn't call String: in an unexported field of
	// another struct. There, fmt prints only the address.
	text  *string
	shown string // what is printed instead of the text
}

func newSecret(text string) Secret { return Secret{text: &text, shown: "[redacted]"} }

// Bytes returns a copy of the secret, or nil if it isn't set.
func (s Secret) Bytes() []byte {
	if s.text == nil {
		return nil
	}
	return []byte(*s.text)
}

// IsSet reports whether the secret is set; it may be empty.
func (s Secret) IsSet() bool { return s.text != nil }

// UnmarshalText sets the secret.
func (s *Secret) UnmarshalText(text []byte) error {
	*s = newSecret(string(text))
	return nil
}

// MarshalText redacts the secret for JSON and for both handlers of slog.
func (s Secret) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// GoString redacts the secret for %#v.
func (s Secret) GoString() string { return "configs.Secret(" + s.String() + ")" }

// String returns "[redacted]", or what may be shown of a URL. It's empty if nothing is configured.
func (s Secret) String() string { return s.shown }
