//go:build unix

package subprocess

import (
	"os"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// The pause between two samples of a process tree doubles from firstSamplePause up to longestSamplePause.
const (
	firstSamplePause   = 50 * time.Millisecond
	longestSamplePause = time.Second
)

// process is a process that hasn't ended.
type process struct {
	id, group, session int
	name               string
}

// processTree finds the processes that belong to a command, also outside its process group. Commands like timeout,
// su and setsid start such processes.
//
// Daemons, which are orphans in another session, don't belong to the command. But a child with a session of its own
// looks like a daemon as soon as its parent is killed. So the tree remembers the sessions of earlier members.
type processTree struct {
	mu       sync.Mutex
	sessions map[int]bool // ids of the sessions whose orphans belong to the command
	samples  [2][]process // the last two lists of members; the newer one may be from just after a parent was killed
}

func newProcessTree() *processTree {
	own, _ := unix.Getsid(0)
	return &processTree{sessions: map[int]bool{own: true}}
}

// members returns the processes of the command.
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

// keep makes these processes, and all that they start, stay members even if they become orphans.
func (t *processTree) keep(members []process) {
	t.mu.Lock()
	defer t.mu.Unlock()

	for _, p := range members {
		t.sessions[p.session] = true
		t.sessions[p.id] = true // the id that its session would have after setsid
	}
}

// sample lists the members regularly until stop is closed, so that they are known if another program kills their
// parent. It doesn't call keep, because some of them may be about to become daemons.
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
