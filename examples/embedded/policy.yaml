routes:
  /: {auth: {roles: [authenticated]}}
  /login: {auth: off, ip_requests_per_minute: 10}

unlisted_projects: deny
projects:
  6f1c1a52-8a53-4c2b-9a0e-0d3d6d0f4a11: {name: shop, requests_per_minute: 6000}

  # The app's own locks. A checkout takes two or three lock requests.
  0b8a9f0e-6f1d-4b3f-8f0c-2f4f4a1c9d22: {name: carts, locks_per_minute: 18000}
  3d2f7c1e-5b94-4e07-a6d8-91c4b0e5f733: {name: jobs, locks_per_minute: 600}
