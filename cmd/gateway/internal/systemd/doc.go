// Package systemd supports running under systemd. It sets journal priorities and determines which paths a unit's
// sandbox hides or makes read-only.
package systemd
