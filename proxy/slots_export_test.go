package proxy

// Queue returns how many ordinary requests wait for a slot, and how many were lost, up to overloadLosses.
func (p *Proxy) Queue() (waiting, lost int) {
	for _, service := range p.routes().services {
		s := service.slots[kindRequest]
		s.mu.Lock()
		for _, q := range s.queues {
			waiting += len(q.waiting)
		}
		for _, at := range s.losses {
			if !at.IsZero() {
				lost++
			}
		}
		s.mu.Unlock()
	}
	return waiting, lost
}
