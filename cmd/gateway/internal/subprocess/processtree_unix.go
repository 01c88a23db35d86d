//go:build unix

package subprocess

import (
	"os"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// The interval between process tree samples starts at firstSamplePause and doubles up to longestSamplePause.
const (
	firstSamplePause   = 50 * time.Millisecond
	longestSamplePause = time.Second
)

// process describes a live process.
type process struct {
	id, group, session int
	name               string
}

// processTree finds the processes that belong to a command, including those outside its process group. Commands like
// timeout, su and setsid start such processes.
//
// Daemons, meaning orphans in another session, don't belong to the command. However, a child in its own session looks
// like a daemon as soon as its parent is killed, so the tree remembers the sessions of earlier members.
type processTree struct {
	mu       sync.Mutex
	sessions map[int]bool // ids of the sessions whose orphans belong to the command
	samples  [2][]process // last two member lists, since the newest may have been taken just after a parent was killed
}

func newProcessTree() *processTree {
	own, _ := unix.Getsid(0)
	return &processTree{sessions: map[int]bool{own: true}}
}

// members returns the processes that belong to the command.
func (t *processTree) members() []process { return t.below(os.Getpid(), scanProcesses()) }

// below returns the members of the tree. It searches below adopter, the process that adopts the command's orphans.
func (t *processTree) below(adopter int, childrenOf func(parent int) []process) (members []process) {
	t.mu.Lock()
	defer t.mu.Unlock()

	for _, child := range childrenOf(adopter) {
		if t.sessions[child.session] {
			members = append(members, child)
		}
	}

	// Add all descendants. The loop also visits the members that it appends.
	for i := 0; i < len(members); i++ {
		members = append(members, childrenOf(members[i].id)...)
	}
	return members
}

// keep ensures that the given processes and their descendants remain members even if they are orphaned.
func (t *processTree) keep(members []process) {
	t.mu.Lock()
	defer t.mu.Unlock()

	for _, p := range members {
		t.sessions[p.session] = true
		t.sessions[p.id] = true // its session ID if it later calls setsid
	}
}

// sample periodically records the members until stop is closed, so that they can still be found if another program
// kills their parent. It doesn't call keep because some of them may be about to become daemons.
func (t *processTree) sample(adopter int, stop <-chan struct{}) {
	for pause := firstSamplePause; ; pause = min(2*pause, longestSamplePause) {
		select {
		case <-stop:
			return
		case <-time.After(pause):
		}

		members := t.below(adopter, listChildren)
		t.mu.Lock()
		t.samples = [2][]process{t.samples[1], members}
		t.mu.Unlock()
	}
}

// keepSampled calls keep for the members in the last two samples.
func (t *processTree) keepSampled() {
	t.mu.Lock()
	members := slices.Concat(t.samples[:]...)
	t.mu.Unlock()
	t.keep(members)
}
