package replstore

// session is a client's latest write.
type session struct {
	Seq   int
	Found bool // the write's result
}

// write replicates a command, and waits until it is applied or the leader is deposed.
func (r *Replica) write(cmd command) response {
	r.mu.Lock()
	if !r.leading {
		r.mu.Unlock()
		return response{}
	}
	waiter := make(chan response, 1)
	r.waiters[r.propose(cmd)] = waiter
	r.mu.Unlock()
	resp := <-waiter
	if resp.OK {
		r.config.at("responding")
	}
	return resp
}

// read returns a value without a log entry, by the read index method (section 6.4 of Ongaro's dissertation).
func (r *Replica) read(key string) response {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.leading {
		return response{}
	}
	// A new leader's commit index may lag behind writes that the last leader has acknowledged.
	index := max(r.commit, r.first)
	if r.config.Bug == EarlyRead {
		index = r.commit
	}
	term := r.term()
	r.round++
	round := r.round
	r.wakeFollowers()
	for r.term() == term {
		if r.confirmed(round) && r.applied >= index {
			value, found := r.values[key]
			return response{OK: true, Value: value, Found: found}
		}
		r.changed.Wait()
	}
	return response{}
}

// confirmed reports whether a majority has accepted this leader since a round of reads began.
func (r *Replica) confirmed(round int) bool {
	count := 1
	for _, f := range r.followers {
		if f.round >= round {
			count++
		}
	}
	return count >= r.quorum()
}

// applyCommitted applies entries as they are committed. It releases the lock after each, so that a backlog does not
// delay heartbeats.
func (r *Replica) applyCommitted() {
	for {
		r.mu.Lock()
		for r.applied >= r.commit {
			r.changed.Wait()
		}
		r.applied++
		resp := r.apply(r.log.entry(r.applied).Command)
		r.reportValues()
		if waiter, ok := r.waiters[r.applied]; ok {
			waiter <- resp
			delete(r.waiters, r.applied)
		}
		if r.needsSnapshot() {
			signal(r.snapshotDue)
		}
		r.changed.Broadcast()
		r.mu.Unlock()
		r.config.at("applied")
	}
}

// apply performs a command, unless it is a retry of one that has been performed.
func (r *Replica) apply(cmd command) response {
	if last := r.sessions[cmd.Client]; cmd.Seq <= last.Seq {
		// A leader's first entry also ends here, since its sequence number is zero.
		return response{OK: true, Found: last.Found}
	}
	old, found := r.values[cmd.Key]
	switch cmd.Op {
	case "put":
		r.values[cmd.Key] = cmd.Value
	case "append":
		r.values[cmd.Key] = old + cmd.Value
	case "delete":
		delete(r.values, cmd.Key)
	}
	r.sessions[cmd.Client] = session{Seq: cmd.Seq, Found: found}
	return response{OK: true, Found: found}
}

func (r *Replica) reportValues() {
	if r.config.OnApply != nil {
		r.config.OnApply(r.applied, r.values)
	}
}
