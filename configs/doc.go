// Package configs reads the settings of the gateway from the environment.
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
//
// # Text around a secret
//
// A line of the secret file that looks like a comment is never a secret. But a random secret that happens to begin with //,
// ; or -- still works. One that begins with # works only as the file's only line.
//
// If a secret, GATEWAY_JWT_ISSUER or GATEWAY_JWT_AUDIENCE has quotes, spaces or a comment around it, the gateway warns,
// signs with the whole text, and accepts the bare value too.
package configs
