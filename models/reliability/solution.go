package reliability

import "fmt"

// Solution is a block diagram compiled to a decision diagram. For a large system, compiling takes most of the time, so
// use a Solution to run several analyses of one diagram. It is not safe for concurrent use.
type Solution struct {
	d *Diagram
	c *decisions
	// The cached minimal cut sets and path sets, or their errors.
	families [2]*families
	root     [2]int32
	err      [2]error
}

// Solve builds the decision diagram. It returns an error if the diagram is invalid (see Validate) or too large.
func (d *Diagram) Solve() (*Solution, error) {
	c, err := d.compile(maxNodes)
	if err != nil {
		return nil, err
	}
	return &Solution{d: d, c: c}, nil
}

// Evaluate is like [Diagram.Evaluate].
func (s *Solution) Evaluate() Result { return s.c.evaluate() }

// Monotone is like [Diagram.Monotone].
func (s *Solution) Monotone() bool { return s.c.monotone }

// Importance is like [Diagram.Importance].
func (s *Solution) Importance() []Importance { return s.c.importance() }

// CutSets is like [Diagram.CutSets].
func (s *Solution) CutSets(limit int) (Sets, error) { return s.minimal(isDown, len(s.d.parts), limit) }

// PathSets is like [Diagram.PathSets].
func (s *Solution) PathSets(limit int) (Sets, error) { return s.minimal(isUp, len(s.d.parts), limit) }

func (s *Solution) minimal(goal int32, order, limit int) (Sets, error) {
	if err := s.c.wantMonotone("minimal sets"); err != nil {
		return Sets{}, err
	}
	if s.families[goal] == nil && s.err[goal] == nil {
		s.families[goal], s.root[goal], s.err[goal] = s.findFamilies(goal)
	}
	if s.err[goal] != nil {
		return Sets{}, s.err[goal]
	}
	return s.families[goal].list(s.root[goal], order, limit), nil
}

func (s *Solution) findFamilies(goal int32) (*families, int32, error) {
	if len(s.c.pools) == 0 {
		return s.c.families(goal)
	}
	full, err := s.d.compileInFull(maxNodes)
	if err != nil {
		return nil, 0, err
	}
	return full.families(goal)
}

// MinCutBound is like [Diagram.MinCutBound].
func (s *Solution) MinCutBound() (float64, error) {
	cuts, err := s.minimal(isDown, 0, 0)
	if err != nil {
		return 0, err
	}
	if cuts.Count > MostCuts {
		return 0, fmt.Errorf("reliability: MinCutBound: %.0f minimal cut sets, want at most %d", cuts.Count, MostCuts)
	}
	return s.families[isDown].bound(s.root[isDown]), nil
}
