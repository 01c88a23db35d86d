// Package inuse keeps a gateway from serving without the audit history, the registry or the policy file that the other
// gateways on its store use. Without the history, its requests would be missing from bills. Without the registry, it
// would accept revoked keys. Without the policy, it would forward every path for every project, free of charge, and
// an app would open its routes to every project.
//
// A gateway records in the lock store which of them it uses, but only once it's serving and has reached them, so a
// failed start affects no other gateway. Only their names are stored, because a URL may hold a password, and one server
// can have several URLs.
//
// A gateway that leaves one unset refuses requests only if the name is already there when it starts, or when the store
// first responds. A name that appears later causes a warning, so a rollout that adds a setting stops no running gateway.
//
// Nothing removes a part's name, or one misconfigured gateway could lift the protection for all. To stop using a part,
// the operator sets its variable to a value that says so; see [Part.OptOut].
package inuse

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/project-locks/gateway/configs"
)

// Part is something that all gateways on a store must share.
type Part struct {
	Name     string // name in the store; must never change
	Variable string // the setting that configures the part
	Field    string // the field of gateway.Config that can replace Variable in an error; may be empty
	Role     string // who must share the part: "gateway", which includes apps, or "app"
	OptOut   string // advice for an operator who has stopped using the part

	KnowsCallers bool // true if a gateway may need the part to accept a key, its issuer or its project
}

// The parts.
var (
	History = Part{
		Name: "audit_history", Variable: "GATEWAY_AUDIT_HISTORY", Role: "gateway",
		OptOut: "to keep usage in the lock store instead, copy it there, then set GATEWAY_AUDIT_HISTORY=store (see docs/usage.md#moving-usage)",
	}
	Registry = Part{
		Name: "registry", Variable: "GATEWAY_REGISTRY", Role: "gateway", KnowsCallers: true,
		OptOut: "to stop using the registry instead, block its revoked keys and its suspended and removed projects in the policy file, " +
			"then set GATEWAY_REGISTRY=off (see docs/registry.md#turning-it-off)",
	}
	Policy = Part{
		Name: "policy", Variable: "GATEWAY_POLICY_FILE", Role: "gateway", KnowsCallers: true,
		OptOut: "to forward every path for every project without quotas, prices or suspensions, set it to a file that contains only {}",
	}

	// AppPolicy differs from Policy so that an app without a policy can share a store with a proxy that has one.
	AppPolicy = Part{
		Name: "app_policy", Variable: "GATEWAY_POLICY_FILE", Field: "Config.PolicyFile", Role: "app", KnowsCallers: true,
		OptOut: "if this app needs no routes, quotas, prices or suspensions, set it to a file that contains only {}",
	}
)

// Recorded returns the parts among a store's names.
func Recorded(names []string) []Part {
	return slices.DeleteFunc([]Part{History, Registry, Policy, AppPolicy}, func(part Part) bool { return !slices.Contains(names, part.Name) })
}

// Setting returns the part's variable, and the field that can replace it.
func (p Part) Setting() string {
	if p.Field == "" {
		return p.Variable
	}
	return p.Variable + " or " + p.Field
}

// Explain returns the error text for a gateway that lacks the part.
func (p Part) Explain() string {
	return fmt.Sprintf("%s: not set, although %[2]ss on this store have used it; set it as on those %[2]ss, or, %s", p.Setting(), p.Role, p.OptOut)
}

// warning returns the text for a running gateway whose next start would lack the part.
func (p Part) warning() string {
	return fmt.Sprintf("%s: not set, although another %[2]s on this store has used it, so this %[2]s will refuse requests "+
		"after its next start; set it as on that %[2]s, or, %s", p.Setting(), p.Role, p.OptOut)
}

// Parts sorts the parts by what a gateway's settings say about them. A part that is explicitly turned off is in neither list.
type Parts struct{ Used, Unset []Part }

// PartsOf returns the parts of any gateway or app. hasKeeper is true if it was given a place for its audit history,
// through either the settings or gateway.Config.AuditHistory.
func PartsOf(settings configs.Settings, hasKeeper bool) (parts Parts) {
	history := settings.AuditHistory
	switch isLockStore := history.URL.IsSet() && bytes.Equal(history.URL.Bytes(), settings.Store.Bytes()); {
	case isLockStore: // the same as "store"
	case hasKeeper:
		parts.Used = append(parts.Used, History)
	case !history.Memory && !settings.AuditHistorySet:
		parts.Unset = append(parts.Unset, History)
	}

	switch {
	case settings.RegistryOff, settings.RegistryIsDevDefault:
	case settings.Registry.Scheme != "":
		parts.Used = append(parts.Used, Registry)
	default:
		parts.Unset = append(parts.Unset, Registry)
	}
	return parts
}

// ForwardingPartsOf returns the additional parts of a gateway that has its own listener. Without GATEWAY_UPSTREAM it has
// none, because it then forwards only what a policy tells it to.
func ForwardingPartsOf(settings configs.Settings) Parts {
	if !settings.Upstream.IsSet() || settings.IsDev {
		return Parts{}
	}
	return policyParts(settings, Policy)
}

// AppPartsOf returns the additional parts of an app that uses Protect or a guard.
func AppPartsOf(settings configs.Settings) Parts { return policyParts(settings, AppPolicy) }

func policyParts(settings configs.Settings, part Part) Parts {
	if settings.PolicyFile == "" {
		return Parts{Unset: []Part{part}}
	}
	return Parts{Used: []Part{part}}
}

// Missing returns the unset parts that are among the recorded ones.
func (p Parts) Missing(recorded []Part) []Part {
	return slices.DeleteFunc(slices.Clone(p.Unset), func(part Part) bool { return !slices.Contains(recorded, part) })
}
