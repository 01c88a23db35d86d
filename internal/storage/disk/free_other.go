//go:build !linux && !darwin && !windows

package disk

func measure(string) (Space, error) { return Space{Free: Unknown, Size: Unknown}, nil }
