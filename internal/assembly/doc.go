// Package assembly wires a gateway's components together and shuts them down. The root package is its public API.
//
// Start reading at Gateway.open in gateway.go, which opens the components in dependency order. The other files each
// wire up one component. health.go builds the single list of problems used by /readyz, /gateways, the console and the
// gateway status command.
package assembly
