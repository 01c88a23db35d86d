package proxy

// recheckBeforeSend verifies the filters, the lock and the fence immediately before each attempt, after all waiting is
// over. Nothing slow may run between the fence check and the send.
func (x *exchange) recheckBeforeSend() error {
	err := x.checkFilters()
	if err == nil {
		err = x.recheckLock()
	}
	if err == nil {
		err = x.recheckFence()
	}
	x.times.wasRefused = err != nil
	return err
}

// recheckLock checks the request against a lock that a reload has added to its route. It covers two cases that
// recheckAfterWait doesn't: waiting for the body after 100 Continue, and waiting for a connection.
func (x *exchange) recheckLock() error {
	routes := x.proxy.routes()
	if !routes.hasLocks || routes == x.route.routeSet || x.sendStarted {
		return nil
	}

	current, err := routes.find(routes.describe(&x.client.Request.Header, x.record))
	if err != nil || current.Lock.Value == "" {
		return err
	}

	x.hasNewLock = true
	x.lifetime.CostIsFinal() // undo any earlier beginAttempt, which lets the supervisor read the record
	return x.proxy.admission.Readmit(x.client, x.record, current.Effective)
}

// recheckFence confirms the request's fence, if it has one.
func (x *exchange) recheckFence() error {
	if !x.record.Has.Fence {
		return nil
	}

	began := x.elapsed()
	err := x.proxy.admission.CheckFence(x.client, x.record)
	x.times.fence += x.elapsed() - began
	return err
}
