package subprocess

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// adoptOrphans makes this process the parent of its descendants whose parent has ended.
func adoptOrphans() { _ = unix.Prctl(unix.PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0) }

// rename changes the name by which tools like killall find this process.
func rename(name string) { _ = os.WriteFile("/proc/self/comm", []byte(name), 0) }

// killWithThread makes the system kill a process when the thread that has started it ends.
func killWithThread(attributes *syscall.SysProcAttr) { attributes.Pdeathsig = syscall.SIGKILL }

// scanProcesses reads all processes of the machine, and returns a function that finds the children of this
// process or of a descendant.
func scanProcesses() (childrenOf func(parent int) []process) {
	children := map[int][]process{}
	var all procfs.Procs
	if hasChildren() { // skip the costly scan if possible: a machine may start hundreds of commands at once
		all, _ = procfs.AllProcs()
	}

	for _, entry := range all {
		if p, parent, ok := readProcess(entry.PID); ok {
			children[parent] = append(children[parent], p)
		}
	}
	return func(parent int) []process { return children[parent] }
}

// hasChildren reports whether this process has children. It doesn't reap them.
func hasChildren() bool {
	err := unix.Waitid(unix.P_ALL, 0, new(unix.Siginfo), unix.WEXITED|unix.WNOHANG|unix.WNOWAIT|unix.WALL, nil)
	return !errors.Is(err, unix.ECHILD)
}

// listChildren returns the children of a process from the kernel's lists. That's far cheaper than scanProcesses, but
// it may miss a child while another one ends, and some kernels don't have these lists.
func listChildren(parent int) (children []process) {
	lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", parent))
	for _, list := range lists {
		text, _ := os.ReadFile(list) // fails if the thread has ended meanwhile
		for word := range strings.FieldsSeq(string(text)) {
			id, _ := strconv.Atoi(word)
			if child, _, ok := readProcess(id); ok {
				children = append(children, child)
			}
		}
	}
	return children
}

// readProcess returns a process and the id of its parent. ok is false if the process has ended.
func readProcess(id int) (p process, parent int, ok bool) {
	entry, err := procfs.NewProc(id)
	if err != nil {
		return p, 0, false
	}

	stat, err := entry.Stat()
	ended := stat.State == "Z" && stat.NumThreads <= 1 // State only describes the first thread, and others may still run
	return process{id: id, group: stat.PGRP, session: stat.Session, name: stat.Comm}, stat.PPID, err == nil && !ended
}
