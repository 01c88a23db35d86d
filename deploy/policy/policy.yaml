# The policy for compose.yaml. The gateway picks up changes without a restart.
default:
  locks_per_minute: 600
unlisted_projects: allow # deny refuses every project that has no entry under projects; list yours first
projects:
  6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11:
    name: example
    locks_per_minute: 1200
    requests_per_minute: 60
