package disk

import (
	"os"
	"path/filepath"

	"golang.org/x/sys/windows"
)

func measure(path string) (Space, error) {
	if info, err := os.Stat(path); err == nil && !info.IsDir() { // Windows accepts only a directory
		path = filepath.Dir(path)
	}

	var available, size uint64
	name, err := windows.UTF16PtrFromString(path + `\`) // a network share needs the trailing separator
	if err == nil {
		err = windows.GetDiskFreeSpaceEx(name, &available, &size, nil)
	}
	if err != nil {
		return Space{}, &os.PathError{Op: "GetDiskFreeSpaceEx", Path: path, Err: err}
	}
	return Space{Free: int64(min(available, Unknown)), Size: int64(min(size, Unknown))}, nil
}
