// Package configs parses the GATEWAY_* environment variables for programs that embed the gateway. Call [Load] and pass
// the resulting [Settings] to gateway.New as Config.Settings. For quotas and routes, see
// [github.com/project-locks/gateway/configs/policy].
//
// [Load] validates all settings and the files they refer to, and reports all problems together. It doesn't open
// listeners, create files or connect to a store, so a valid setting can still fail later, for example if the port is in
// use. Each error gives the variable, the problem and the fix, and never quotes a secret. A [Secret] redacts itself.
//
// Files may change while the gateway is running. [Settings.FollowKeys] and [OpenCertificate] reload keys and
// certificates, and package policy reloads the policy file.
//
// The tables in docs/reference/settings.md are generated from the struct tags of [Settings].
package configs
