package input

import (
	"errors"
	"testing"
)

func TestWithoutSetting_KeepsOtherNamesAndQuotedText(t *testing.T) {
	err := errors.Join(
		&SettingError{Name: "A", Err: errors.New(`can't open "A: file"`)},
		&SettingError{Name: "B", Err: errors.New("too long")},
	)

	const want = "can't open \"A: file\"\nB: too long"
	if got := WithoutSetting(err, "A").Error(); got != want {
		t.Errorf("WithoutSetting(%q, A) = %q, want %q", err, got, want)
	}
}
