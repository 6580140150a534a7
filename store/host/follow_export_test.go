package host

import "sync"

// HoldFollower makes the follower wait right after it has started the next duties of a mirror topic, as a busy
// processor can. Virtual time stands still from then until release, which may be called more than once.
func HoldFollower(m *Monitor) (release func()) {
	m.mu.Lock()
	defer m.mu.Unlock()

	m.running.failed.mu.Lock()
	return sync.OnceFunc(m.running.failed.mu.Unlock)
}
