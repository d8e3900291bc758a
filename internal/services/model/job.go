package services

// resume continues a job from the checkpoint that an earlier attempt left on this instance.
func (p *instance) resume(t *task) {
	_, saved := p.stored("job ", t.is.token)
	t.is.done = int32(min(saved, uint64(p.Job.Steps-1)))
	t.is.saved, t.is.round = t.is.done, t.is.done
}

// nextRound advances a job whose step or checkpoint calls have finished, and reports whether it has more to do.
func (p *instance) nextRound(t *task) bool {
	s := &t.is
	if int(s.step) > len(s.endpoint.steps) {
		p.save(t, uint64(s.done))
		s.saved, s.step = s.done, 0
		return true
	}
	s.done, s.round = s.done+1, s.round+1
	p.recorder.service().Steps++
	switch every := p.Job.Every; {
	case int(s.done) >= p.Job.Steps:
		if s.saved > 0 {
			p.save(t, nil)
		}
		return false
	case every > 0 && int(s.done)%every == 0:
		s.step++
		p.issue(t, &p.saves)
	default:
		s.step = 0
	}
	return true
}

func (p *instance) save(t *task, steps any) {
	name, _ := p.stored("job ", t.is.token)
	p.env.Persist(name, steps)
}

// goBack rolls a job back to its last checkpoint after a call has failed.
func (p *instance) goBack(t *task) {
	s, counts := &t.is, p.recorder.service()
	counts.Undone, counts.Restarts = counts.Undone+int(s.done-s.saved), counts.Restarts+1
	p.abandon(s.calls, cancelable)
	p.tasks.rename(t) // stop waiting for the step's other calls
	if p.canceled != nil {
		p.canceled.admit(t)
	}
	s.result, s.done, s.round, s.step, s.pending, s.merge = result{}, s.saved, s.round+1, 0, 0, 0
	p.shift(t, resting)
	s.timer = p.env.After(p.Job.Restart, t.tag)
}
