package quorum

import (
	"slices"
)

// The load of a quorum system is the share of the quorums that include the busiest replica, under the strategy for choosing
// quorums that makes this share least (Naor and Wool 1998).
//
// If all minimal quorums have c of the n replicas, and every replica is in equally many, the load is c/n. That covers
// thresholds and grids. Weighted votes need a linear program.

func (t Threshold) loads() (read, write float64) {
	return float64(t.R) / float64(t.N), float64(t.W) / float64(t.N)
}

func (g Grid) loads() (read, write float64) {
	size := float64(g.Size())
	return float64(g.Columns) / size, float64(g.Rows+g.Columns-1) / size
}

func (w Weighted) loads() (read, write float64) { return w.load(w.R), w.load(w.W) }

// maxQuorumShapes bounds the columns of the linear program, which grow exponentially with the number of different votes.
const maxQuorumShapes = 20_000

// voteClass is the replicas that have the same number of votes. A best strategy may treat them alike.
type voteClass struct {
	votes    int
	replicas int
}

// classes returns the classes of the replicas that have a vote, the heaviest first.
func (w Weighted) classes() (classes []voteClass) {
	for _, votes := range slices.Backward(slices.Sorted(slices.Values(w.Votes))) {
		if votes == 0 {
			break
		}
		if len(classes) == 0 || classes[len(classes)-1].votes != votes {
			classes = append(classes, voteClass{votes: votes})
		}
		classes[len(classes)-1].replicas++
	}
	return classes
}

// load returns the load of the quorums that have some number of votes, or 0 if they have too many shapes.
func (w Weighted) load(needed int) float64 {
	search := shapeSearch{classes: w.classes()}
	search.extend(nil, needed, w.votes(firstN(w.Size())))
	if len(search.shapes) > maxQuorumShapes {
		return 0
	}
	return 1 / capacity(search.shapes)
}

// shapeSearch lists the shapes of the minimal quorums. A shape has the share of each class that is in the quorum.
type shapeSearch struct {
	classes []voteClass
	shapes  [][]float64
}

// extend adds the shapes that begin with the given shares, which lack some votes. The remaining classes have available votes.
// Lighter classes come later, so a quorum is minimal if its last replica was needed.
func (s *shapeSearch) extend(shares []float64, lacking, available int) {
	if lacking <= 0 {
		shape := make([]float64, len(s.classes))
		copy(shape, shares)
		s.shapes = append(s.shapes, shape)
		return
	}
	if available < lacking || len(s.shapes) > maxQuorumShapes {
		return
	}
	class := s.classes[len(shares)]
	available -= class.votes * class.replicas
	for taken := range class.replicas + 1 {
		share := float64(taken) / float64(class.replicas)
		s.extend(append(shares, share), lacking, available)
		if lacking <= 0 {
			break
		}
		lacking -= class.votes
	}
}

// capacity returns the most quorums that can be used in a unit of time, if each replica serves one. It is the inverse of the
// load. The simplex method maximizes the sum of the shapes' rates, with a constraint for each class.
func capacity(shapes [][]float64) float64 {
	const epsilon = 1e-9
	classes := len(shapes[0])
	bound := len(shapes) + classes // the last column, after those of the shapes and of the slack variables

	// The tableau has a row for each class, and then one for the objective.
	tableau := make([][]float64, classes+1)
	for i := range tableau {
		tableau[i] = make([]float64, bound+1)
	}
	objective := tableau[classes]
	for j, shape := range shapes {
		for i, share := range shape {
			tableau[i][j] = share
		}
		objective[j] = -1
	}
	basis := make([]int, classes)
	for i := range basis {
		basis[i] = len(shapes) + i
		tableau[i][basis[i]] = 1
		tableau[i][bound] = 1
	}

	// Bland's rule takes the lowest variable in both choices. Ties are common here, and other rules can cycle on them.
	for {
		entering := slices.IndexFunc(objective[:bound], func(cost float64) bool { return cost < -epsilon })
		if entering < 0 {
			return objective[bound]
		}
		leaving := -1
		var least float64
		for i, row := range tableau[:classes] {
			if row[entering] <= epsilon {
				continue
			}
			ratio := row[bound] / row[entering]
			if leaving < 0 || ratio < least-epsilon || ratio < least+epsilon && basis[i] < basis[leaving] {
				leaving = i
				least = ratio
			}
		}
		pivot(tableau, leaving, entering) // every quorum has a replica, so some row limits the rate
		basis[leaving] = entering
	}
}

// pivot scales a row so that it has 1 in a column, and eliminates that column from the other rows.
func pivot(tableau [][]float64, row, column int) {
	chosen := tableau[row]
	divisor := chosen[column]
	for j := range chosen {
		chosen[j] /= divisor
	}
	for i, other := range tableau {
		if i == row {
			continue
		}
		factor := other[column]
		for j := range other {
			other[j] -= float64(factor * chosen[j])
		}
	}
}
