package explore

import "lightcone/sim"

// The timed search merges states that look equal, forks worlds, and tries only two instants for a step that reads a clock. Before it
// passes, the engine makes some strict random runs, which rely on none of that.

const (
	// The runs get minTimedSampleSteps, plus one step for this many steps of the search.
	minTimedSampleSteps = 200
	stepsPerSampleStep  = 20

	choicesPerStep = 8 // later choices of a step take their first option
)

// sampleTimed gives the search the first failure of a random run, if there is one.
func (s *search) sampleTimed() {
	strict := s.strict()
	left := minTimedSampleSteps + s.Steps/stepsPerSampleStep
	for seed := uint64(0); left > 0; seed++ {
		path, failure := strict.walkTimed(seed)
		left -= len(path)
		if failure != nil {
			s.model = *strict
			s.path = path
			s.failure = failure
			return
		}
	}
}

// walkTimed makes random moves at random times, up to the first failure.
func (m *model) walkTimed(seed uint64) (path []Step, failure *Failure) {
	r := sim.NewRand(seed, sim.ForStudy)
	d := &driver{model: m}
	defer d.close()
	for s := m.before(); s != nil && failure == nil && len(path) < maxRunSteps; {
		moves, _ := d.moves(s)
		if len(moves) == 0 {
			break
		}
		mv := moves[r.IntN(len(moves))]
		mv.At += drawWait(&r, mv.latest()-mv.At)
		mv.zone = mv.zone.at(mv.time, mv.At)
		for range choicesPerStep {
			mv.Choices = append(mv.Choices, max(r.IntN(8)-5, 0)) // mostly no fault, so that the budget lasts beyond the first steps
		}
		o := d.play(s, mv)
		path = append(path, o.step)
		s = o.state
		failure = o.failure
	}
	return path, failure
}

// drawWait returns a time of up to longest. If the wait has no bound, each order of magnitude above a millisecond is about as likely.
func drawWait(r *sim.Rand, longest sim.Time) sim.Time {
	if longest >= longWait {
		longest >>= r.IntN(36)
	}
	return sim.Time(r.Uint64() % uint64(longest+1))
}
