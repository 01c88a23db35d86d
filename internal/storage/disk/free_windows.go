package disk

import (
	"os"
	"path/filepath"

	"golang.org/x/sys/windows"
)

func free(path string) (int64, error) {
	if info, err := os.Stat(path); err == nil && !info.IsDir() { // Windows accepts only a directory
		path = filepath.Dir(path)
	}

	var available uint64
	name, err := windows.UTF16PtrFromString(path + `\`) // a network share needs the trailing separator
	if err == nil {
		err = windows.GetDiskFreeSpaceEx(name, &available, nil, nil)
	}
	if err != nil {
		return 0, &os.PathError{Op: "GetDiskFreeSpaceEx", Path: path, Err: err}
	}
	return int64(min(available, Unknown)), nil
}
