package batch

import "fmt"

// grid tracks which runs a shard needs and which it has.
type grid struct {
	task  Task
	shard Shard
	// points has all points of the task. Points of other shards need no runs.
	points []point
	// turns is a round-robin queue of the points that still have runs to start.
	turns []int
	known int // runs that are known to be needed
	done  int // the known runs that have finished
}

// point holds the runs of one grid point.
type point struct {
	before  int      // the number of runs of the earlier points, if the task is not sequential
	records [][]byte // one per requested replication; nil if it is missing or belongs to another shard
	missing int      // the number of missing runs of this shard
	next    int      // the first replication that may still have to start
	early   []entry  // finished replications that have not been requested yet, in order
	waits   bool     // whether the point is in grid.turns
}

// newGrid returns the grid of a shard. entries holds the finished runs, in order.
func newGrid(t Task, s Shard, entries []entry) *grid {
	g := &grid{task: t, shard: s, points: make([]point, t.Points)}
	before := 0
	for i := range g.points {
		p := &g.points[i]
		p.before = before
		n := 0
		for n < len(entries) && entries[n].Point == i {
			n++
		}
		p.early, entries = entries[:n:n], entries[n:]
		g.ask(i)
		if !t.Sequential {
			before += len(p.records)
		}
	}
	return g
}

// owner returns the shard that a run belongs to, out of the given number of shards.
func (g *grid) owner(j Job, parts int) int {
	if g.task.Sequential {
		return j.Point % parts
	}
	return (g.points[j.Point].before + j.Replication) % parts
}

// mine reports whether a run belongs to this shard.
func (g *grid) mine(j Job) bool { return g.owner(j, g.shard.Count) == g.shard.Index }

// ask calls Task.Need for a point until a run is missing or no more are needed.
func (g *grid) ask(i int) {
	p := &g.points[i]
	if g.task.Sequential && !g.mine(Job{i, 0}) {
		return
	}
	for first := true; first || g.task.Sequential && p.missing == 0; first = false {
		had := len(p.records)
		n := g.task.Need(i, p.records[:had:had])
		if n <= had {
			return
		}
		p.records = append(p.records, make([][]byte, n-had)...)
		g.extend(i, had)
	}
	if p.missing > 0 && !p.waits {
		p.waits = true
		g.turns = append(g.turns, i)
	}
}

// extend counts the replications of a point starting at from, and fills in those that have already finished.
func (g *grid) extend(i, from int) {
	p := &g.points[i]
	for r := from; r < len(p.records); r++ {
		if len(p.early) > 0 && p.early[0].Replication == r {
			p.records[r] = p.early[0].record
			p.early = p.early[1:]
		}
		if !g.mine(Job{i, r}) {
			continue
		}
		g.known++
		if p.records[r] != nil {
			g.done++
		} else {
			p.missing++
		}
	}
	p.next = from
}

// next returns the next run to start, or false if there is none now.
func (g *grid) next() (Job, bool) {
	for len(g.turns) > 0 {
		i := g.turns[0]
		p := &g.points[i]
		for p.next < len(p.records) && (p.records[p.next] != nil || !g.mine(Job{i, p.next})) {
			p.next++
		}
		if p.next < len(p.records) {
			return Job{i, p.next}, true
		}
		p.waits = false
		g.turns = g.turns[1:]
	}
	return Job{}, false
}

// took records that the run returned by next has started, and moves its point to the back of the round-robin queue.
func (g *grid) took(j Job) {
	g.points[j.Point].next++
	g.turns = append(g.turns[1:], j.Point)
}

// put adds a run.
func (g *grid) put(e entry) {
	p := &g.points[e.Point]
	p.records[e.Replication] = e.record
	p.missing--
	g.done++
	if p.missing == 0 {
		g.ask(e.Point)
	}
}

// all returns the records by point and replication.
func (g *grid) all() Records {
	records := make(Records, len(g.points))
	for i, p := range g.points {
		records[i] = p.records
	}
	return records
}

// entries returns the finished runs, in order.
func (g *grid) entries() []entry {
	list := make([]entry, 0, g.done)
	for i, p := range g.points {
		for r, record := range p.records {
			if record != nil {
				list = append(list, entry{Job{i, r}, record})
			}
		}
	}
	return list
}

// unasked returns an error if a finished run was never requested.
func (g *grid) unasked() error {
	for _, p := range g.points {
		if len(p.early) > 0 {
			return fmt.Errorf("found %v, but that point needs only %d replications: a different program wrote these runs", p.early[0].Job, len(p.records))
		}
	}
	return nil
}
