//go:build !linux && !darwin

package boltstore

import "github.com/project-locks/gateway/internal/audit/history"

// freeDisk doesn't know the free space on this system.
func freeDisk(string) int64 { return history.Unlimited }
