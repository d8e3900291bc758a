package services

import (
	"slices"
	"strings"

	"lightcone/sim"
)

// offspring describes a call by the mean number of requests that it generates for each request to the calling endpoint.
type offspring struct {
	from, to int // indexes in the list of all vertices
	mean     float64
	path     string
}

// vertex is an endpoint in the call graph. A service without endpoints has one.
type vertex struct {
	Entry
	service int
	calls   []Step
	path    string
}

// vertices returns all endpoints, and the index of each by its name.
func (s *System) vertices() (list []vertex, numbers map[Entry]int) {
	numbers = map[Entry]int{}
	for i := range s.Services {
		for j, e := range s.Services[i].AllEndpoints() {
			name := Entry{To: s.Services[i].Name, Endpoint: e.Name}
			numbers[name], list = len(list), append(list, vertex{name, i, e.Calls, pathOfEndpoint(&s.Services[i], j)})
		}
	}
	return list, numbers
}

// cycles reports call cycles that never terminate. Requests form a branching process, whose expected size is finite if
// and only if the mean offspring matrix M has a spectral radius below 1 (Harris, The Theory of Branching Processes,
// 1963, chapter II). Failures and cache hits are not relied on to end a cycle.
func (c checker) cycles() {
	told := map[int]bool{}
	vertices, numbers := c.system.vertices()
	for _, access := range []Access{Reads, Writes} {
		calls := make([][]offspring, len(vertices))
		for i := range calls {
			calls[i] = c.offspring(vertices, numbers, i, access)
		}
		for _, last := range endless(calls) {
			if !told[last] {
				c.cycle(vertices, likeliestCycle(calls, last))
			}
			told[last] = true
		}
	}
}

func (c checker) cycle(vertices []vertex, round []offspring) {
	var names []string
	for _, k := range round {
		names = append(names, vertices[k.to].String())
	}
	names = append(names, names[0])
	if len(names) > 12 {
		names = slices.Replace(names, 8, len(names)-2, "...")
	}
	from := vertices[round[0].from]
	c.of(from.service).within(from.path).bad(round[0].path+".to", "an endless call cycle ("+strings.Join(names, " -> ")+")",
		"no cycle, or probabilities with which a request comes back less than once on average")
}

// meanWidth returns the mean number of calls that k makes, or an upper bound.
func meanWidth(k *Call, to *Service) float64 {
	switch {
	case k.Each:
		return float64(to.Most())
	case k.Count == nil:
		return float64(max(k.Times, 1))
	case invalid(k.Count) != nil:
		return 0
	}
	const samples = 1000
	r, sum := sim.NewRand(0), 0
	for range samples {
		sum += callCount(k.Count.Sample(&r))
	}
	return float64(sum) / samples
}

func (c checker) offspring(vertices []vertex, numbers map[Entry]int, from int, access Access) (calls []offspring) {
	add := func(k *Call, rounds int, path string) {
		to, known := numbers[Entry{To: k.To, Endpoint: k.Endpoint}]
		width := float64(meanWidth(k, &c.system.Services[vertices[to].service]) * float64(rounds))
		if mean := float64(likelihood(k, access) * width); known && mean > 0 {
			calls = append(calls, offspring{from, to, mean, path})
		}
	}
	s, steps, rounds := &c.system.Services[vertices[from].service], vertices[from].calls, 1
	if j := s.Job; j != nil {
		rounds = j.Steps
		if j.Checkpoint != nil && j.Every > 0 {
			add(j.Checkpoint, j.Steps/j.Every, "job.checkpoint")
		}
	}
	for i := range steps {
		for j := range steps[i].Calls {
			add(&steps[i].Calls[j], rounds, pathOfCall(&steps[i], i, j))
		}
	}
	return calls
}

// endless returns the last vertex of each endless cycle. It performs Gaussian elimination on I - M in vertex order.
// At step k, m[k][k] is the mean number of times that a request to k returns to k through the earlier vertices.
func endless(calls [][]offspring) (last []int) {
	m := make([][]float64, len(calls))
	for i := range m {
		m[i] = make([]float64, len(m))
		for _, k := range calls[i] {
			m[i][k.to] += k.mean
		}
	}
	for k := range m {
		if m[k][k] > 1-sumSlack {
			last = append(last, k)
			continue
		}
		for _, row := range m[k+1:] {
			visits := row[k] / (1 - m[k][k])
			for j := k + 1; visits > 0 && j < len(m); j++ {
				if m[k][j] > 0 {
					row[j] += float64(visits * m[k][j])
				}
			}
		}
	}
	return last
}

// likeliestCycle returns the calls of a cycle from vertex last back to itself through earlier vertices. It picks the
// cycle whose rarest call is the most frequent.
func likeliestCycle(calls [][]offspring, last int) (round []offspring) {
	best, by, done := make([]float64, last+1), make([]offspring, last+1), make([]bool, last+1)
	for at, width := last, 1.0; !done[last]; done[at] = true {
		for _, k := range calls[at] {
			if w := min(width, k.mean); k.to <= last && w > best[k.to] {
				best[k.to], by[k.to] = w, k
			}
		}
		at, width = last, best[last]
		for i, w := range best {
			if !done[i] && w > width {
				at, width = i, w
			}
		}
	}
	for at := last; at != last || round == nil; at = by[at].from {
		round = append(round, by[at])
	}
	slices.Reverse(round)
	return round
}
