package sweep

import (
	"slices"

	"lightcone/experiments/scenario"
	"lightcone/internal/search/pool"
)

// Build builds the programs of every point, if the scenario has programs, so that a compiler error comes before any run. If
// the sweep was read from a plan, they must be the programs that were planned.
func (s *Sweep) Build() error {
	p := &s.programs
	p.once.Do(func() { p.code, p.err = s.buildPoints() })
	if p.err != nil {
		return p.err
	}
	return scenario.CheckPlannedCode(p.planned, p.code)
}

func (s *Sweep) buildPoints() (all []scenario.Code, err error) {
	if _, compiled := s.Scenario.System().(scenario.Compiled); !compiled {
		return nil, nil
	}
	for i := range s.size() {
		at, err := s.At(s.Point(i))
		if err != nil {
			return nil, err
		}
		code, err := at.Code()
		if err != nil {
			return nil, err
		}
		for _, c := range code {
			if !slices.Contains(all, c) {
				all = append(all, c)
			}
		}
	}
	return all, nil
}

// code identifies the programs that the sweep runs. A plan records them, so merging its shards needs no source.
func (s *Sweep) code() []scenario.Code {
	s = s.root()
	if s.programs.fromPlan {
		return s.programs.planned
	}
	_ = s.Build() // the first run reports the error
	return s.programs.code
}

// dataFiles returns the data files that the scenario or any point reads. In a large grid it looks at each level only once.
func (s *Sweep) dataFiles() []scenario.Attachment {
	s = s.root()
	s.filesOnce.Do(func() {
		s.files = s.Scenario.Files()
		points := s.levelPoints()
		if n := s.size(); n <= checkedPoints {
			points = slices.Collect(pool.UpTo(n))
		}
		for _, point := range points {
			if s.cache.isPlain(point) {
				continue
			}
			at, err := s.cache.get(s, point)
			if err != nil { // the point's first run reports it
				continue
			}
			for _, f := range at.Files() {
				if !slices.ContainsFunc(s.files, func(other scenario.Attachment) bool { return other.Name == f.Name }) {
					s.files = append(s.files, f)
				}
			}
		}
	})
	return s.files
}
