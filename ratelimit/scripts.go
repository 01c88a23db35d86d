package ratelimit

import _ "embed"

// Script is the Lua version of Take. It defines take() and take_caller().
//
//go:embed window.lua
var Script string

// LimitsScript is the Lua version of TakeCaller and of blocks. It runs after Script. It's separate, so that a script for
// lock requests doesn't pay for it. It's exported only for the Redis store, and its functions may change.
var LimitsScript = limitsScript + blockScript

// TotalsScript is the rule for Totals. Like LimitsScript, it's exported only for the Redis store.
//
//go:embed totals.lua
var TotalsScript string

var (
	//go:embed limits.lua
	limitsScript string
	//go:embed block.lua
	blockScript string
)
