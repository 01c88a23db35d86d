# /etc/gateway/policy.yaml: what each project may do. The gateway picks up changes without a restart.
default:
  locks_per_minute: 600
# unlisted_projects: deny # refuses every project that has no entry under projects; list yours first
# projects:
#   6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11:
#     name: billing
#     locks_per_minute: 1200
#     revoked_keys: [key_2026_01]
