package reliability

import (
	"errors"
	"fmt"

	"lightcone/internal/stats"
)

// maxGroup limits the size of a group whose common causes can hit any subset, since there are 2^n - 1 subsets.
const maxGroup = 10

// greekShares applies the multiple Greek letter model to a group of m components. For k = 1..m, it returns the fraction
// of a component's failures that are due to one specific event that hits k components.
func greekShares(m int, letters []float64) []float64 {
	shares := make([]float64, m)
	product := 1.
	for k := 1; k <= m; k++ {
		next := 0. // among the causes that hit at least k components, the fraction that hit more than k
		if k < m {
			next = 1
			if k-1 < len(letters) {
				next = letters[k-1]
			}
		}
		shares[k-1] = product * (1 - next) / stats.Choose(m-1, k-1)
		product = float64(product * next)
	}
	return shares
}

// onlyBeta reports whether the multiple Greek letter parameters reduce to the beta-factor model, in which every common
// cause hits all components.
func onlyBeta(letters []float64) bool {
	for _, l := range letters[1:] {
		if l != 1 {
			return false
		}
	}
	return true
}

// causes are the failure causes of a group.
type causes struct {
	alone  Part // each component's independent failures
	events []cause
}

// cause is an event that takes down several components.
type cause struct {
	part    Part
	members []int
}

// commonCauses splits the failures of m copies of component p into causes. It splits the failure rate if that is known,
// keeping p's repair time, and otherwise splits the probability.
func commonCauses(p Part, m int, letters []float64) causes {
	split := func(share float64) Part {
		if p.MTTF > 0 && share > 0 {
			return Part{MTTF: p.MTTF / share, MTTR: p.MTTR}.settled()
		}
		return Part{Q: float64(p.Q * share)}
	}
	shares := greekShares(m, letters)
	c := causes{alone: split(shares[0])}
	add := func(k int, members []int) {
		if shares[k-1] > 0 {
			c.events = append(c.events, cause{split(shares[k-1]), members})
		}
	}
	if m <= maxGroup {
		for k := 2; k < m; k++ {
			subsets(m, k, func(members []int) { add(k, members) })
		}
	}
	all := make([]int, m)
	for i := range all {
		all[i] = i
	}
	add(m, all)
	return c
}

// subsets calls visit with every k-element subset of 0..m-1, in lexicographic order.
func subsets(m, k int, visit func([]int)) {
	var pick func(from int, chosen []int)
	pick = func(from int, chosen []int) {
		if len(chosen) == k {
			visit(append([]int(nil), chosen...))
			return
		}
		for i := from; i <= m-k+len(chosen); i++ { // leave room for the rest
			pick(i+1, append(chosen, i))
		}
	}
	pick(0, nil)
}

// CommonCause returns diagrams for m copies of component p with common causes, by the multiple Greek letter model (Fleming
// 1986; NUREG/CR-4780, section 3.5.2). Each diagram is the component's independent failure in series with the events that hit
// it. An event is named after p and the numbers of the components that it hits.
//
// letters are beta, gamma, delta and so on. Omitted letters are 1, so beta alone gives the beta-factor model, in which a cause
// that hits two components hits all.
func CommonCause(m int, p Part, letters ...float64) ([]*Diagram, error) {
	if err := checkCommonCause(m, p, letters); err != nil {
		return nil, err
	}
	if p.standby != nil {
		return nil, fmt.Errorf("reliability: CommonCause: %q is a standby group, want a component with a constant failure rate", p.Name)
	}
	c := commonCauses(p.settled(), m, letters)
	kids := make([][]*Diagram, m)
	for i, d := range Copies(m, Part{Name: p.Name, Q: c.alone.Q, MTTF: c.alone.MTTF, MTTR: c.alone.MTTR}) {
		kids[i] = []*Diagram{d}
	}
	for _, e := range c.events {
		if p.Name != "" {
			e.part.Name = p.Name + ".common"
			for _, i := range e.members {
				e.part.Name += fmt.Sprint(".", i+1)
			}
		}
		event := Leaf(e.part)
		for _, i := range e.members {
			kids[i] = append(kids[i], event)
		}
	}
	list := make([]*Diagram, m)
	for i := range list {
		list[i] = Series(kids[i]...)
	}
	return list, nil
}

func checkCommonCause(m int, p Part, letters []float64) error {
	var errs []error
	if len(letters) == 0 || m < 2 || len(letters) >= m {
		errs = append(errs, fmt.Errorf("reliability: CommonCause: %d Greek letters for %d components, want at least 2 components and 1 letter, and fewer letters than components", len(letters), m))
	} else if m > maxGroup && !onlyBeta(letters) {
		errs = append(errs, fmt.Errorf("reliability: CommonCause: %d components, want at most %d, or beta alone", m, maxGroup))
	}
	for i, l := range letters {
		if !(l >= 0 && l <= 1) {
			errs = append(errs, fmt.Errorf("reliability: CommonCause: letter %d is %v, want a fraction from 0 to 1", i+1, l))
		}
	}
	return errors.Join(append(errs, p.Validate())...)
}
