//go:build unix && !linux

package subprocess

import "syscall"

// These functions need Linux. On other systems, only the command's process group ends with the supervisor.

func adoptOrphans() {}

func rename(string) {}

func killWithThread(*syscall.SysProcAttr) {}

func scanProcesses() (childrenOf func(parent int) []process) { return listChildren }

func listChildren(int) []process { return nil }
