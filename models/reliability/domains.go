package reliability

import "strconv"

// Domain is a failure domain such as a region, zone, rack or host. Everything in it is down when it is down. If Q, MTTF
// and MTTR are all zero, it never fails.
type Domain struct {
	Name       string
	Q          float64 // probability of being down; MTTR / (MTTF + MTTR) if those are set
	MTTF, MTTR float64 // hours
	Parts      []Part
	Within     []Domain
}

// Blocks returns the components of the domain and its subdomains, depth first. Each is in series with all of its
// enclosing domains, which it shares with the other components in them.
func (d Domain) Blocks() []*Diagram { return d.blocks(nil) }

func (d Domain) blocks(around []*Diagram) []*Diagram {
	if d.Q != 0 || d.MTTF != 0 || d.MTTR != 0 {
		around = append(around[:len(around):len(around)], Leaf(Part{Name: d.Name, Q: d.Q, MTTF: d.MTTF, MTTR: d.MTTR}))
	}
	var list []*Diagram
	for _, p := range d.Parts {
		if len(around) == 0 {
			list = append(list, Leaf(p))
			continue
		}
		list = append(list, Series(append(around[:len(around):len(around)], Leaf(p))...))
	}
	for _, w := range d.Within {
		list = append(list, w.blocks(around)...)
	}
	return list
}

// Placement returns identical nodes placed in identical domains, with counts[i] nodes in domain i. They are named after
// domain and node, with the suffixes .1, .2 and so on.
func Placement(domain, node Part, counts ...int) []*Diagram {
	all := Domain{}
	next := 0
	for i, count := range counts {
		d := Domain{Name: numbered(domain.Name, i+1), Q: domain.Q, MTTF: domain.MTTF, MTTR: domain.MTTR}
		for range count {
			next++
			n := node
			n.Name = numbered(node.Name, next)
			d.Parts = append(d.Parts, n)
		}
		all.Within = append(all.Within, d)
	}
	return all.Blocks()
}

// numbered returns the name of the i-th copy, or "" if name is empty.
func numbered(name string, i int) string {
	if name == "" {
		return ""
	}
	return name + "." + strconv.Itoa(i)
}
