package command

const introduction = `gateway serves distributed locks over HTTP. As a reverse proxy, it checks API
keys and JWTs, enforces rate limits and quotas, and keeps an audit log.
`

// overview is what "gateway --help" prints after the introduction. It groups commands by the configuration they need.
// Tests check that it lists every command and stays within length and width limits.
const overview = `Try it:
  dev                          start with a local store and show what to try

Work under a lock, with LOCKS_URL and LOCKS_KEY:
  run NAME -- COMMAND          run a command on only one machine at a time
  locks, locks show|free       list held locks; show or free one
  locks acquire|renew|release  hold a lock across pipeline steps
  jobs forget                  stop watching a retired job

Manage customers in a registry, with LOCKS_URL and a manager's LOCKS_KEY:
  project add|remove|restore   register or remove a customer; bring one back
  project set|suspend|resume   update a customer; block or unblock its requests
  project show|list|changes    show or list customers; see who changed what
  key issue|update|revoke      issue, cap or revoke a customer's API key
  key usage|import             show a key's daily usage; migrate existing keys

Monitor through any gateway's admin listener:
  status                       what needs attention; fails if it's urgent
  traffic                      what is slow or failing, and for whom
  audit                        find events by request id, lock or project
  usage                        what each project has used
  jobs, key list               scheduled jobs; API keys that have been used

Run a gateway, with its settings (see docs/reference/settings.md):
  serve, check, health         start it; check its setup; probe readiness
  policy check|explain|schema  check or explain a policy; print its schema
  key create|inspect           sign an API key; show what a key allows
  store copy                   migrate or back up leases and usage
  registry import|copy|accept  populate the registry; accept lost changes
  locks free-all               free a project's locks directly in the store

Add -h to any command to learn more. Other commands: version, completion
`
