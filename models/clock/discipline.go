package clock

import (
	"math"
	"time"

	"lightcone/sim"
)

// maxCorrection limits a slew and a corrected rate, so that both together cannot stop the wall clock.
const maxCorrection = MaxDrift / 2

// isDisciplined reports whether a node changes the rate of its wall clock.
func (s Sync) isDisciplined() bool { return s.Slew > 0 || s.CorrectRate }

// measureOf returns the reading which says that the wall clock is behind by some time now.
func measureOf(env *sim.Env, behind, delay time.Duration) measure {
	now := env.Now()
	return measure{lead: env.Wall().Sub(now) + behind, delay: delay, at: now}
}

// correct moves the wall clock to where a reading puts it, at once or gradually. That replaces the rest of any earlier slew.
func (s *Synced) correct(env *sim.Env, m measure) {
	c := Correction{Delay: m.delay, Sample: m.sample}
	var rate float64
	if s.opt.CorrectRate {
		rate = s.trend.learned()
		c.Rate = FromPPM(float64(rate * 1e6)).clamp(maxCorrection)
	}
	now := env.Now()
	c.By = m.leadAt(now, rate) - env.Wall().Sub(now)
	c.Slewed = s.opt.Slew > 0 && c.By.Abs() <= s.opt.StepAbove
	env.Note(c)
	switch {
	case c.Slewed:
		slew := s.opt.Slew
		if c.By < 0 {
			slew = -slew
		}
		length := min(reach(uint64(c.By.Abs()), uint64(s.opt.Slew), 0), math.MaxInt64)
		env.SlewWall(int64(c.Rate+slew), time.Duration(length), int64(c.Rate))
		return
	case s.opt.isDisciplined():
		env.SlewWall(0, 0, int64(c.Rate))
	}
	if c.By != 0 {
		env.StepWall(c.By)
	}
}
