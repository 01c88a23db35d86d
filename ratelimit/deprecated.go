package ratelimit

import _ "embed"

// ForwardedScript is the Lua version of the limit per caller and day, and of blocks. It runs after Script.
//
// Deprecated: It doesn't know a charge's Limits. Use [TakeCaller].
var ForwardedScript = dayScript + blockScript

//go:embed deprecated.lua
var dayScript string

// Account identifies a Window.
//
// Deprecated: Use [Key].
type Account = Key

// Account returns the key of the window that the request is counted in.
//
// Deprecated: Use [Charge.Key].
func (c Charge) Account() Account { return c.Key() }
