package host

// Remembered returns the number of links and topics for which Run keeps a sync or an observation.
func Remembered(m *Monitor) int {
	m.mu.Lock()
	h := m.running
	m.mu.Unlock()

	h.observations.mu.Lock()
	defer h.observations.mu.Unlock()
	return h.syncs.Len() + len(h.observations.byTopic)
}
