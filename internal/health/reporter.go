package health

// Reporter is implemented by stores that track their own problems. Such problems become apparent only over several
// requests, so no single request's error reveals them.
type Reporter interface {
	// Problems returns the current problems. It does no I/O.
	Problems() []Problem
}

// Warner is implemented by stores that watch their server for risky setups.
type Warner interface {
	// Warnings returns the text of each current [SettingWarning]. It does no I/O.
	Warnings() []string
}
