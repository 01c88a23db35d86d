// Package assembly builds a gateway from its parts, and closes them again. The root package is its public API.
//
// Start at open in gateway.go, which opens each part after those that it needs. Each other file connects one part.
// health.go has the one list of problems that /readyz, /gateways, the console and gateway status read.
package assembly
