//go:build !linux && !darwin

package boltstore

import "github.com/project-locks/gateway/internal/audit/history"

// freeDisk reports unlimited space, because the real figure isn't available on this platform.
func freeDisk(string) int64 { return history.Unlimited }
