//go:build unix

package job

import (
	"os"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// The pause between two samples of a family doubles from firstSamplePause up to longestSamplePause.
const (
	firstSamplePause   = 50 * time.Millisecond
	longestSamplePause = time.Second
)

// process is a process that hasn't ended.
type process struct {
	id, group, session int
	name               string
}

// family finds the processes that belong to a command, also outside its process group. Commands like timeout,
// su and setsid start such processes.
//
// Daemons, which are orphans in another session, don't belong to the command. But a child with a session of its own
// looks like a daemon as soon as its parent is killed. So the family remembers the sessions of earlier members.
type family struct {
	mu       sync.Mutex
	sessions map[int]bool // ids of the sessions whose orphans belong to the command
	samples  [2][]process // the last two lists of members; the newer one may be from just after a parent was killed
}

func newFamily() *family {
	own, _ := unix.Getsid(0)
	return &family{sessions: map[int]bool{own: true}}
}

// members returns the processes of the command.
func (f *family) members() []process { return f.below(os.Getpid(), scanProcesses()) }

// below returns the members of the family. It searches below adopter, the process that adopts the command's orphans.
func (f *family) below(adopter int, childrenOf func(parent int) []process) (members []process) {
	f.mu.Lock()
	defer f.mu.Unlock()

	for _, child := range childrenOf(adopter) {
		if f.sessions[child.session] {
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
func (f *family) keep(members []process) {
	f.mu.Lock()
	defer f.mu.Unlock()

	for _, p := range members {
		f.sessions[p.session] = true
		f.sessions[p.id] = true // the id that its session would have after setsid
	}
}

// sample lists the members regularly until stop is closed, so that they are known if another program kills their
// parent. It doesn't call keep, because some of them may be about to become daemons.
func (f *family) sample(adopter int, stop <-chan struct{}) {
	for pause := firstSamplePause; ; pause = min(2*pause, longestSamplePause) {
		select {
		case <-stop:
			return
		case <-time.After(pause):
		}

		members := f.below(adopter, listChildren)
		f.mu.Lock()
		f.samples = [2][]process{f.samples[1], members}
		f.mu.Unlock()
	}
}

// keepSampled calls keep for the members in the last two samples.
func (f *family) keepSampled() {
	f.mu.Lock()
	members := slices.Concat(f.samples[:]...)
	f.mu.Unlock()
	f.keep(members)
}
