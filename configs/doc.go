// Package configs parses the GATEWAY_* environment variables, for programs that embed the gateway.
// Call [Load], and pass the [Settings] to gateway.New in Config.Settings. Quotas and routes are in
// [github.com/project-locks/gateway/configs/policy].
//
// [Load] checks all settings and the files they name, and reports every problem at once. It opens no
// listener, creates no file and connects to no store, so a valid setting can still fail later: the
// port may be in use. Each error names the variable, the problem and what to do, and never quotes
// a secret. A [Secret] redacts itself.
//
// Files may change while the gateway runs: [Settings.FollowKeys] and [OpenCertificate] follow them,
// and package policy follows the policy file.
//
// The tables in docs/reference/settings.md are generated from the tags of [Settings].
package configs
