package findings

import (
	"cmp"
	"slices"

	"lightcone/internal/services/model"
)

const (
	boxWidth, boxHeight = 176, 96
	portWidth           = 64 // room for an arrow's numbers
	gap                 = 12
	abreast             = 5 // maximum services per layer; the rest move to a lower layer
)

// box is a service in a layer or, if its width is 0, a point where an arrow crosses the layer.
type box struct {
	service, layer int
	x, width       int
	above, below   []*box // neighbors, one for each arrow
}

func (b *box) middle() int { return b.x + b.width/2 }

// arrow stands for all calls from one service to another.
type arrow struct {
	edges []int
	route []*box // from the top down, even if the arrow points up
}

// layers is a graph layout following Sugiyama, Tagawa and Toda: callers are above callees, and each box is near its
// neighbors.
type layers struct {
	rows   [][]*box
	arrows []*arrow
	width  int
}

func (r *run) layers() *layers {
	l, boxes, filled := &layers{}, map[int]*box{}, map[int]int{}
	boxes[services.TheUsers] = l.add(&box{service: services.TheUsers, width: boxWidth})
	for _, s := range r.order {
		layer := 1
		for _, e := range r.in[s] {
			if !r.back[e] {
				layer = max(layer, boxes[r.Edges[e].From].layer+1)
			}
		}
		for filled[layer] == abreast {
			layer++
		}
		filled[layer]++
		boxes[s] = l.add(&box{service: s, layer: layer, width: boxWidth})
	}
	pairs := map[[2]int]*arrow{}
	for i, e := range r.Edges {
		if pair := [2]int{e.From, e.To}; e.From != e.To {
			if pairs[pair] == nil {
				pairs[pair] = l.connect(boxes[e.From], boxes[e.To])
			}
			pairs[pair].edges = append(pairs[pair].edges, i)
		}
	}
	l.arrange()
	return l
}

func (l *layers) add(b *box) *box {
	if b.layer == len(l.rows) {
		l.rows = append(l.rows, nil)
	}
	l.rows[b.layer] = append(l.rows[b.layer], b)
	return b
}

func (l *layers) connect(top, bottom *box) *arrow {
	if top.layer > bottom.layer {
		top, bottom = bottom, top
	}
	a := &arrow{route: []*box{top}}
	for last := top; last != bottom; {
		next := bottom
		if last.layer+1 < bottom.layer {
			next = l.add(&box{layer: last.layer + 1})
		}
		last.below, next.above = append(last.below, next), append(next.above, last)
		a.route, last = append(a.route, next), next
	}
	bottom.width = max(boxWidth, portWidth*len(bottom.above))
	l.arrows = append(l.arrows, a)
	return a
}

func (l *layers) arrange() {
	l.width = 640
	for _, row := range l.rows {
		l.width = max(l.width, breadth(row)+2*margin)
	}
	for range 3 {
		for _, row := range slices.Backward(l.rows) {
			l.place(row, func(b *box) []*box { return b.below })
		}
		for _, row := range l.rows {
			l.place(row, func(b *box) []*box { return b.above })
		}
	}
}

func breadth(row []*box) (width int) {
	for _, b := range row {
		width += b.width + gap
	}
	return width - gap
}

// place sorts a row by the positions of each box's neighbors, and centers it.
func (l *layers) place(row []*box, neighbors func(*box) []*box) {
	wish := func(b *box) float64 {
		sum := 0
		for _, n := range neighbors(b) {
			sum += n.middle()
		}
		return cmp.Or(per(sum, len(neighbors(b))), float64(b.middle()))
	}
	slices.SortStableFunc(row, func(a, b *box) int { return cmp.Compare(wish(a), wish(b)) })
	x := (l.width - breadth(row)) / 2
	for _, b := range row {
		b.x, x = x, x+b.width+gap
	}
}

// port returns the x coordinate at which the arrow between b and other attaches to b. side lists the boxes connected to
// that edge of b; their arrows are spaced in left-to-right order. twin is set for the second arrow between the same two
// boxes.
func (b *box) port(side []*box, other *box, twin bool) int {
	before, same := 0, 0
	for _, n := range side {
		if n == other {
			same++
		} else if n.x < other.x {
			before++
		}
	}
	if twin {
		before += same - 1
	}
	each := b.width / len(side)
	return b.x + before*each + min(each/2, max(each-portWidth+4, 4))
}
