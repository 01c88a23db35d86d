//go:build !linux && !darwin && !windows

package disk

func free(string) (int64, error) { return Unknown, nil }
