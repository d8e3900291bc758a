package durability

import (
	"fmt"
	"math"

	"lightcone/experiments/result"
	"lightcone/experiments/scenario"
	"lightcone/internal/draw/figure"
	"lightcone/internal/draw/runreport"
	"lightcone/internal/studies"
	"lightcone/models/reliability"
	"lightcone/sim"
)

const (
	placedNodes    = 1000
	placedFailing  = placedNodes / 100
	placedReplicas = 3
	placedScatter  = 10 // the number of nodes with which a node shares data
	placedLayouts  = 3
	placedEvents   = 4000 // per layout
	maxChunks      = 1_000_000
	drawPlacement  = 0x706c616365 // "place"
)

// nodeSet is the set of three nodes that hold a chunk, stored as their IDs in ascending order, ten bits each.
type nodeSet uint32

// placedPoint is the result for one number of chunks and one placement strategy.
type placedPoint struct {
	way    string
	chunks int
	loss   result.Measure // the fraction of failure events that lose at least one chunk
	share  result.Measure // the mean fraction of chunks that an event loses
}

// losePlacements repeatedly fails 1% of the nodes at once, with random placement and with copysets.
func losePlacements(p *scenario.Plan) ([]placedPoint, error) {
	chunks := []int{1_000, 10_000, 100_000, maxChunks}
	points, events := make([]placedPoint, 2*len(chunks)), p.Times(placedEvents)
	err := studies.SideBySide(len(chunks), func(i int) error {
		n, r := chunks[i], sim.NewRand(p.Seed, sim.ForStudy, drawPlacement, uint64(i))
		random, few := &points[2*i], &points[2*i+1]
		*random, *few = placedPoint{way: "anywhere", chunks: n}, placedPoint{way: "on copysets", chunks: n}
		random.lose(&r, events, placement.RandomLoss(placedFailing, n), func() map[nodeSet]int { return anywhere(n, &r) })
		few.lose(&r, events, reliability.FanOut(int(usedSets(float64(n))+.5), placement.ChunkLoss(placedFailing)), func() map[nodeSet]int { return onCopysets(n, &r) })
		return nil
	})
	return points, err
}

// placement is the number of nodes and replicas.
var placement = reliability.Replicated{Nodes: placedNodes, Replicas: placedReplicas}

// usedSets returns the expected number of copysets that hold at least one of the given number of chunks.
func usedSets(chunks float64) float64 {
	sets := float64(placement.Copysets(placedScatter))
	return sets * -math.Expm1(chunks*math.Log1p(-1/sets))
}

// lose samples layouts, and failure events for each layout. expected is the predicted fraction of events that lose
// data.
func (pt *placedPoint) lose(r *sim.Rand, events int, expected float64, layout func() map[nodeSet]int) {
	losses, shares := 0, make([]float64, 0, placedLayouts*events)
	nodes := allNodes()
	for range placedLayouts {
		held := layout()
		for range events {
			shuffle(nodes, placedFailing, r)
			n := 0
			eachSet(nodes[:placedFailing], func(s nodeSet) { n += held[s] })
			if n > 0 {
				losses++
			}
			shares = append(shares, float64(n)/float64(pt.chunks))
		}
	}
	pt.loss = result.ShareBeside(losses, len(shares), expected)
	pt.share = result.SampleMean("", "of chunks", shares)
	pt.share.Expected = placement.ChunkLoss(placedFailing)
}

func allNodes() []uint16 {
	nodes := make([]uint16, placedNodes)
	for i := range nodes {
		nodes[i] = uint16(i)
	}
	return nodes
}

// shuffle moves n randomly chosen elements to the front of list.
func shuffle(list []uint16, n int, r *sim.Rand) {
	for i := range n {
		j := i + r.IntN(len(list)-i)
		list[i], list[j] = list[j], list[i]
	}
}

// eachSet calls f with every set of three of the given nodes.
func eachSet(nodes []uint16, f func(nodeSet)) {
	for i, a := range nodes {
		for j, b := range nodes[:i] {
			for _, c := range nodes[:j] {
				f(setOf(a, b, c))
			}
		}
	}
}

func setOf(a, b, c uint16) nodeSet {
	lo, hi := min(a, b, c), max(a, b, c)
	return nodeSet(lo)<<20 | nodeSet(a^b^c^lo^hi)<<10 | nodeSet(hi)
}

// anywhere places each chunk on three random nodes.
func anywhere(chunks int, r *sim.Rand) map[nodeSet]int {
	held := make(map[nodeSet]int, chunks)
	for range chunks {
		a, b, c := uint16(r.IntN(placedNodes)), uint16(r.IntN(placedNodes)), uint16(r.IntN(placedNodes))
		for a == b || b == c || a == c {
			b, c = uint16(r.IntN(placedNodes)), uint16(r.IntN(placedNodes))
		}
		held[setOf(a, b, c)]++
	}
	return held
}

// onCopysets splits a few permutations of the nodes into copysets and places each chunk on one of them.
func onCopysets(chunks int, r *sim.Rand) map[nodeSet]int {
	nodes := allNodes()
	var sets []nodeSet
	for range placedScatter / (placedReplicas - 1) {
		shuffle(nodes, placedNodes, r)
		for i := 0; i+placedReplicas <= placedNodes; i += placedReplicas {
			sets = append(sets, setOf(nodes[i], nodes[i+1], nodes[i+2]))
		}
	}
	held := make(map[nodeSet]int, len(sets))
	for range chunks {
		held[sets[r.IntN(len(sets))]]++
	}
	return held
}

// placementFindings adds the points to the report. It uses the last points, which have the most chunks, to quantify the
// benefit of copysets.
func placementFindings(r *studies.Report, points []placedPoint) {
	t := r.Table("placement.csv", "placement", "chunks", "events", "lose_data", "low", "high", "expected", "agrees", "share_lost", "share_expected")
	for _, pt := range points {
		t.Row(pt.way, pt.chunks, pt.loss, pt.share.Value, pt.share.Expected)
	}
	random, few := points[len(points)-2], points[len(points)-1]
	for _, pt := range []placedPoint{random, few} {
		pt.loss.Name, pt.loss.Unit = "events that lose data, chunks "+pt.way, "of events"
		pt.share.Name, pt.share.Low = "chunks lost in an event, "+pt.way, max(pt.share.Low, 0)
		r.Measure(pt.loss, pt.share)
	}
	ratio := random.loss.Expected / few.loss.Expected
	losses := studies.Each(points, func(_ int, pt placedPoint) result.Measure { return pt.loss })
	r.CheckAll("events lose data as in the closed forms", studies.Agreeing(losses...), len(points), "points (placement.csv)")
	r.Check("copysets lose data seldom", ratio > 50, "%.0f times less often according to the closed forms, with %d chunks and 1%% of the nodes failing at once", ratio, maxChunks)
	r.Check("and no less of them on average", studies.Agreeing(few.share, random.share) == 2,
		"an event loses %.2g of the chunks on average with either placement: copysets lose data less often, but more at a time", random.share.Expected)
}

// placedLeast is the smallest fraction that the figure shows. Smaller values are drawn at this level.
const placedLeast = 1e-5

// placementFigure plots the probability that an event loses data against the number of chunks.
func placementFigure(points []placedPoint) *figure.Figure {
	f := &figure.Figure{
		Title:   fmt.Sprintf("Data lost when %d of %d nodes fail at once, 3 replicas", placedFailing, placedNodes),
		Caption: fmt.Sprintf("%d events per point; copysets with scatter width %d; error bars: ±4 standard errors", points[0].loss.N, placedScatter),
		X:       figure.Axis{Label: "chunks", Log: true, Min: 700, Max: 1.4e6},
		Y:       figure.Axis{Label: "share of events that lose a chunk", Log: true, Min: placedLeast, Max: 2},
	}
	for i, used := range []func(chunks float64) float64{func(chunks float64) float64 { return chunks }, usedSets} {
		var measured []figure.Estimate
		for k := i; k < len(points); k += 2 {
			measured = append(measured, studies.AtLeast(placedLeast, runreport.PointOf(float64(points[k].chunks), points[k].loss)))
		}
		form := studies.Decades(3, 6, 120, func(chunks float64) float64 {
			return -math.Expm1(used(chunks) * math.Log1p(-placement.ChunkLoss(placedFailing)))
		})
		f.Layers = append(f.Layers, figure.Points{Name: points[i].way, Data: measured}, figure.Curve{Name: points[i].way, Form: "closed form", Data: form})
	}
	return f
}
